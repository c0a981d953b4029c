package drain

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/rule"
)

// addInbound adds the channels that bring messages from outside the cluster, and the queues that those may reach.
func (lk *looker) addInbound(ctx context.Context, l *look) error {
	channels, refusal, err := lk.readInbound(ctx)
	l.InboundGap = refusal
	l.Inbound = slices.DeleteFunc(channels, func(in Inbound) bool { return !in.hasMessages })
	if err != nil || len(l.Inbound) == 0 {
		return err
	}
	lk.addQuietTimes(ctx, l.Inbound)
	known, err := lk.readInstances(ctx, []string{apitype.AllQueues})
	if err != nil {
		l.Gaps = append(l.Gaps, "the daemon cannot check where the messages of the channel "+l.Inbound[0].Channel+" go: "+err.Error())
	}
	l.Onward = onwardQueues(&l.Facts, known, lk.Peers.GuardedInstances(ctx))
	return nil
}

// readInbound returns the connected receiver and requester channels. refusal is the reason why some may be missing.
func (lk *looker) readInbound(ctx context.Context) (channels []Inbound, refusal string, err error) {
	kinds := []string{"RCVR"}
	if lk.Config.QueueManager.Connect.IBM() { // the embedded engine has no requesters, and rejects the word
		kinds = append(kinds, "RQSTR")
	}
	for _, kind := range kinds {
		rows, err := backend.Inquire(ctx, lk.Link, &mqsc.Command{
			Verb: "DISPLAY", Noun: "CHSTATUS", Name: "*", Show: []string{"RQMNAME", "MSGS"}, Where: &mqsc.Where{Keyword: "CHLTYPE", Op: "EQ", Value: kind},
		})
		switch refused, isRefused := errors.AsType[*ibmmq.Refusal](err); {
		case err == nil:
		case !isRefused:
			return nil, "", lk.unreadable(err)
		case kind == "RCVR", refused.Reason == mqi.MQRC_NOT_AUTHORIZED: // the engine may also be behind a way to IBM MQ
			refusal = err.Error()
		}
		for _, row := range rows {
			if state := strings.TrimSpace(row["STATUS"]); state == "RUNNING" || state == "PAUSED" {
				channels = append(channels, Inbound{
					Channel: row["CHANNEL"], From: strings.TrimSpace(row["RQMNAME"]), hasMessages: strings.TrimSpace(row["MSGS"]) != "0",
				})
			}
		}
	}
	return channels, refusal, nil
}

// addQuietTimes takes a sample, because only a sample allows for the queue manager's time zone. A channel whose last
// message has no known time counts as active.
func (lk *looker) addQuietTimes(ctx context.Context, channels []Inbound) {
	obs, _, err := lk.peek(ctx, rule.Needs{Channels: true, Times: true})
	if err != nil {
		return
	}
	quiet := map[string]time.Duration{}
	for i := range obs.Others {
		row := &obs.Others[i]
		if env, ok := row.ChannelAttrs(); ok && !slices.Contains(row.Missing, "LSTMSGAGE") {
			quiet[env.CHANNEL] = time.Duration(env.LSTMSGAGE) * time.Second
		}
	}
	for i := range channels {
		channels[i].QuietFor = quiet[channels[i].Channel]
	}
}

// onwardQueues returns Facts.Onward. known has the rows of DISPLAY QCLUSTER by queue, and guarded the answers of the
// peers by queue manager.
func onwardQueues(f *Facts, known map[string][]map[string]string, guarded map[string][]apitype.GuardedInstance) []string {
	var onward []string
	for i := range f.Queues {
		if q := &f.Queues[i]; q.IsProtected {
			onward = append(onward, q.Queue)
		}
	}
	knowsAlias := false // another member's alias or remote queue may lead to any queue
	for queue, records := range known {
		for _, record := range records {
			qmgr := record["CLUSQMGR"]
			if _, hasAnswered := guarded[qmgr]; !hasAnswered && f.peer(qmgr) != nil { // its daemon may protect the queue
				onward = append(onward, queue)
			}
			if qmgr != f.QMgr && record["CLUSQT"] != "QLOCAL" {
				knowsAlias = true
			}
		}
	}
	for _, instances := range guarded {
		for i := range instances {
			in := &instances[i]
			isReachable := knowsAlias || known[in.Queue] != nil
			isObserved := in.Gap != nil && in.Gap.Reason == rating.Observe
			if isReachable && !isObserved {
				onward = append(onward, in.Queue)
			}
		}
	}
	slices.Sort(onward)
	return slices.Compact(onward)
}
