package channelcheck

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/sampler"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

const (
	maxPings    = 16
	pingTimeout = 4 * time.Second
	// startWithin is shorter than pingTimeout, so no ping queues behind one that hangs.
	startWithin       = 3 * time.Second
	disconnectTimeout = time.Second
)

// outcome is the result of one way, as in apitype.WayTest.
type outcome struct {
	result apitype.WayResult
	reason string
}

var (
	open          = outcome{result: apitype.WayOpen}
	notAuthorized = notTested("PING CHANNEL needs the authority CTRL, so ask an administrator to run it")
	unanswered    = closed("no answer within " + pingTimeout.String())
)

func closed(fault string) outcome     { return outcome{apitype.WayClosed, fault} }
func notTested(reason string) outcome { return outcome{apitype.WayNotTested, reason} }

// round is one test of several ways. It connects only if a way needs a ping.
type round struct {
	dialer  Dialer
	began   time.Time
	conn    backend.Conn
	senders []xmitq.Sender
	failure error // why no ping is possible
	pings   int
}

// test tries the channels to a member until one works. A member may have several in one cluster.
func (r *round) test(ctx context.Context, w protection.Way) outcome {
	switch {
	case w.Running:
		return open
	case w.MayBeDown:
		return notTested(w.QMgr + " or the channel may be down")
	}
	if r.conn == nil && r.failure == nil {
		r.failure = r.connect(ctx)
		r.began = time.Now()
	}
	if r.failure != nil {
		return notTested(r.failure.Error())
	}
	found := notTested("the queue manager does not know the channel yet")
	for i := range r.senders {
		s := &r.senders[i]
		if s.Member != w.QMgr || !slices.Contains(s.Clusters, w.Cluster) {
			continue
		}
		o := r.testChannel(ctx, s)
		if o == open {
			return open
		}
		if s.Channel == w.Channel {
			found = o
		}
	}
	return found
}

func (r *round) connect(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startWithin)
	defer cancel()
	conn, err := r.dialer.Dial(ctx)
	if err == nil {
		r.conn = conn
		r.senders, err = sampler.ClusterSenders(ctx, conn)
	}
	if err != nil && ctx.Err() != nil {
		return errors.New("this queue manager did not answer within " + startWithin.String())
	}
	return err
}

func (r *round) close(ctx context.Context) {
	if r.conn == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), disconnectTimeout)
	defer cancel()
	_ = r.conn.Disconnect(ctx) // the connection has nothing to commit
}

func (r *round) hasLeftCluster(channel string) bool {
	knowsAll := r.conn != nil && r.failure == nil
	return knowsAll && !slices.ContainsFunc(r.senders, func(s xmitq.Sender) bool { return s.Channel == channel })
}

func (r *round) testChannel(ctx context.Context, s *xmitq.Sender) outcome {
	switch {
	case s.State == "RUNNING":
		return open
	case s.State != "INACTIVE":
		return notTested("the channel is " + s.State)
	case r.pings == maxPings, time.Since(r.began) >= startWithin:
		return notTested("this run reached its limit of pings or time; the next run tests the remaining channels")
	}
	r.pings++
	o := r.ping(ctx, s.Channel)
	if ctx.Err() != nil {
		return notTested("the test was interrupted")
	}
	return o
}

// ping spares the command server a ping that would hang, if the Dialer can find that out.
func (r *round) ping(ctx context.Context, channel string) outcome {
	outside, cancelOutside := context.WithTimeout(ctx, pingTimeout)
	defer cancelOutside()
	if r.dialer.PingHangs(outside, channel) {
		return unanswered
	}
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	cmd := &mqsc.Command{Verb: "PING", Noun: "CHANNEL", Name: channel}
	result, err := r.conn.Command(ctx, cmd)
	switch {
	case err == nil:
		return interpret(cmd, result)
	case ctx.Err() != nil:
		return unanswered
	}
	return notTested(err.Error())
}

// localFaults are the messages of a ping that has not left the queue manager: no connection to it, a wrong type of
// channel, a channel in use, an unknown one, and a transmission queue in use.
var localFaults = []string{"AMQ9508", "AMQ9512", "AMQ9514", "AMQ9519", "AMQ9531"}

// interpret counts a way as closed only if a channel program has reported the fault. Their messages begin with AMQ9.
func interpret(cmd *mqsc.Command, result mqsc.Result) outcome {
	if !result.Failed {
		return open
	}
	refusal := ibmmq.RefusalOf("", cmd, result)
	switch {
	case refusal == nil:
		return notTested(ibmmq.Text(result))
	case refusal.Reason == mqi.MQRC_NOT_AUTHORIZED:
		return notAuthorized
	}
	answer := strings.TrimSuffix(refusal.Answer, ".")
	has := func(id string) bool { return strings.Contains(answer, id) }
	if has("AMQ9") && !slices.ContainsFunc(localFaults, has) {
		return closed(answer)
	}
	return notTested(answer)
}
