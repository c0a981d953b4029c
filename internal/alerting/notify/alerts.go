package notify

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/alertlabel"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Alert is an alert that is firing. Its labels are its identity, so a value that changes between
// samples belongs in the annotations.
type Alert struct {
	Labels       map[string]string
	Annotations  map[string]string
	StartsAt     time.Time
	GeneratorURL string
}

// Name returns the label alertname.
func (a *Alert) Name() string { return a.Labels[nameLabel] }

// Critical reports whether the alert's severity is critical or fatal, which pages a person.
func (a *Alert) Critical() bool {
	severity := a.Labels[severityLabel]
	return severity == "critical" || severity == "fatal"
}

// Source lists the open alerts, including those whose item is currently unknown. known is false while
// the list may be incomplete, for example before the stored state is read. No alert is resolved then.
type Source interface {
	OpenAlerts(now time.Time) (open []Alert, known bool)
}

// SentAlert is an alert as it was sent. Once resolved, it is kept until each Alertmanager has that news, but
// at most for 15 minutes.
type SentAlert struct {
	Labels       map[string]string `json:"labels"`
	Annotations  map[string]string `json:"annotations,omitempty"`
	StartsAt     time.Time         `json:"starts_at"`
	GeneratorURL string            `json:"generator_url,omitempty"`
	ResolvedAt   time.Time         `json:"resolved_at,omitzero"`

	sentAt time.Time
}

// Store keeps alerts across restarts. An alert that ended while the daemon was down is then resolved,
// instead of timing out.
type Store interface {
	LoadAlerts() ([]SentAlert, error)
	SaveAlerts([]SentAlert) error
}

// Open alerts are sent again every minute, whatever the sample interval is. An Alertmanager that has lost
// its state therefore has them back within a minute.
//
// A resolved alert is queued once, and each sender retries until it is delivered. A repeat would recreate the
// alert's group in Alertmanager, and the next page could then wait for group_interval instead of group_wait.
const (
	resendEvery        = time.Minute
	keepResolvedFor    = 15 * time.Minute
	resendsUntilExpiry = 4 // an open alert expires after this many resends
	nameLabel          = "alertname"
	severityLabel      = "severity"
)

// SituationAlerts converts the open alerts of situations. link returns the URL of an item's page, and
// may be nil.
func SituationAlerts(open []situations.OpenAlert, link func(rule.Key) string) []Alert {
	out := make([]Alert, 0, len(open))
	for i := range open {
		o := &open[i]
		a := Alert{Labels: o.Labels, Annotations: maps.Clone(o.Annotations), StartsAt: o.StartsAt}
		if a.Annotations == nil {
			a.Annotations = map[string]string{}
		}
		if o.Blind {
			a.Annotations["blind"] = "no successful sample for three intervals or more; this is the last known state"
		}
		if o.Flapping {
			a.Annotations["flapping"] = "the state keeps changing"
		}
		if link != nil {
			a.GeneratorURL = link(o.Key)
		}
		out = append(out, a)
	}
	return out
}

// alertTable tracks the sent alerts, and decides which to send next. It is pure.
type alertTable struct {
	m           map[string]*SentAlert
	alwaysKnown func(labels map[string]string) bool // see Options.AlwaysKnown
}

func newAlertTable(stored []SentAlert) *alertTable {
	t := &alertTable{m: make(map[string]*SentAlert, len(stored))}
	for i := range stored {
		s := stored[i]
		s.sentAt = time.Time{} // a Store in memory keeps this field, but the senders' queues are new
		t.m[fingerprint(s.Labels)] = &s
	}
	return t
}

// fingerprint returns a key that identifies a set of labels.
func fingerprint(labels map[string]string) string {
	var b strings.Builder
	for _, k := range slices.Sorted(maps.Keys(labels)) {
		b.WriteString(strconv.Quote(k) + strconv.Quote(labels[k]))
	}
	return b.String()
}

// cleanLabels drops the labels that an Alertmanager ignores or rejects: empty values and invalid
// names. ok is false if the label alertname is missing.
func cleanLabels(labels map[string]string) (clean map[string]string, ok bool) {
	clean = make(map[string]string, len(labels))
	for k, v := range labels {
		if v != "" && alertlabel.IsName(k) {
			clean[k] = wording.Printable(v)
		}
	}
	return clean, clean[nameLabel] != ""
}

// withLabels returns the alerts with further labels. An alert's own value wins.
func withLabels(alerts []Alert, labels map[string]string) []Alert {
	if len(labels) == 0 {
		return alerts
	}
	out := slices.Clone(alerts)
	for i := range out {
		merged := maps.Clone(labels)
		for name, value := range out[i].Labels {
			merged[name] = cmp.Or(value, labels[name])
		}
		out[i].Labels = merged
	}
	return out
}

// apiAlert is an alert in the format of Alertmanager's API.
type apiAlert struct {
	Labels       map[string]string `json:"labels"`
	Annotations  map[string]string `json:"annotations,omitempty"`
	StartsAt     time.Time         `json:"startsAt"`
	EndsAt       time.Time         `json:"endsAt"`
	GeneratorURL string            `json:"generatorURL,omitempty"`

	id       string
	resolved bool
}

// update takes the open alerts and returns those to send now. changed reports that an alert has opened,
// resolved or expired, so the table must be stored.
func (t *alertTable) update(now time.Time, open []Alert, known bool) (send []apiAlert, changed bool) {
	seen := make(map[string]bool, len(open))
	for i := range open {
		labels, ok := cleanLabels(open[i].Labels)
		if !ok {
			continue
		}
		id := fingerprint(labels)
		seen[id] = true
		s := t.m[id]
		if s == nil || !s.ResolvedAt.IsZero() {
			s = &SentAlert{Labels: labels}
			t.m[id] = s
			changed = true
		}
		annotations := maps.Clone(open[i].Annotations)
		for name, text := range annotations {
			annotations[name] = wording.Printable(text) // it may quote a description, a server's answer or a program
		}
		if adviceDiffers(s.Annotations, annotations) {
			s.sentAt = time.Time{} // send at once, so that nobody follows outdated advice
		}
		s.Annotations, s.StartsAt = annotations, open[i].StartsAt
		s.GeneratorURL = open[i].GeneratorURL
	}
	for _, id := range slices.Sorted(maps.Keys(t.m)) {
		s := t.m[id]
		mayResolve := known || (t.alwaysKnown != nil && t.alwaysKnown(s.Labels))
		if mayResolve && !seen[id] && s.ResolvedAt.IsZero() {
			s.ResolvedAt, s.sentAt = now, time.Time{}
			changed = true
		}
		if !s.ResolvedAt.IsZero() && now.Sub(s.ResolvedAt) > keepResolvedFor {
			delete(t.m, id)
			changed = true
			continue
		}
		isStale := now.Sub(s.sentAt) >= resendEvery || now.Before(s.sentAt)
		if s.sentAt.IsZero() || (isStale && s.ResolvedAt.IsZero()) {
			s.sentAt = now
			send = append(send, s.toAPI(id, now))
		}
	}
	return send, changed
}

// adviceAnnotations are sent as soon as they change, so they should contain no age.
var adviceAnnotations = []string{AnnotationDone, AnnotationNextStep, alertlabel.IncidentID, "incident", "brief", "command"}

// incidentHead returns the line of an incident that has its level. The other lines have numbers that change at each sample.
func incidentHead(annotations map[string]string) string {
	head, _, _ := strings.Cut(annotations[alertlabel.IncidentText], "\n")
	return head
}

// withoutIncidentText returns the annotations for a stored or resolved alert. The text is long, and soon outdated.
func withoutIncidentText(annotations map[string]string) map[string]string {
	out := maps.Clone(annotations)
	delete(out, alertlabel.IncidentText)
	delete(out, alertlabel.IncidentAt)
	return out
}

func adviceDiffers(before, after map[string]string) bool {
	if incidentHead(before) != incidentHead(after) {
		return true
	}
	return slices.ContainsFunc(adviceAnnotations, func(name string) bool { return before[name] != after[name] })
}

// forgetResolved removes the resolved alerts that have been queued and are no longer pending, so that a restart
// does not repeat them. It reports whether there were any.
func (t *alertTable) forgetResolved(isPending func(id string) bool) (changed bool) {
	before := len(t.m)
	maps.DeleteFunc(t.m, func(id string, s *SentAlert) bool {
		return !s.ResolvedAt.IsZero() && !s.sentAt.IsZero() && !isPending(id)
	})
	return len(t.m) < before
}

// handOver resolves the open alerts, and reports whether there were any. It returns the resolutions to send now. The
// other alerts expire unless the other daemon repeats them: a resolution would end that daemon's alert too.
func (t *alertTable) handOver(now time.Time) (send []apiAlert, changed bool) {
	for _, id := range slices.Sorted(maps.Keys(t.m)) {
		s := t.m[id]
		if !s.ResolvedAt.IsZero() {
			continue
		}
		s.ResolvedAt = now
		s.sentAt = time.Time{}
		changed = true
		if t.endsAtHandOver(s.Labels) {
			s.sentAt = now
			send = append(send, s.toAPI(id, now))
		}
	}
	return send, changed
}

// endsAtHandOver reports whether an alert is about this daemon, its host, or a queue manager that does not run.
func (t *alertTable) endsAtHandOver(labels map[string]string) bool {
	if name := labels[nameLabel]; name == AlertBlind || name == AlertCannotAct {
		return true
	}
	needsNoSample := t.alwaysKnown != nil && t.alwaysKnown(labels)
	mayFireElsewhere := labels[string(sample.GroupProcess)] != "" || labels[string(sample.GroupProbe)] != ""
	return needsNoSample && !mayFireElsewhere
}

func (s *SentAlert) toAPI(id string, now time.Time) apiAlert {
	o := apiAlert{
		Labels: s.Labels, Annotations: s.Annotations, StartsAt: s.StartsAt.UTC(),
		EndsAt: now.Add(resendsUntilExpiry * resendEvery).UTC(), GeneratorURL: s.GeneratorURL, id: id,
	}
	if !s.ResolvedAt.IsZero() {
		o.EndsAt = s.ResolvedAt.UTC()
		o.resolved = true
		o.Annotations = withoutIncidentText(o.Annotations)
	}
	if o.EndsAt.Before(o.StartsAt) { // the clock was set back; Alertmanager rejects an end before the start
		o.StartsAt = o.EndsAt
	}
	return o
}

// untilNextSend returns the time until the next alert is due.
func (t *alertTable) untilNextSend(now time.Time) time.Duration {
	wait := resendEvery
	for _, s := range t.m {
		if s.ResolvedAt.IsZero() {
			wait = min(wait, max(s.sentAt.Add(resendEvery).Sub(now), 0))
		}
	}
	return wait
}

func (t *alertTable) all() []SentAlert {
	out := make([]SentAlert, 0, len(t.m))
	for _, s := range t.m {
		stored := *s
		stored.Annotations = withoutIncidentText(s.Annotations)
		out = append(out, stored)
	}
	slices.SortFunc(out, func(a, b SentAlert) int { return cmp.Compare(fingerprint(a.Labels), fingerprint(b.Labels)) })
	return out
}
