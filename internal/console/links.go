package console

import (
	"html"
	"html/template"
	"net/url"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/situations/rule"
)

// anchor wraps markup in a link to an address. It returns the markup without a link if the user would get no
// page there, which happens when the journal or the history names a deleted queue or a removed rule.
func (p *page) anchor(to string, markup template.HTML) template.HTML {
	if !hasPage(p.snap, p.User, to) {
		return markup
	}
	if _, err := url.Parse(to); err != nil { // the address of a runbook may contain a queue's name with a %
		to = strings.ReplaceAll(to, "%", "%25")
	}
	return template.HTML(`<a href="`+html.EscapeString(p.Link(to))+`">`) + markup + "</a>"
}

// hasPage reports whether an address, relative to the console's root, leads to a page.
func hasPage(snap *snapshot, user User, to string) bool {
	path, _, _ := strings.Cut(to, "?")
	path, _, _ = strings.Cut(path, "#")
	parts := strings.Split(path, "/")
	for i := range parts {
		if plain, err := url.PathUnescape(parts[i]); err == nil {
			parts[i] = plain
		}
	}
	name := parts[len(parts)-1]
	switch parts[0] {
	case "change":
		return user.Operator
	case "situation":
		return snap.RuleNamed[name] != nil
	case "queue":
		return snap.Rows[name] != nil
	case "item":
		named := func(it *triage.Item) bool { return it.Key.Queue == name }
		return len(parts) == 3 && parts[1] == snap.QMgr &&
			(snap.Rows[name] != nil || slices.ContainsFunc(snap.Items, named) || slices.ContainsFunc(snap.BenignItems, named))
	}
	return true
}

// QueueLink formats a queue's name, with a link if the queue has a page.
func (p *page) QueueLink(name string) template.HTML {
	return p.anchor(triage.QueuePath(name), p.Name(name))
}

// SituationLink formats a situation's name, with a link if the rule is loaded.
func (p *page) SituationLink(name string) template.HTML {
	return p.anchor(triage.SituationPath(name), p.Name(name))
}

// Address returns the URL of an item's page below root. For the zero Key it returns the overview.
func Address(root string, k rule.Key) string {
	if k.Queue == "" {
		return root
	}
	return root + triage.ItemPath(k)
}
