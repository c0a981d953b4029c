package cli

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

// writeStatusTable prints the status as tables that fit the given terminal width.
func writeStatusTable(w io.Writer, s *apitype.Status, width int) error {
	var b bytes.Buffer
	writeStatusHead(&b, s, width)
	items := cmdutil.NewTable(cmdutil.Column{Head: "SITUATION", Least: 12}, cmdutil.Column{Head: "QUEUE", Least: 12}, cmdutil.Column{Head: "STATE"},
		cmdutil.Column{Head: "VERDICT", Spare: true}, cmdutil.Column{Head: "SINCE", Times: true, Spare: true}, cmdutil.Column{Head: "INTENT", Least: 10}, cmdutil.Column{Head: "BLOCKED", Wrap: true})
	shown, leftOut := shortenObserved(s.Items)
	for _, i := range shown {
		items.Add(i.Situation, i.Name(), flapping(i), i.Verdict.Describe(i.WarmsUp), moment(i.Since), orDash(i.Intent), orDash(strings.Join(i.Held, ", ")))
	}
	for _, name := range findNothing(s) {
		items.Add(name, "-", "finds nothing", "-", "-", "-", "-")
	}
	b.WriteByte('\n')
	_ = items.Write(&b, width) // writing to a buffer cannot fail
	b.WriteString(leftOut)
	b.WriteByte('\n')
	writeQueues(&b, s.Queues, width)
	writeLastReaders(&b, s.Items, width)
	writeRecords(&b, s.Records, s.Protection, width)
	if len(s.Jobs) > 0 {
		moving := cmdutil.NewTable(cmdutil.Column{Head: "MOVING", Least: 12}, cmdutil.Column{Head: "QMGR", Least: 8, Spare: true}, cmdutil.Column{Head: "STATE"}, cmdutil.Column{Head: "MOVED"},
			cmdutil.Column{Head: "REMAINING"}, cmdutil.Column{Head: "RATE"}, cmdutil.Column{Head: "LEFT", Least: 20})
		for _, j := range s.Jobs {
			moving.Add(j.Queue, j.QMgr, string(j.State), strconv.Itoa(j.Moved), strconv.Itoa(j.Remaining), fmt.Sprintf("%.0f/s", j.Rate), leftText(&j.Left))
		}
		b.WriteByte('\n')
		_ = moving.Write(&b, width)
		for _, j := range s.Jobs {
			if note := j.Left.BackedOutAdvice(j.Queue, cmp.Or(j.ByHand, cmdline.For(s.QMgr, "redistribute", j.Queue))); note != "" {
				b.WriteString(note + "\n")
			}
		}
	}
	_, err := b.WriteTo(w)
	return err
}

// writeQueues prints the queue instances. The column SERVICE appears only if some instance has a service state.
func writeQueues(b *bytes.Buffer, queues []apitype.Queue, width int) {
	columns := []cmdutil.Column{
		{Head: "QUEUE", Least: 12}, {Head: "CLUSTER", Least: 8, Spare: true}, {Head: "QMGR", Least: 8}, {Head: "SOURCE"},
		{Head: "IPPROCS"}, {Head: "OPPROCS", Spare: true}, {Head: "CURDEPTH"}, {Head: "PUT"},
		{Head: "CLWLRANK", Spare: true}, {Head: "CLWLPRTY", Spare: true}, {Head: "AGE", Spare: true},
	}
	if slices.ContainsFunc(queues, func(q apitype.Queue) bool { return q.ServiceState != "" }) {
		columns = append(columns, cmdutil.Column{Head: "SERVICE", Wrap: true})
	}
	table := cmdutil.NewTable(columns...)
	for i := range queues {
		q := &queues[i]
		cells := []string{
			q.Queue, orDash(q.Cluster), q.QMgr, string(q.Source), count(q.IPProcs), count(q.OPProcs), count(q.CurDepth), text(q.Put),
			count(q.ClwlRank), count(q.ClwlPrty), fmt.Sprintf("%.1fs", q.AgeS), orDash(q.DescribeService()),
		}
		table.Add(cells[:len(columns)]...)
	}
	_ = table.Write(b, width) // writing to a buffer cannot fail
}

// writeStatusHead prints the daemon's state, and everything that needs attention.
func writeStatusHead(b *bytes.Buffer, s *apitype.Status, width int) {
	b.WriteString(memberLine(s))
	if !s.Rules.LoadedAt.IsZero() {
		b.WriteString(" of " + moment(&s.Rules.LoadedAt))
	}
	b.WriteByte('\n')
	line := func(format string, args ...any) {
		text := cmdutil.OneLine(fmt.Sprintf(format, args...))
		if width > 0 {
			text = strings.Join(cmdutil.Wrapped(text, width-2), "\n  ")
		}
		fmt.Fprintln(b, text)
	}
	if a := s.Attention; a != nil {
		if a.Headline != "" {
			line("%s", strings.TrimSpace(a.Headline+". "+a.More))
		}
		writeIncidents(b, a.Incidents, standingNotListed(a.Standing, s), width)
	}
	if s.Drained != nil {
		line("%s; %s ends the drain", s.Drained.Summary(), cmdline.For(s.QMgr, "drain", "--undo"))
	}
	if s.NotReady != "" {
		line("not ready: %s", s.NotReady)
	}
	if s.Accepted != "" {
		line("accepted: %s", s.Accepted)
	}
	if s.Rules.Error != "" {
		line("the rule files have errors: %s", s.Rules.Error)
	}
	for _, c := range s.Checks {
		fix := ""
		if c.Fix != "" {
			fix = ": " + c.Fix
		}
		line("%s: %s: %s%s", c.State, c.Check, c.Text, fix)
	}
	for _, text := range silentPeerLines(s.SilentPeers) {
		line("%s", text)
	}
	for i := range s.Warnings {
		switch w := &s.Warnings[i]; {
		case w.Situation != "":
			line("warning: %s: %s", w.Situation, w.Text)
		case w.Code == catalog.UnseenChange:
			line("warning: for %s, %s", time.Since(w.Since).Truncate(time.Second), w.Text)
		default:
			line("warning: %s", w.Text)
		}
	}
	for i := range s.DeadLetters {
		line("%s", describeDeadLetters(&s.DeadLetters[i]))
	}
	for i := range s.Holds {
		line("on hold: %s", s.Holds[i].Describe())
	}
	for _, name := range s.Breaker {
		line("the circuit breaker has stopped %s, which fired for too many objects at once; resume its actions with %s", name, cmdline.For(s.QMgr, "release", "--situation", name))
	}
}

// standingNotListed returns the standing conditions that the full status of a member lacks in its own lines and tables.
func standingNotListed(standing []incident.Line, s *apitype.Status) (out []incident.Line) {
	for _, l := range standing {
		hasNoOtherPlace := slices.Contains([]string{incident.KindRule, incident.KindUnknown, incident.KindSlowdown, catalog.Flapping}, l.Kind)
		if slices.Contains(l.QMgrs, s.QMgr) && len(l.QMgrs) == 1 && !hasNoOtherPlace {
			continue
		}
		texts := slices.DeleteFunc(append([]string{l.Text}, l.Alike...), func(text string) bool {
			return slices.ContainsFunc(s.Warnings, func(w apitype.Warning) bool { return w.Code == l.Kind && strings.Contains(text, w.Text) })
		})
		if len(texts) > 0 {
			l.Text, l.Alike = texts[0], texts[1:]
			out = append(out, l)
		}
	}
	return out
}

// memberLine describes the daemon and its rules.
func memberLine(s *apitype.Status) string {
	rules := wording.Count(s.Rules.Situations, "situation") + observingRules(&s.Rules)
	return fmt.Sprintf("%s: %s%s, %s, rules %s", s.QMgr, readiness(s), observing(s.Observe), rules, orDash(short(s.Rules.Revision)))
}

func describeDeadLetters(d *apitype.DeadLetters) string {
	destination := strings.TrimSuffix(d.DestQueue+" on "+d.DestQMgr, " on ")
	return fmt.Sprintf("dead letters on %s: %s for %s, %s%s", d.Queue, wording.Count(d.Count, "message"), destination, d.Reason, origin(d))
}

// origin describes the known source of dead letters.
func origin(d *apitype.DeadLetters) string {
	var text string
	if d.Program != "" {
		text = ", put by " + d.Program
	}
	if d.From != "" {
		text += ", from " + d.From
	}
	return text
}

// findNothing lists the situations that have no items.
func findNothing(s *apitype.Status) []string {
	var out []string
	for i := range s.Warnings {
		name := s.Warnings[i].Situation
		if s.Warnings[i].Code != catalog.WatchesNothing {
			continue
		}
		if name != "" && !hasItem(s, name) && !slices.Contains(out, name) {
			out = append(out, name)
		}
	}
	return out
}

// hasItem reports whether the status has an item of a situation, or of one of its parts.
func hasItem(s *apitype.Status, situation string) bool {
	return slices.ContainsFunc(s.Items, func(i apitype.Item) bool {
		return i.Situation == situation || strings.HasPrefix(i.Situation, situation+".")
	})
}

// leftText lists how many messages did not reach another instance, by reason.
func leftText(l *journal.Left) string {
	var parts []string
	for _, r := range l.Reasons("") {
		parts = append(parts, fmt.Sprintf("%d %s", r.Count, r.Name))
	}
	return orDash(strings.Join(parts, ", "))
}

func readiness(s *apitype.Status) string {
	switch {
	case s.Standby:
		return "standby, active on another host"
	case s.Ready:
		return "ready"
	}
	return "not ready"
}

func observing(observe bool) string {
	if observe {
		return ", OBSERVE ONLY"
	}
	return ""
}

func flapping(i apitype.Item) string {
	if i.Observe {
		return string(i.State) + " (observing)"
	}
	if i.Flapping {
		return string(i.State) + " (flapping)"
	}
	return string(i.State)
}

func moment(t *time.Time) string {
	if t == nil {
		return "-"
	}
	return t.UTC().Format(time.RFC3339)
}

func short(revision string) string {
	if len(revision) > 12 {
		return revision[:12]
	}
	return revision
}

func count(n *int) string {
	if n == nil {
		return "-"
	}
	return strconv.Itoa(*n)
}

func text(s *string) string {
	if s == nil {
		return "-"
	}
	return *s
}
