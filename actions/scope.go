package actions

import "github.com/situationd/situationd/situations"

// itemKind returns the kind of an item in words, such as "queue" or "channel".
func itemKind(item string) string {
	switch situations.ParseItem(item).Group {
	case situations.GroupChannel:
		return "channel"
	case situations.GroupQMgr:
		return "queue manager"
	case situations.GroupQueue:
		return "queue"
	default:
		return string(situations.ParseItem(item).Group)
	}
}
