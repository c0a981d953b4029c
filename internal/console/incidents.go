package console

import (
	"fmt"
	"hash/fnv"
	"html/template"
	"regexp"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// verdict is the headline of the overview.
type verdict struct {
	triage.Headline
	Class string
	// Next is the first step of the incident in the headline, or nil. The cards are below the first screen.
	Next *incident.Line
}

// Verdict names the worst incidents, and counts all of them.
func (o *Overview) Verdict() verdict {
	h, whole := o.Headline, o.Site.whole
	levels := map[incident.Level]int{}
	for i := range whole.Incidents {
		levels[whole.Incidents[i].Level]++
	}
	coverage := textIf(len(whole.Queues) > 0, whole.Coverage)
	urgent := levels[incident.NeedsYou]
	if isWorseThanIncidents := h.NeedYou > 0 && urgent == 0; isWorseThanIncidents || len(whole.Incidents) == 0 {
		if isExplainedBelow := len(whole.Incidents)+len(whole.Standing) > 0 && !h.Idle; isExplainedBelow || h.More == "" {
			h.More = coverage
		}
		return verdict{Headline: h, Class: h.Class()}
	}
	worst := incidentCard{Incident: &whole.Incidents[0]}
	lead := countIncidents(levels)
	if h.Good && urgent == 0 {
		lead = h.Text + ". " + lead
	}
	titles := incident.Summary(whole.Incidents)
	others := textIf(len(titles) > 1, "Also: "+strings.Join(titles[1:], ". ")+". ")
	lead = textIf(worst.Late, "Messages are late. ") + lead + others + coverage
	headline := triage.Headline{NeedYou: urgent, Text: titles[0], More: lead}
	return verdict{Headline: headline, Class: worst.Class(), Next: firstStep(&o.Site.Incidents[0])}
}

func firstStep(in *incident.Incident) *incident.Line {
	for _, part := range in.Parts {
		if len(part.Next) > 0 {
			return &part.Next[0]
		}
	}
	return nil
}

// countIncidents returns a sentence such as "1 incident needs you, 2 are handled. ".
func countIncidents(levels map[incident.Level]int) string {
	var parts []string
	add := func(n int, one, several string) {
		number := wording.Number(n)
		if len(parts) == 0 {
			number = wording.NumberOf(n, "incident")
		}
		if n > 0 {
			parts = append(parts, number+wording.Agree(n, one, several))
		}
	}
	add(levels[incident.NeedsYou], " needs you", " need you")
	add(levels[incident.Warning]+levels[incident.Pending], " is open", " are open")
	add(levels[incident.Handled], " is handled", " are handled")
	return strings.Join(parts, ", ") + ". "
}

// Banner returns the notices above a page. The overview has most of them as incidents or standing conditions.
func (p *page) Banner() []triage.Notice {
	o, ok := p.Doc.(*Overview)
	if !ok || p.View != "overview" || !o.Site.whole.places[p.QMgr].Local { // a standby shows the report of the active host
		return p.Notices
	}
	return slices.DeleteFunc(slices.Clone(p.Notices), o.Site.repeats)
}

// repeats reports whether an incident or a standing condition has the content of a notice.
func (v *SiteView) repeats(n triage.Notice) bool {
	kind := n.Code
	switch n.Code {
	case catalog.PeerSilent, catalog.Stalled:
		return true
	case catalog.AllOnHold:
		kind = incident.KindHold
	case catalog.PeerDrained:
		kind = catalog.Drained
	}
	return n.NeedsYou || slices.ContainsFunc(v.Standing, func(l incident.Line) bool { return l.Kind == kind })
}

// incidentCard is an incident with its links.
type incidentCard struct {
	*incident.Incident
	// Fold labels the folded list of Links. It is "" for a single object.
	Fold, FoldID    string
	Links, Consoles []template.HTML
	Unlisted        int
}

// Class returns the CSS class of the incident's level.
func (c incidentCard) Class() string {
	switch c.Level {
	case incident.NeedsYou:
		return "open"
	case incident.Warning:
		return "warn"
	default:
		return string(c.Level)
	}
}

// Alike returns the folded texts of all lines. A fold below each line would hide the steps between the folds.
func (c incidentCard) Alike() (texts []string) {
	for _, part := range c.Parts {
		for _, l := range slices.Concat(part.Now, part.Next) {
			texts = append(texts, l.Alike...)
		}
	}
	return texts
}

const maxConsoleLinks = 4

// Cards adds the links to the incidents.
func (p *page) Cards(v *SiteView) (cards []incidentCard) {
	for i := range v.Incidents {
		in := &v.Incidents[i]
		card := incidentCard{Incident: in, FoldID: foldID(in.Key), Unlisted: v.Omitted[objectsKey(in)]}
		if len(in.Objects) > 1 {
			card.Fold = wording.NumberOf(len(in.Objects)+card.Unlisted, objectNoun(in))
		}
		qmgrs := slices.Clone(in.QMgrs)
		for _, o := range in.Objects {
			card.Links = append(card.Links, p.objectLink(in, o, v.whole.places[o.QMgr]))
			if !slices.Contains(qmgrs, o.QMgr) {
				qmgrs = append(qmgrs, o.QMgr)
			}
		}
		for _, qmgr := range qmgrs {
			if at := v.whole.places[qmgr]; at.Console != "" && len(card.Consoles) < maxConsoleLinks {
				card.Consoles = append(card.Consoles, p.linkAt(at, "", "Console of "+qmgr))
			}
		}
		cards = append(cards, card)
	}
	return cards
}

func objectNoun(in *incident.Incident) string {
	switch {
	case slices.ContainsFunc(in.Objects, func(o incident.Object) bool { return sample.ParseItem(o.Item).Queue() == "" }):
		return "object"
	case len(in.QMgrs) > 1:
		return "instance"
	}
	return "queue"
}

func (p *page) objectLink(in *incident.Incident, o incident.Object, at triage.Place) template.HTML {
	name := nameOf(o.Item)
	if isPlaceClear := len(in.Objects) > 1 && slices.Equal(in.QMgrs, []string{o.QMgr}); !isPlaceClear && name != o.QMgr {
		name += " on " + o.QMgr
	}
	kind, _, _ := strings.Cut(in.Key, "/")
	if isWatched := kind == incident.KindReaders || kind == incident.KindRule; !isWatched {
		at.Console = "" // a stalled channel has a page only if a rule watches it
	}
	return p.linkAt(at, triage.ItemPath(rule.Key{QMgr: o.QMgr, Queue: o.Item}), name)
}

// foldID returns an HTML id, by which the script keeps a list open over updates.
func foldID(key string) string {
	sum := fnv.New64a()
	sum.Write([]byte(key))
	return fmt.Sprintf("fold-%x", sum.Sum64())
}

// shownLine is a line of an incident, or a standing condition.
type shownLine struct {
	incident.Line
	Markup template.HTML
	FoldID string
}

// figure matches a count or a duration, which changes between updates.
var figure = regexp.MustCompile(`\b\d[\w,.:]*`)

// Line marks up the commands and the link of a line.
func (p *page) Line(l incident.Line) shownLine {
	marks := triage.Text{triage.Link(l.Link, l.Link)}
	for _, command := range l.Commands {
		marks = append(marks, triage.Code(command))
	}
	// A command may be the start of another, such as its dry run.
	slices.SortStableFunc(marks, func(x, y triage.Span) int { return len(y.Text) - len(x.Text) })
	return shownLine{Line: l, Markup: p.Text(markUp(l.Text, marks)), FoldID: foldID(l.Kind + figure.ReplaceAllString(l.Text, ""))}
}

// markUp replaces the first occurrence of each mark in the plain parts of a text.
func markUp(plain string, marks triage.Text) triage.Text {
	text := triage.Text{triage.Plain(plain)}
	for _, mark := range marks {
		i := slices.IndexFunc(text, func(s triage.Span) bool {
			return s.Kind == triage.PlainSpan && strings.Contains(s.Text, mark.Text)
		})
		if i >= 0 && mark.Text != "" {
			before, after, _ := strings.Cut(text[i].Text, mark.Text)
			text = slices.Replace(text, i, i+1, triage.Plain(before), mark, triage.Plain(after))
		}
	}
	return text
}

// LeftOut returns the line for the entries that do not fit the page.
func (p *page) LeftOut(n int) shownLine { return p.Line(moreInStatus(n)) }

// TimelineCommand returns the command that prints the whole timeline.
func (p *page) TimelineCommand(v *SiteView) string {
	if v.Members > 1 {
		return cmdline.Own("actions", "--incidents", "--site")
	}
	return cmdline.For(p.QMgr, "actions", "--incidents")
}
