package daemon

import (
	"maps"
	"net/http"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/notify"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/console"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/situations"
)

// wireAlerts builds the source of alerts, and the notifier if the daemon file names Alertmanagers.
func (d *Daemon) wireAlerts(state State) error {
	d.alerts = &alerts{qmgr: d.qmgr, link: d.link, source: d.source, runner: d.runner, engine: d.engine, itemLink: d.itemLink}
	if len(d.config.Alertmanagers) == 0 {
		return nil
	}
	var managers []notify.Alertmanager
	for i := range d.config.Alertmanagers {
		e := &d.config.Alertmanagers[i]
		m := notify.Alertmanager{URL: e.URL, HTTP: &e.HTTP}
		if d.outside != nil {
			m.Client = &http.Client{Transport: d.outside.HTTP}
		}
		managers = append(managers, m)
	}
	var err error
	d.notifier, err = notify.New(notify.Options{
		// On standby, the daemon on the active host sends the alerts.
		Paused: d.link.Standby, Managers: managers, Source: d.alerts, Store: state, Logger: d.logger.Named("alerts"),
	})
	return err
}

// alerts collects the open alerts: those of situations, and those about the daemon itself.
type alerts struct {
	qmgr     string
	link     *backend.Link
	source   *backend.Source
	runner   *situations.Runner
	engine   *actions.Engine
	itemLink func(situations.Key) string
}

// OpenAlerts lists the open alerts. known is false before the first sample, so that a restart
// of the daemon does not resolve alerts that are still true.
func (a *alerts) OpenAlerts(now time.Time) (open []notify.Alert, known bool) {
	open = notify.SituationAlerts(withBackedOut(a.runner.Alerts(), a.engine.Snapshot().Jobs), a.itemLink)
	return append(open, a.ownAlerts(now)...), a.source.Latest() != nil
}

// withBackedOut adds the annotation backed_out to the alerts of queues on which a run has left such messages.
func withBackedOut(open []situations.OpenAlert, jobs []actions.Job) []situations.OpenAlert {
	for j := range jobs {
		job := &jobs[j]
		note := job.Left.BackedOutNote(job.Target.Queue)
		for i := 0; i < len(open) && note != ""; i++ {
			if alert := &open[i]; alert.Key.Queue == job.Target.Queue && job.At.After(alert.StartsAt) {
				annotations := map[string]string{"backed_out": note}
				maps.Copy(annotations, alert.Annotations)
				alert.Annotations = annotations
			}
		}
	}
	return open
}

// itemLink returns the URL of an item's page in the console, or "" without a port.
func (d *Daemon) itemLink(k situations.Key) string {
	if d.port == nil {
		return ""
	}
	return console.Address(d.ConsoleURL(), k)
}

// ownAlerts returns the alerts about the daemon itself: failed and blocked actions, bad records, items
// that cannot be evaluated, and flapping items.
func (a *alerts) ownAlerts(now time.Time) []notify.Alert {
	if a.link.Standby() {
		return nil
	}
	out := actions.ActionAlerts(a.engine.Failing())
	out = append(out, actions.BlockedAlerts(a.engine.Blocked(now))...)
	for _, p := range a.engine.RecordProblems() {
		key := situations.Key{QMgr: a.qmgr, Queue: p.Target.Queue}
		out = append(out, notify.OwnAlert(notify.AlertRecord, key, p.Since, "a record of "+notify.Place(key)+" needs a person", p.Text))
	}
	for _, b := range a.runner.Blind() {
		summary := b.Key.Situation + " of " + notify.Place(b.Key) + " cannot be judged"
		if b.Key.Situation == "" {
			summary = a.qmgr + " cannot be sampled; nothing is decided"
		}
		out = append(out, notify.OwnAlert(notify.AlertBlind, b.Key, b.Since, summary, ""))
	}
	for _, f := range a.runner.FlappingItems() {
		out = append(out, notify.OwnAlert(notify.AlertFlapping, f.Key, f.Since,
			f.Key.Situation+" of "+notify.Place(f.Key)+" changes too often", ""))
	}
	for i := range out {
		out[i].GeneratorURL = a.itemLink(itemOfAlert(&out[i]))
	}
	return out
}

// itemOfAlert returns the item that the labels of an alert name.
func itemOfAlert(alert *notify.Alert) situations.Key {
	k := situations.Key{QMgr: alert.Labels["qmgr"], Queue: alert.Labels["queue"]}
	if channel := alert.Labels["channel"]; channel != "" {
		k.Queue = situations.Item{Group: situations.GroupChannel, Name: channel}.String()
	}
	return k
}

// ownAlertMetric counts the daemon's own alerts by name. A name without alerts has the value 0.
func (a *alerts) ownAlertMetric(now time.Time) httpapi.Family {
	f := httpapi.Family{Name: "situationd_own_alerts", Help: "Firing alerts about the daemon itself, by name.", Labels: []string{"alertname"}}
	count := map[string]int{}
	for _, alert := range a.ownAlerts(now) {
		count[alert.Labels["alertname"]]++
	}
	for _, name := range []string{notify.AlertBlocked, notify.AlertFailed, notify.AlertBlind, notify.AlertConflict, notify.AlertFlapping, notify.AlertRecord} {
		f.Add(float64(count[name]), name)
	}
	return f
}
