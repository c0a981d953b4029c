package triage

import (
	"net/url"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/situations/rule"
)

// manual is the address of the manual's folder.
const manual = "https://github.com/situationd/situationd/blob/main/docs/"

// alertsPage is the page of the manual that explains the alerts.
const alertsPage = manual + "alerts.md"

// UnservedHeading is the section for the alerts of availability rules, whose names the user chooses.
// The section of any other alert has the alert's name.
const UnservedHeading = "A queue is not served"

// AlertSectionURL returns the address of the manual's section with this heading.
func AlertSectionURL(heading string) string {
	return alertsPage + "#" + strings.ReplaceAll(strings.ToLower(heading), " ", "-")
}

// ItemPath returns the address of an item's page, relative to the console's root.
func ItemPath(k rule.Key) string {
	return "item/" + url.PathEscape(k.QMgr) + "/" + url.PathEscape(k.Queue)
}

// QueuePath returns the address of a queue's page.
func QueuePath(queue string) string { return "queue/" + url.PathEscape(queue) }

// SituationPath returns the address of a situation's page.
func SituationPath(name string) string { return "situation/" + url.PathEscape(name) }

// ReleasePath returns the address of the console's form that ends the holds with a name and a reason.
func ReleasePath(pattern, reason string) string {
	path := "change/release?queue=" + url.QueryEscape(pattern)
	if reason != "" {
		path += "&reason=" + url.QueryEscape(reason)
	}
	return path
}

// ReleaseOnePath is like ReleasePath for the one hold that began at a time.
func ReleaseOnePath(pattern, reason string, since time.Time) string {
	if since.IsZero() {
		return ReleasePath(pattern, reason)
	}
	return ReleasePath(pattern, reason) + "&since=" + url.QueryEscape(since.UTC().Format(time.RFC3339Nano))
}

// pathOf returns the address to which a remark on an item links.
func pathOf(j *Judgement, item string, page incident.Page, r *remark) string {
	switch page {
	case incident.PageQueue:
		if queueOf(item) != "" {
			return QueuePath(item)
		}
	case incident.PageCluster:
		return "cluster"
	case incident.PageRelease:
		for i := range j.Holds { // the name and the reason may fit several holds
			h := &j.Holds[i]
			isMeant := h.Queue == r.Name && h.By == r.By && h.Reason == r.Reason && h.Until.Equal(r.Until)
			if r.Code == incident.HoldAmong && isMeant {
				return ReleaseOnePath(h.Queue, h.Reason, h.Since)
			}
		}
		return ReleasePath(r.Name, r.Reason)
	case incident.PageBreaker:
		return "change/release?situation=" + url.QueryEscape(r.Name)
	case incident.PageMove:
		return MovePath(new(j.MoveRequest(item)))
	case incident.PageItem, incident.PageNone:
	}
	return ItemPath(rule.Key{QMgr: j.QMgr, Queue: item})
}
