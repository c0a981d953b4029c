package console

import (
	"html"
	"html/template"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// addressAt returns the address of a page on a member's console, or "". Only the path may contain a peer's text, and
// it is escaped.
func addressAt(at triage.Place, path string) string {
	if at.Console == "" {
		return ""
	}
	return at.Console + "/" + path
}

// linkAt links a name to a page on a member's console.
func (p *page) linkAt(at triage.Place, path, name string) template.HTML {
	address := p.addressOn(at, path)
	if address == "" {
		return p.Name(name)
	}
	return template.HTML(`<a href="`+html.EscapeString(address)+`">`) + p.Name(name) + "</a>"
}

// addressOn is addressAt for any member, also the local one.
func (p *page) addressOn(at triage.Place, path string) string {
	if at.Local && path != "" && hasPage(p.snap, p.User, path) {
		return p.Link(path)
	}
	return addressAt(at, path)
}

// InstanceAddress returns the address of an item's page on its member's console, or "".
func (p *page) InstanceAddress(at triage.Place, item string) string {
	return p.addressOn(at, triage.ItemPath(rule.Key{QMgr: at.QMgr, Queue: item}))
}

// MemberLink formats a queue manager's name, with a link to the page of a queue on its console. For any other item
// the link leads to the overview.
func (p *page) MemberLink(at triage.Place, item string) template.HTML {
	path := ""
	if queue := sample.ParseItem(item).Queue(); queue != "" {
		path = triage.QueuePath(queue)
	}
	return p.linkAt(at, path, at.QMgr)
}

// SiteQueueLink formats a queue's name, with a link to its page here, or else beside its worst instance.
func (p *page) SiteQueueLink(row *apitype.QueueRecord) template.HTML {
	if p.snap.Rows[row.Queue] != nil {
		return p.QueueLink(row.Queue)
	}
	for _, in := range row.Instances {
		if in.Console != "" {
			return p.linkAt(in.Place, triage.QueuePath(row.Queue), row.Queue)
		}
	}
	return p.Name(row.Queue)
}
