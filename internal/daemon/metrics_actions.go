package daemon

import "github.com/situationd/situationd/internal/httpapi"

// actionFamilies returns the metrics of the actions, the journal and the alerts.
func (d *Daemon) actionFamilies() []httpapi.Family {
	stats := d.engine.Stats()
	attempts := httpapi.Family{Name: "situationd_actions_total", Help: "Attempts to run an action, by action and result.", Kind: httpapi.Counter, Labels: []string{"action", "result"}}
	for _, c := range stats.Counts {
		attempts.Add(float64(c.N), string(c.Verb), string(c.Result))
	}
	held := httpapi.Family{Name: "situationd_actions_held", Help: "Blocked actions. The label guard names the safety check.", Labels: []string{"guard"}}
	for code, n := range stats.Held {
		held.Add(float64(n), code)
	}
	families := []httpapi.Family{
		attempts, held,
		singleValueFamily("situationd_moved_messages_total", "Messages moved to other instances.", httpapi.Counter, float64(stats.Moved)),
		singleValueFamily("situationd_state_errors_total", "Failed writes of the daemon's state, and checks that found no room for it.", httpapi.Counter, float64(d.checks.disk.stateErrors())),
		singleValueFamily("situationd_intents", "Actions that have not finished yet.", httpapi.Gauge, float64(stats.Waiting)),
		singleValueFamily("situationd_claims", "Changed values that the daemon will restore.", httpapi.Gauge, float64(stats.Claims)),
		singleValueFamily("situationd_journal_lines_total", "Lines written to the journal.", httpapi.Counter, float64(d.folder.journal.Lines())),
		singleValueFamily("situationd_journal_lost_lines_total", "Lines that could not be written to the journal at once.", httpapi.Counter, float64(d.folder.journal.Lost())),
		singleValueFamily("situationd_journal_writable", "0 while the journal cannot be written.", httpapi.Gauge, httpapi.Truth(d.checks.disk.journalWritable())),
	}
	families = append(families, d.connectionFamilies()...)
	families = append(families, sampleLogFamilies(d.folder.sampleLog)...)
	if d.checks.notifier == nil {
		return families
	}
	sent := httpapi.Family{Name: "situationd_alerts_sent_total", Help: "Alerts that the Alertmanager accepted.", Kind: httpapi.Counter, Labels: []string{"alertmanager"}}
	failed := httpapi.Family{Name: "situationd_alert_posts_failed_total", Help: "Failed posts of alerts; the daemon repeats them.", Kind: httpapi.Counter, Labels: sent.Labels}
	dropped := httpapi.Family{Name: "situationd_alerts_dropped_total", Help: "Alerts dropped because the queue of alerts was full.", Kind: httpapi.Counter, Labels: sent.Labels}
	rejected := httpapi.Family{Name: "situationd_alerts_rejected_total", Help: "Alerts that the Alertmanager rejected.", Kind: httpapi.Counter, Labels: sent.Labels}
	for _, m := range d.checks.notifier.Stats() {
		sent.Add(float64(m.Sent), m.URL)
		failed.Add(float64(m.Errors), m.URL)
		dropped.Add(float64(m.Dropped), m.URL)
		rejected.Add(float64(m.Rejected), m.URL)
	}
	return append(families, sent, failed, dropped, rejected)
}

func singleValueFamily(name, help string, kind httpapi.Kind, value float64) httpapi.Family {
	f := httpapi.Family{Name: name, Help: help, Kind: kind}
	f.Add(value)
	return f
}
