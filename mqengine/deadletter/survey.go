package deadletter

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// Group counts the dead letters that have the same reason, destination and origin.
type Group struct {
	Reason          mqi.Reason
	DestQ, DestQMgr string // the intended destination
	From            string // the originating queue manager, if the message id shows it
	Program         string // the application that put the messages
	Count           int
}

// Browser is the part of a connection that Survey uses.
type Browser interface {
	Open(ctx context.Context, od mqi.OD, options int32) (local.Handle, api.OpenResult, error)
	Get(ctx context.Context, h local.Handle, md mqi.MD, gmo mqi.GMO) (*local.Message, error)
	Close(ctx context.Context, h local.Handle, options int32) error
}

// Survey browses up to most messages of a dead-letter queue and groups them by cause, largest group first.
// It removes no messages.
func Survey(ctx context.Context, conn Browser, queue string, most int) ([]Group, error) {
	h, _, err := conn.Open(ctx, mqi.OD{ObjectName: queue}, mqi.MQOO_BROWSE|mqi.MQOO_FAIL_IF_QUIESCING)
	if err != nil {
		return nil, err
	}
	counts := map[Group]int{}
	options := mqi.MQGMO_BROWSE_FIRST
	for range most {
		var msg *local.Message
		msg, err = conn.Get(ctx, h, mqi.MD{}, mqi.GMO{Options: options | mqi.MQGMO_NO_SYNCPOINT | mqi.MQGMO_ACCEPT_TRUNCATED_MSG, MaxLength: HeaderLen})
		if mqi.ReasonOf(err) == mqi.MQRC_TRUNCATED_MSG_ACCEPTED {
			err = nil
		}
		if err != nil {
			break
		}
		options = mqi.MQGMO_BROWSE_NEXT
		if header, ok := Parse(&msg.MD, msg.Body); ok {
			counts[Group{Reason: header.Reason, DestQ: header.DestQ, DestQMgr: header.DestQMgr, From: originQMgr(msg.MD.MsgId), Program: strings.TrimSpace(msg.MD.PutApplName)}]++
		}
	}
	if mqi.ReasonOf(err) == mqi.MQRC_NO_MSG_AVAILABLE {
		err = nil
	}
	out := make([]Group, 0, len(counts))
	for g, n := range counts {
		g.Count = n
		out = append(out, g)
	}
	slices.SortFunc(out, func(a, b Group) int {
		return cmp.Or(b.Count-a.Count, cmp.Compare(a.DestQ, b.DestQ), cmp.Compare(a.DestQMgr, b.DestQMgr), cmp.Compare(a.Reason, b.Reason),
			cmp.Compare(a.From, b.From), cmp.Compare(a.Program, b.Program))
	})
	return out, errors.Join(err, conn.Close(context.WithoutCancel(ctx), h, 0))
}

// originQMgr returns the queue manager that generated a message id, or "" if an application did. The id
// contains the first twelve characters of the name in IBM MQ, and the first eight in this engine. An asterisk
// is appended if the name may be truncated.
func originQMgr(id mqi.MsgId) string {
	if string(id[:4]) != "AMQ " {
		return ""
	}
	invalid := func(r rune) bool {
		return !strings.ContainsRune("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._/%", r)
	}
	name := string(id[4:16])
	trimmed := strings.TrimRight(name, " ")
	if strings.ContainsFunc(trimmed, invalid) { // assume eight characters; the bytes after them may be letters by chance
		name = name[:8]
		trimmed = strings.TrimRight(name, " ")
	}
	switch {
	case strings.ContainsFunc(trimmed, invalid):
		return ""
	case trimmed == name:
		return name + "*"
	}
	return trimmed
}
