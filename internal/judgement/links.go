package judgement

import (
	"net/url"

	"github.com/situationd/situationd/situations"
)

// ItemPath returns the address of an item's page, relative to the console's root.
func ItemPath(k situations.Key) string {
	return "item/" + url.PathEscape(k.QMgr) + "/" + url.PathEscape(k.Queue)
}

// QueuePath returns the address of a queue's page.
func QueuePath(queue string) string { return "queue/" + url.PathEscape(queue) }

// SituationPath returns the address of a situation's page.
func SituationPath(name string) string { return "situation/" + url.PathEscape(name) }

func releaseLink(text, pattern string) Span {
	return Link(text, "change/release?queue="+url.QueryEscape(pattern))
}
