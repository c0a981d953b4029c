package console

import (
	"embed"
	"fmt"
	"html"
	"html/template"
	"maps"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

//go:embed pages
var pageFiles embed.FS

// templates returns one template set per view: the frame, the shared parts and the view itself. The
// sets are parsed at first use, so that other commands start faster.
var templates = sync.OnceValue(func() map[string]*template.Template {
	sets := map[string]*template.Template{}
	frame := template.Must(template.ParseFS(pageFiles, "pages/frame.html", "pages/parts.html"))
	views, err := pageFiles.ReadDir("pages/views")
	if err != nil {
		panic(err)
	}
	for _, v := range views {
		set := template.Must(template.Must(frame.Clone()).ParseFS(pageFiles, "pages/views/"+v.Name()))
		sets[strings.TrimSuffix(v.Name(), ".html")] = set
	}
	return sets
})

// page is the data of a template. Its methods format times, numbers and names in the same way in every view.
type page struct {
	Head
	Doc   any    // the view's document
	View  string // the active entry of the navigation
	Title string
	Root  string // the path from this page to the console's root, such as "" or "../"
	JSON  string // the address of the same data as JSON, relative to the root
	Query *query
	snap  *snapshot
}

// Link resolves an address relative to the root. It leaves an absolute URL unchanged.
func (p *page) Link(to string) string {
	if strings.Contains(to, "://") {
		return to
	}
	return p.Root + to
}

// Home returns the address of the overview.
func (p *page) Home() string {
	if p.Root == "" {
		return "./"
	}
	return p.Root
}

// Name formats text from the queue manager. It isolates the text direction, and allows a line break
// after each dot.
func (p *page) Name(s string) template.HTML {
	safe := html.EscapeString(strings.ToValidUTF8(s, "\uFFFD"))
	return template.HTML("<bdi>" + strings.ReplaceAll(safe, ".", ".<wbr>") + "</bdi>")
}

// Text formats a sentence as HTML.
func (p *page) Text(t triage.Text) template.HTML {
	var b strings.Builder
	for _, s := range t {
		safe := html.EscapeString(strings.ToValidUTF8(s.Text, "\uFFFD"))
		switch s.Kind {
		case triage.StrongSpan:
			b.WriteString("<b>" + safe + "</b>")
		case triage.CodeSpan:
			b.WriteString("<code>" + safe + "</code>")
		case triage.NameSpan:
			b.WriteString(string(p.Name(s.Text)))
		case triage.LinkSpan:
			b.WriteString(string(p.anchor(s.To, template.HTML(safe))))
		case triage.PlainSpan:
			b.WriteString(safe)
		}
	}
	return template.HTML(b.String())
}

// Item formats an item with a link to its page, such as "DCQ1 on QM2".
func (p *page) Item(qmgr, item string) template.HTML {
	named := sample.ParseItem(item)
	to := triage.ItemPath(rule.Key{QMgr: qmgr, Queue: item})
	a := p.anchor(to, p.Name(named.Name))
	if named.Group == sample.GroupQMgr {
		return a
	}
	return a + template.HTML(" on "+html.EscapeString(qmgr))
}

// Queue and Situation return the addresses of their pages.
func (p *page) Queue(name string) string     { return p.Link(triage.QueuePath(name)) }
func (p *page) Situation(name string) string { return p.Link(triage.SituationPath(name)) }

// ItemName returns an item's name without its group.
func (p *page) ItemName(item string) string {
	return sample.ParseItem(item).Name
}

// local converts a time to the zone that the footer shows.
func (p *page) local(t time.Time) time.Time { return t.In(time.Local) }

// Ago formats the time that has passed since t. The page's script keeps it up to date.
func (p *page) Ago(t any) template.HTML {
	at, ok := timeOf(t)
	if !ok {
		return "–"
	}
	return template.HTML(`<time datetime="` + at.UTC().Format(time.RFC3339) + `" data-ago>` + wording.Duration(p.Now.Sub(at)) + `</time>`)
}

// SampleAge formats the age of the last sample.
func (p *page) SampleAge() template.HTML {
	return template.HTML(strings.Replace(string(p.Ago(p.Sampled)), "</time>", " ago</time>", 1))
}

// Clock formats the time of day. It adds the date if that is not today.
func (p *page) Clock(t any) template.HTML {
	at, ok := timeOf(t)
	if !ok {
		return "–"
	}
	return template.HTML(`<time datetime="` + at.UTC().Format(time.RFC3339) + `">` + formatClock(at, p.Now) + `</time>`)
}

func timeOf(t any) (time.Time, bool) {
	switch t := t.(type) {
	case time.Time:
		return t, !t.IsZero()
	case *time.Time:
		if t != nil {
			return *t, !t.IsZero()
		}
	}
	return time.Time{}, false
}

// Timestamp returns the time of the page with its zone.
func (p *page) Timestamp() string { return p.local(p.Now).Format("2006-01-02 15:04:05 MST") }

// Count formats a number, or a dash if it is unknown.
func (p *page) Count(n any) string {
	switch n := n.(type) {
	case int:
		return wording.Number(n)
	case *int:
		if n != nil {
			return wording.Number(*n)
		}
	}
	return "–"
}

// Seconds formats a number of seconds as a duration.
func (p *page) Seconds(n *int) string {
	if n == nil {
		return "–"
	}
	return wording.Duration(time.Duration(*n) * time.Second)
}

// Class returns the CSS class of a numeric cell. An int of 0 and a nil pointer are dimmed.
func (p *page) Class(n any) string {
	switch n := n.(type) {
	case int:
		if n == 0 {
			return "n na"
		}
	case *int:
		if n == nil {
			return "n na"
		}
	}
	return "n"
}

// Stamp formats a time for use as a parameter.
func (p *page) Stamp(t *time.Time) string { return t.UTC().Format(time.RFC3339Nano) }

// With returns the address of this view with one parameter changed, or removed if value is "". It
// drops the page number, so a new order or filter starts on the first page.
func (p *page) With(name, value, fragment string) string {
	values := url.Values{}
	for k, v := range p.Query.values {
		if k != "page" && len(v) > 0 && v[0] != "" {
			values.Set(k, v[0])
		}
	}
	values.Del(name)
	if value != "" {
		values.Set(name, value)
	}
	if fragment != "" {
		fragment = "#" + fragment
	}
	return "?" + values.Encode() + fragment
}

// Sorted returns the aria-sort value of a column header.
func (p *page) Sorted(column, by string) string {
	switch by {
	case column:
		return "ascending"
	case "-" + column:
		return "descending"
	}
	return ""
}

// NextSort returns the sort order that a click on a column header selects.
func (p *page) NextSort(column, by string, numbers bool) string {
	descending := "-" + column
	if by == descending || (by != column && !numbers) {
		return column
	}
	return descending
}

// Value returns a parameter of the request, to fill a form's field.
func (p *page) Value(name string) string { return p.Query.values.Get(name) }

// IsFiltered reports whether the request filters the table of the site.
func (p *page) IsFiltered() bool {
	return p.Value("state")+p.Value("q")+p.Value("protected")+p.Value("watched")+p.Value("status")+p.Value("protection")+p.Value("queue") != ""
}

// Permissions describes the user's permissions, for the footer.
func (p *page) Permissions() string {
	switch {
	case p.User.Operator && p.User.Name != "":
		return p.User.Name + ", may operate"
	case p.User.Name != "":
		return p.User.Name + ", read only"
	}
	return "read only"
}

// Badge formats a state. The word carries the meaning, and the CSS class adds an icon and a colour.
func (p *page) Badge(s triage.State) template.HTML {
	if s == "" {
		return `<span class="na">not watched</span>`
	}
	return template.HTML(fmt.Sprintf(`<span class="st %s">%s</span>`, html.EscapeString(string(s)), html.EscapeString(s.Word())))
}

// partialArg is the argument of a shared template: a list together with its page.
type partialArg struct {
	*page
	List any
}

// Of builds the argument of a shared template.
func (p *page) Of(list any) partialArg { return partialArg{p, list} }

// ItemLink returns the address of an item's page.
func (p *page) ItemLink(qmgr, item string) string {
	return p.Link(triage.ItemPath(rule.Key{QMgr: qmgr, Queue: item}))
}

// pager holds the links to the previous and the next page.
type pager struct {
	Page, Pages         int
	Previous, Following string
}

// Pager returns the links of a table that has several pages.
func (p *page) Pager(at, pages int, fragment string) pager {
	return pager{at, pages, p.With("page", strconv.Itoa(at-1), fragment), p.With("page", strconv.Itoa(at+1), fragment)}
}

// Ordinal converts an index to a number that starts at 1.
func (p *page) Ordinal(i int) int { return i + 1 }

// Groups and GroupWord fill the state filter.
func (p *page) Groups() []triage.Group          { return triage.Groups }
func (p *page) GroupWord(g triage.Group) string { return groupLabels[g] }

// Values formats the values of a formula, such as "CURDEPTH 12, IPPROCS 0".
func (p *page) Values(values map[string]any) string {
	var out []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		out = append(out, name+" "+p.Measure(values[name], unitsByName()[name]))
	}
	return strings.Join(out, ", ")
}

// unitsByName returns the units of the attributes of all groups.
var unitsByName = sync.OnceValue(func() map[string]string {
	units := map[string]string{}
	for _, g := range sample.AllGroups() {
		for _, a := range sample.AttributeTable(g) {
			units[a.Name] = a.Unit
		}
	}
	return units
})

// Measure formats a value with its unit.
func (*page) Measure(v any, unit string) string { return withUnit(v, unit) }

func withUnit(v any, unit string) string {
	switch v := v.(type) {
	case nil:
		return "–"
	case int:
		switch micro := time.Duration(v) * time.Microsecond; {
		case unit == "seconds":
			return wording.Duration(time.Duration(v) * time.Second)
		case unit == "microseconds" && micro < 10*time.Second:
			return strconv.FormatFloat(float64(v)/1000, 'f', -1, 64) + " ms"
		case unit == "microseconds":
			return wording.Duration(micro)
		}
		return wording.Number(v)
	case float64: // numbers in a peer's JSON have this type
		if v == math.Trunc(v) {
			return withUnit(int(v), unit)
		}
	case string:
		if v == "" {
			return "–"
		}
		return v
	}
	return fmt.Sprint(v)
}

// Word formats an optional text, or a dash.
func (p *page) Word(s *string) string {
	if s == nil || *s == "" {
		return "–"
	}
	return *s
}

// OrDash returns s, or a dash if s is empty.
func (p *page) OrDash(s string) string { return p.Word(&s) }

// YesNo formats an optional boolean.
func (p *page) YesNo(yes *bool) string {
	switch {
	case yes == nil:
		return "–"
	case *yes:
		return "yes"
	}
	return "no"
}

// Age formats seconds as a duration.
func (p *page) Age(s float64) string {
	return wording.Duration(time.Duration(s * float64(time.Second)))
}

// List joins names.
func (p *page) List(names []string) string { return wording.Series(names) }

// FewOf joins up to ten names, and counts the others.
func (p *page) FewOf(names []string) string { return wording.List(names, 10) }

// ResultShape returns the CSS class of a result.
func (p *page) ResultShape(result apitype.Verdict) string {
	return PartRow{Result: result}.IconClass(false)
}

// Plural formats a number with its noun.
func (p *page) Plural(n int, noun string) string { return wording.NumberOf(n, noun) }
