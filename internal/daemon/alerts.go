package daemon

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/console"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

// alerts collects the facts from which package triage derives the alerts.
type alerts struct {
	link     *backend.Link
	runner   *situations.Runner
	engine   *actions.Engine
	hung     *hungReaders
	lost     *lostMoves
	way      *wayWatch
	judge    func() *triage.Judgement
	itemLink func(rule.Key) string
	// kick makes the notifier check the alerts now. It does nothing without a notifier.
	kick      func()
	standbyAt atomic.Pointer[time.Time] // when the daemon was last seen on standby

	firing atomic.Pointer[triage.AlertFacts] // see triage.FactsOfFiring
}

// resume remembers the stored alerts without the labels that the notifier has added.
func (a *alerts) resume(sent []notify.SentAlert, added map[string]string) {
	var open []notify.Alert
	for _, s := range sent {
		if s.ResolvedAt.IsZero() {
			labels := maps.Clone(s.Labels)
			maps.DeleteFunc(labels, func(name, value string) bool { return added[name] == value })
			open = append(open, notify.Alert{Labels: labels, Annotations: s.Annotations, StartsAt: s.StartsAt})
		}
	}
	a.firing.Store(triage.FactsOfFiring(open))
}

// isPaused reports whether the daemon is on standby. The daemon on the active host then sends the alerts.
func (a *alerts) isPaused() bool {
	isStandby := a.link.Standby()
	if isStandby {
		a.standbyAt.Store(new(time.Now()))
	}
	return isStandby
}

// send runs the notifier once the daemon knows whether it is on standby. Its stored alerts may be from
// before a failover.
func (a *alerts) send(ctx context.Context, notifier *notify.Notifier) error {
	select {
	case <-ctx.Done():
		return nil
	case <-a.link.Tried():
		return notifier.Run(ctx)
	}
}

func (a *alerts) facts() *triage.AlertFacts {
	f := *cmp.Or(a.firing.Load(), &triage.AlertFacts{})
	f.Open = a.runner.Alerts()
	f.Failing = a.engine.Failing()
	if at := a.standbyAt.Load(); at != nil {
		f.StandbyAt = *at
	}
	return &f
}

// OpenAlerts lists the open alerts. known is false until a sample has been evaluated, so that a restart
// of the daemon does not resolve alerts that are still true.
func (a *alerts) OpenAlerts(time.Time) (open []notify.Alert, known bool) {
	_, known = a.hung.current()
	known = known && a.way.ready() && a.lost.ready()
	f, j := a.facts(), a.judge()
	own := j.OwnAlerts(f, a.itemLink)
	firing := triage.FactsOfFiring(own)
	if !known { // the notifier keeps these alerts open
		maps.Copy(firing.FiringLongWaits, f.FiringLongWaits)
	}
	a.firing.Store(firing)
	open = append(j.RuleAlerts(f, a.itemLink), own...)
	triage.AddIncidents(j, open)
	return open, known
}

// needsNoSample reports whether an alert belongs to a rule that goes on while the queue manager is down. Such an
// alert can end before the first successful sample.
func needsNoSample(rules *rule.Set, labels map[string]string) bool {
	name := labels["alertname"]
	if name == notify.AlertFailed {
		name = labels["situation"]
	}
	return slices.ContainsFunc(rules.Situations, func(s *rule.Situation) bool { return s.Name == name && s.RunsWhileDown() })
}

// itemLink returns the URL of an item's page in the console, or "" without a port.
func (d *Daemon) itemLink(k rule.Key) string {
	if d.server.port == nil {
		return ""
	}
	return console.Address(d.ConsoleURL(), k)
}

// families returns the metrics that are derived from the judgement.
func (a *alerts) families() []httpapi.Family {
	j := a.judge()
	own := httpapi.Family{Name: "situationd_own_alerts", Help: "Firing alerts that the daemon adds to those of the rules, by name.", Labels: []string{"alertname"}}
	count, critical := map[string]int{}, false
	for _, alert := range j.OwnAlerts(a.facts(), a.itemLink) {
		count[alert.Name()]++
		critical = critical || alert.Critical()
	}
	for _, name := range notify.OwnAlertNames() {
		own.Add(float64(count[name]), name)
	}
	person := httpapi.Family{Name: "situationd_needs_person", Help: "1 while MessagesLate, CannotAct, or a critical ActionFailed, Blind or MessagesHeld fires, else 0.", Labels: []string{"qmgr"}}
	person.Add(httpapi.Truth(critical), j.QMgr)
	drained := httpapi.Family{Name: "situationd_qmgr_drained", Help: "1 if the queue manager is drained, and its sampled cluster queues are empty.", Labels: []string{"qmgr"}}
	if j.Sample != nil { // without a value, Prometheus keeps the one from before a reboot as the latest
		drained.Add(httpapi.Truth(!j.Standby && j.IsDrainedAndEmpty()), j.QMgr)
	}
	return []httpapi.Family{own, person, drained, stallFamily(j), waitFamily(j, a.runner.Outline().Items)}
}

// waitFamily returns the longest wait of each instance that an availability rule measures. An acting rule
// takes precedence over an observing one.
func waitFamily(j *triage.Judgement, items []situations.ItemStatus) httpapi.Family {
	f := httpapi.Family{Name: "situationd_queue_wait_seconds", Help: "How long the queue's oldest message had waited for a reader at the last sample. It needs an availability rule.", Labels: []string{"qmgr", "queue"}}
	seen := map[string]bool{}
	for _, observes := range []bool{false, true} {
		for i := range items {
			if it := &items[i]; it.Observe == observes && it.Service.State != "" && !seen[it.Key.Queue] {
				seen[it.Key.Queue] = true
				f.Add(j.LongestWait(it).Seconds(), j.QMgr, it.Key.Queue)
			}
		}
	}
	return f
}

// deliveryPatience allows for the restart of an Alertmanager.
const deliveryPatience = 2 * time.Minute

// alertmanagerWarnings warns of Alertmanagers that accept no alerts, or whose clock differs from this host's.
func alertmanagerWarnings(notifier *notify.Notifier, now time.Time, add addWarning) {
	if notifier == nil {
		return
	}
	var failing []string
	managers := notifier.Stats()
	for _, m := range managers {
		if m.ClockOffset != 0 {
			add(catalog.ClockDiffers, "", "%s; fix: %s", m.ClockOffset.Finding(m.URL), notify.ClockFix)
		}
		if !m.FailingSince.IsZero() && now.Sub(m.FailingSince) >= deliveryPatience {
			text := "alerts do not reach " + m.URL
			if m.Refused != "" {
				text = "Alertmanager at " + m.URL + " refuses alerts, such as " + m.Refused
			}
			failing = append(failing, text)
		}
	}
	code := catalog.AlertmanagerDown
	if len(failing) == len(managers) {
		code = catalog.AlertsNotSent
	}
	if len(failing) > 0 {
		add(code, "", "%s; the daemon's log has the reason", strings.Join(failing, "; "))
	}
}
