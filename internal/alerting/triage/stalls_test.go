package triage

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// newGateway returns the facts of QM2 without an instance. Three messages for PAY have waited 70 s for a channel.
func newGateway(t *testing.T, keys string) (*fixture, *xmitq.Backlog) {
	t.Helper()
	s := newFixture(t, "max_wait: 1m, "+keys)
	s.Runner.Items, s.Sample.Rows = nil, nil
	s.Way = &xmitq.Report{At: s.At, Backlogs: []xmitq.Backlog{{
		Sender:  xmitq.Sender{Channel: "TO.QM3", Member: "QM3", State: "STOPPED", XmitQ: xmitq.Shared, Clusters: []string{"C1"}},
		Waiting: []xmitq.Waiting{{Queue: "PAY", Messages: 3, Since: s.At.Add(-70 * time.Second)}},
	}}}
	return s, &s.Way.Backlogs[0]
}

func TestStalls(t *testing.T) {
	t.Parallel()
	type change = func(*fixture, *xmitq.Backlog)
	gap := func(gap xmitq.Gap, age time.Duration) change {
		return func(s *fixture, b *xmitq.Backlog) { b.Waiting, b.Gap, b.GapSince = nil, gap, s.At.Add(-age) }
	}
	other := func(_ *fixture, b *xmitq.Backlog) { b.Waiting[0].Queue = "OTHER" }
	behindAlias := func(member, cluster string) change {
		return func(s *fixture, b *xmitq.Backlog) {
			b.Waiting[0].Queue = "IN"
			s.Way.Destinations.Aliases = map[string]xmitq.Aliases{member: {"IN": {Queue: "PAY", Clusters: []string{cluster}}}}
		}
	}
	const page, warning = "late MessagesLate/critical/PAY", "warning ChannelStalled/warning/"
	for name, c := range map[string]struct {
		keys   string
		change change
		want   string // the level, and the alerts
	}{
		"late":                  {want: page},
		"in time":               {change: func(s *fixture, b *xmitq.Backlog) { b.Waiting[0].Since = s.At.Add(-time.Minute) }},
		"behind a running one":  {change: func(_ *fixture, b *xmitq.Backlog) { b.State = "RUNNING" }, want: page},
		"another queue":         {change: other, want: warning},
		"the rule's cluster":    {keys: "cluster: C1", want: page},
		"another cluster":       {keys: "cluster: C2", want: warning},
		"an unknown channel":    {keys: "cluster: C2", change: func(_ *fixture, b *xmitq.Backlog) { b.Sender = xmitq.Sender{Channel: "GONE"} }, want: page},
		"an alias of the queue": {change: func(_ *fixture, b *xmitq.Backlog) { b.Waiting[0].Queue, b.Waiting[0].Target = "A", "PAY" }, want: page},
		"a gateway's alias":     {keys: "cluster: C2", change: behindAlias("QM3", "C2"), want: page},
		"alias, other cluster":  {keys: "cluster: C2", change: behindAlias("QM3", "C3"), want: warning},
		"alias, other member":   {change: behindAlias("QM4", "C2"), want: warning},
		"alert: never":          {keys: "alert: never", want: "late"},
		"never, another queue":  {keys: "alert: never", change: other, want: "warning"},
		"outside served":        {keys: `served: "Mon-Sun 02:00-03:00"`},
		"served has just begun": {keys: `served: "Mon-Sun 12:00-13:00"`},
		"served for max_wait":   {keys: `served: "Mon-Sun 11:59-13:00"`, want: page},
		"the rule observes":     {keys: "observe: true"},
		"only a custom rule has max_wait": {change: func(s *fixture, _ *xmitq.Backlog) {
			const text = "version: 3\nsituations:\n  - {name: Idle, watch: {queue: PAY}, formula: IPPROCS == 0, max_wait: 1m, severity: warning}\n"
			if s.Rules, _ = rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(text)}); s.Rules == nil {
				t.Fatal("the custom rule does not load")
			}
		}},
		"the daemon observes":     {change: func(s *fixture, _ *xmitq.Backlog) { s.Observe = true }},
		"on standby":              {change: func(s *fixture, _ *xmitq.Backlog) { s.Standby = true }},
		"drained":                 {change: func(s *fixture, _ *xmitq.Backlog) { s.Drain = &actions.Drain{} }, want: page},
		"too many":                {change: gap(xmitq.TooMany, time.Hour), want: "unknown ChannelStalled/warning/"},
		"too many, and all young": {change: gap(xmitq.TooMany, time.Minute)},
		"too many, and late":      {change: func(s *fixture, b *xmitq.Backlog) { b.Gap, b.GapSince = xmitq.TooMany, s.At }, want: page},
		"no valid header":         {change: gap(xmitq.BadHeader, time.Hour), want: "unknown ChannelStalled/warning/"},
		"in doubt":                {change: gap(xmitq.Unconfirmed, time.Hour), want: "unknown ChannelStalled/warning/"},
		"no authority":            {change: gap(xmitq.NotAuthorized, time.Hour), want: warning},
		"no library":              {change: gap(xmitq.CannotBrowse, time.Hour), want: warning},
		"the base of a protected alias": {want: page, change: func(s *fixture, b *xmitq.Backlog) {
			b.Waiting[0].Queue = "BASE"
			s.Sample.Rows = []sample.Row{{Queue: "PAY", Base: "BASE"}}
		}},
	} {
		s, b := newGateway(t, c.keys)
		s.OmittedItems = 1 // otherwise no headline is green
		if c.change != nil {
			c.change(s, b)
		}
		var got []string
		for _, stalled := range StalledChannels(&s.Facts) {
			got = append(got, string(stalled.Level))
		}
		for _, a := range s.alerts() {
			got = append(got, a.Name()+"/"+a.Labels["severity"]+"/"+a.Labels["queue"])
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
		h := Judge(&s.Facts, nil).Headline()
		if c.want != "" && h.Good || (h.NeedYou > 0) != strings.HasPrefix(c.want, "late") {
			t.Errorf("%s: the headline is %+v", name, h)
		}
	}
}

func TestStalls_ThePageNamesChannelStateDestinationAndNextStep(t *testing.T) {
	t.Parallel()
	s, b := newGateway(t, `alert: {labels: {team: "pay-${QUEUE}"}}`)
	a := s.alerts()[0]
	const labels = "map[alertname:MessagesLate channel:TO.QM3 cluster:C1 qmgr:QM2 queue:PAY severity:critical situation:PAY.idle team:pay-PAY]"
	if got := fmt.Sprint(a.Labels); got != labels {
		t.Errorf("labels: %s", got)
	}
	for name, want := range map[string]string{
		"summary":       "Messages for PAY are late on QM2. They wait for channel TO.QM3 to QM3, which is STOPPED.",
		"channel_state": "STOPPED", "destination": "QM3",
		"next_step": "Unless the channel must stay down, run START CHANNEL('TO.QM3') on QM2.",
	} {
		if got := a.Annotations[name]; got != want {
			t.Errorf("%s: %s", name, got)
		}
	}
	b.State = "RETRYING"
	if a = s.alerts()[0]; fmt.Sprint(a.Labels) != labels || !strings.Contains(a.Annotations["next_step"], "QM3 and its listener") {
		t.Errorf("in another state: %+v", a)
	}
}

func TestHeadline_IsNotGreenWithoutALookAtTheChannels(t *testing.T) {
	t.Parallel()
	s, _ := newGateway(t, "")
	s.Way = &xmitq.Report{At: s.At, Refusals: []string{"not authorized"}}
	for _, items := range []int{0, 1} {
		s.OmittedItems = items
		j := Judge(&s.Facts, nil)
		for _, h := range []Headline{j.Headline(), JudgeSite([]SiteMember{OwnMember(j)}).Headline} {
			if h.Good || h.Idle || !strings.Contains(h.Text, "transmission queues") {
				t.Errorf("with %d items, the headline is %+v", items, h)
			}
		}
	}
}
