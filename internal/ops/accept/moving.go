package accept

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// kind is a kind of test message, with the conditions under which it must not move.
type kind struct {
	name   string
	stays  bool // stays on every kind of queue manager
	strict bool // stays if Options.Strict is set
	set    func(*local.Message)
}

var kinds = []kind{
	{name: "plain", set: func(m *local.Message) { m.MD.Priority = 7 }},
	{name: "with properties", set: func(m *local.Message) {
		m.Props = []mqi.Property{{Name: "shop", Type: 's', Value: []byte("Berlin")}}
	}},
	{name: "with an expiry", set: func(m *local.Message) { m.MD.Expiry = 36000 }},
	{name: "empty", set: func(m *local.Message) { m.Body = nil }},
	{name: "not persistent", set: func(m *local.Message) { m.MD.Persistence = mqi.MQPER_NOT_PERSISTENT }},
	{name: "a reply", strict: true, set: func(m *local.Message) { m.MD.MsgType = mqi.MQMT_REPLY }},
}

// canMove returns the reason for skipping the steps that send messages through the cluster, or nil.
func (r *run) canMove() error {
	switch {
	case !r.Moves:
		return skip("this kind of connection moves no messages")
	case r.Other == nil:
		return skip("to run this step, name the configuration file of another queue manager in the cluster with --other FILE")
	case r.Site.Connect == nil || r.Other.Connect == nil:
		return skip("this step puts and gets messages on both queue managers, so both need connect: mqi")
	}
	return nil
}

// pair holds a connection to each of the two queue managers.
type pair struct{ here, there local.Conn }

func (r *run) connect(ctx context.Context) (p pair, end func(), err error) {
	if err := r.canMove(); err != nil {
		return p, nil, err
	}
	if p.here, err = r.Site.Connect(ctx); err != nil {
		return p, nil, err
	}
	if p.there, err = r.Other.Connect(ctx); err != nil {
		return p, nil, errors.Join(err, p.here.Disconnect(ctx))
	}
	return p, func() {
		ending := context.WithoutCancel(ctx)
		_, _ = p.here.Disconnect(ending), p.there.Disconnect(ending) // their gets are committed already
	}, nil
}

// awaitInstance waits until the daemon knows the other instance of a queue.
func (r *run) awaitInstance(ctx context.Context, queue string) error {
	return r.until(ctx, "the instance on "+r.Other.Name, func() (bool, string) {
		q, _ := r.Daemon.Queue(queue)
		return q.Instances > 0, "the daemon knows no other instance " + r.Daemon.Trouble(queue)
	})
}

// moving moves messages of every kind, and checks each of them afterwards.
func (r *run) moving(ctx context.Context) (string, error) {
	p, end, err := r.connect(ctx)
	if err != nil {
		return "", err
	}
	defer end()
	sent, messages := map[mqi.MsgId]*local.Message{}, make([]*local.Message, len(kinds))
	for i := range kinds {
		messages[i] = persistent(kinds[i].name)
		copy(messages[i].MD.CorrelId[:], kinds[i].name)
		kinds[i].set(messages[i])
	}
	if err := r.fill(ctx, p, messages); err != nil {
		return "", err
	}
	list, err := browse(ctx, p.here, moveQueue)
	if err != nil {
		return "", err
	}
	for _, msg := range list {
		sent[msg.MD.MsgId] = msg
	}
	if len(sent) != len(kinds) {
		return "", fmt.Errorf("%d of %d messages are on the local instance", len(sent), len(kinds))
	}
	if err := r.empty(ctx, len(r.staying())); err != nil {
		return "", err
	}
	here, there, err := r.drain(ctx, p, moveQueue, len(kinds))
	if err != nil {
		return "", err
	}
	wrong := r.compare(sent, here, there)
	if len(wrong) > 0 {
		return "", errors.New(strings.Join(wrong, "; "))
	}
	text := fmt.Sprintf("%d messages moved with their context and properties", len(there))
	if len(here) > 0 {
		text += "; these stayed, as intended: " + strings.Join(r.staying(), ", ")
	}
	return text, nil
}

// compare lists the kinds of messages that were lost, duplicated, changed or wrongly moved.
func (r *run) compare(sent map[mqi.MsgId]*local.Message, here, there []*local.Message) []string {
	var wrong []string
	for i := range kinds {
		k := &kinds[i]
		which := func(list []*local.Message) *local.Message {
			at := slices.IndexFunc(list, func(m *local.Message) bool {
				was := sent[m.MD.MsgId]
				return was != nil && bytes.HasPrefix(was.MD.CorrelId[:], []byte(k.name+"\x00"))
			})
			if at < 0 {
				return nil
			}
			return list[at]
		}
		stayed, moved := which(here), which(there)
		switch stays := k.stays || (k.strict && r.Strict); {
		case stayed == nil && moved == nil:
			wrong = append(wrong, "the test message '"+k.name+"' is lost")
		case stayed != nil && moved != nil:
			wrong = append(wrong, "the test message '"+k.name+"' is duplicated")
		case stays && moved != nil:
			wrong = append(wrong, "the test message '"+k.name+"' moved, but should have stayed")
		case !stays && moved == nil:
			wrong = append(wrong, "the test message '"+k.name+"' did not move")
		case moved != nil:
			if d := changed(sent[moved.MD.MsgId], moved); d != "" {
				wrong = append(wrong, "the test message '"+k.name+"' arrived with a different "+d)
			}
		}
	}
	return wrong
}

// staying returns the names of the kinds that must not move on this queue manager.
func (r *run) staying() []string {
	var names []string
	for i := range kinds {
		if kinds[i].stays || (kinds[i].strict && r.Strict) {
			names = append(names, kinds[i].name)
		}
	}
	return names
}

// changed returns the name of the first field that the move should have preserved but changed, or "".
func changed(was, is *local.Message) string {
	switch {
	case !bytes.Equal(was.Body, is.Body):
		return "body"
	case was.MD.CorrelId != is.MD.CorrelId:
		return "correlation id"
	case was.MD.Priority != is.MD.Priority && was.MD.Priority >= 0:
		return "priority"
	case was.MD.Persistence != is.MD.Persistence:
		return "persistence"
	case was.MD.UserIdentifier != is.MD.UserIdentifier || was.MD.PutApplName != is.MD.PutApplName:
		return "context"
	case was.MD.Expiry > 0 && (is.MD.Expiry <= 0 || is.MD.Expiry > was.MD.Expiry):
		return "expiry"
	case was.MD.Expiry <= 0 && is.MD.Expiry > 0:
		return "expiry"
	case len(was.Props) != len(is.Props):
		return "number of properties"
	}
	for i := range was.Props {
		if was.Props[i].Name != is.Props[i].Name || !bytes.Equal(was.Props[i].Value, is.Props[i].Value) {
			return "property " + was.Props[i].Name
		}
	}
	return ""
}

// persistent returns a persistent message that never becomes a dead letter, even if an interrupted test
// deletes its queue while the message is in transit.
func persistent(body string) *local.Message {
	msg := &local.Message{MD: mqi.NewMD(), Body: []byte(body)}
	msg.MD.Persistence, msg.MD.Report = mqi.MQPER_PERSISTENT, mqi.MQRO_DISCARD_MSG
	return msg
}

// fill puts messages to the local instance of the move queue, and then takes it out of the balancing.
func (r *run) fill(ctx context.Context, p pair, messages []*local.Message) error {
	if err := errors.Join(r.awaitInstance(ctx, moveQueue), r.setPut(ctx, "ENABLED")); err != nil {
		return err
	}
	for _, msg := range messages {
		if err := put(ctx, p.here, moveQueue, msg); err != nil {
			return err
		}
	}
	return r.setPut(ctx, "DISABLED")
}

// put puts a message, and stores its new id in it.
func put(ctx context.Context, conn local.Conn, queue string, msg *local.Message) error {
	res, err := conn.Put1(ctx, mqi.OD{ObjectName: queue}, msg, mqi.PMO{Options: mqi.MQPMO_NEW_MSG_ID | mqi.MQPMO_NO_SYNCPOINT})
	msg.MD.MsgId = res.MsgId
	return err
}

// setPut sets PUT of the local instance, and waits until the cluster's record has it. While it is enabled, moved
// messages would come back; while the record shows it disabled, local puts go to the other instance.
func (r *run) setPut(ctx context.Context, value string) error {
	if _, err := r.Site.Command(ctx, "ALTER QLOCAL('"+moveQueue+"') PUT("+value+")"); err != nil {
		return err
	}
	return r.until(ctx, "the cluster to show the new PUT value", queueRecord(r.Site, moveQueue, "PUT").shows(ctx, r.Site, value))
}

// empty repeats the move until at most stay messages are left. The first attempts may not know the other
// instance yet.
func (r *run) empty(ctx context.Context, stay int) error {
	return r.until(ctx, "the messages to move", func() (bool, string) {
		moved, err := r.Daemon.Move(ctx, moveQueue)
		if err != nil {
			return false, err.Error()
		}
		return moved.Remaining <= stay, wording.CountAs(moved.Remaining, "message is", "messages are") + " left, " + moved.Reason
	})
}

// drain gets all messages from both instances. It returns fewer than total if some do not arrive in
// time.
func (r *run) drain(ctx context.Context, p pair, queue string, total int) (here, there []*local.Message, err error) {
	late := r.until(ctx, "the messages to arrive", func() (bool, string) {
		a, errHere := takeAll(ctx, p.here, queue)
		b, errThere := takeAll(ctx, p.there, queue)
		here, there = append(here, a...), append(there, b...)
		err = errors.Join(errHere, errThere)
		return len(here)+len(there) >= total, ""
	})
	if ctx.Err() != nil {
		return here, there, late
	}
	return here, there, err
}

func takeAll(ctx context.Context, conn local.Conn, queue string) ([]*local.Message, error) {
	return read(ctx, conn, queue, mqi.MQOO_INPUT_SHARED, mqi.MQGMO_NO_SYNCPOINT)
}

func browse(ctx context.Context, conn local.Conn, queue string) ([]*local.Message, error) {
	return read(ctx, conn, queue, mqi.MQOO_BROWSE, mqi.MQGMO_BROWSE_NEXT)
}

func read(ctx context.Context, conn local.Conn, queue string, open, get int32) (list []*local.Message, err error) {
	h, _, err := conn.Open(ctx, mqi.OD{ObjectName: queue}, open)
	if err != nil {
		return nil, err
	}
	for {
		msg, err := conn.Get(ctx, h, mqi.MD{}, mqi.GMO{Options: get, MaxLength: -1})
		if mqi.ReasonOf(err) == mqi.MQRC_NO_MSG_AVAILABLE {
			return list, conn.Close(ctx, h, 0)
		}
		if err != nil {
			return list, errors.Join(err, conn.Close(ctx, h, 0))
		}
		list = append(list, msg)
	}
}

// movingAlias moves the messages behind a clustered alias. The mover has to name the other queue
// manager, since a put to the alias would resolve to the local queue.
func (r *run) movingAlias(ctx context.Context) (string, error) {
	const count = 3
	if !r.Strict {
		return "", skip("this step applies only to IBM MQ, where such a move must name the other queue manager")
	}
	p, end, err := r.connect(ctx)
	if err != nil {
		return "", err
	}
	defer end()
	if err := r.awaitInstance(ctx, aliasQueue); err != nil {
		return "", err
	}
	for i := range count {
		if err := put(ctx, p.here, baseQueue, persistent(strconv.Itoa(i))); err != nil {
			return "", err
		}
	}
	refused := false
	err = r.until(ctx, "the messages to move", func() (bool, string) {
		moved, err := r.Daemon.MoveAlias(ctx, aliasQueue)
		if err != nil {
			return false, err.Error()
		}
		refused = strings.Contains(moved.Reason, "MQRC_NOT_AUTHORIZED")
		return moved.Remaining == 0 || refused, wording.CountAs(moved.Remaining, "message is", "messages are") + " left, " + moved.Reason
	})
	switch {
	case err != nil:
		return "", err
	case refused:
		return "", skip("the user may not put to " + r.Other.Name + " by name; only redistribute: {address: true} needs that")
	}
	here, there, err := r.drain(ctx, p, baseQueue, count)
	if err == nil && (len(here) > 0 || len(there) != count) {
		err = fmt.Errorf("of %d messages %d arrived, and %d are still on the local queue", count, len(there), len(here))
	}
	return fmt.Sprintf("%d messages arrived on the alias's target queue on %s", count, r.Other.Name), err
}

const many = 500

// killed kills the daemon's helper during a move, and checks that no message is lost or duplicated.
func (r *run) killed(ctx context.Context) (string, error) {
	if !r.Helper {
		return "", skip("this kind of connection has no helper process")
	}
	p, end, err := r.connect(ctx)
	if err != nil {
		return "", err
	}
	defer end()
	sent, messages := map[mqi.MsgId]int{}, make([]*local.Message, many)
	for i := range messages {
		messages[i] = persistent(strconv.Itoa(i))
	}
	if err := r.fill(ctx, p, messages); err != nil {
		return "", err
	}
	for _, msg := range messages {
		sent[msg.MD.MsgId] = 0
	}
	moved := make(chan struct{})
	go func() {
		defer close(moved)
		_, _ = r.Daemon.Move(ctx, moveQueue) // the run may fail; only the messages count
	}()
	err = r.until(ctx, "the move to begin", func() (bool, string) {
		row, err := attributes(ctx, r.Site, moveQueue, "CURDEPTH")
		if err != nil {
			return false, err.Error()
		}
		depth, _ := strconv.Atoi(row["CURDEPTH"]) // a local queue always has a CURDEPTH
		return depth < many, "nothing has moved"
	})
	helpers := 0
	if err == nil {
		helpers = r.Daemon.KillHelpers()
	}
	<-moved
	switch {
	case err != nil:
		return "", err
	case helpers == 0:
		return "", errors.New("no helper process is running")
	}
	if err := r.empty(ctx, 0); err != nil {
		return "", err
	}
	here, there, err := r.drain(ctx, p, moveQueue, many)
	if err != nil {
		return "", err
	}
	lost, doubled := 0, 0
	for _, msg := range slices.Concat(here, there) {
		sent[msg.MD.MsgId]++
	}
	for _, n := range sent {
		if n == 0 {
			lost++
		} else {
			doubled += n - 1
		}
	}
	if lost+doubled > 0 {
		return "", fmt.Errorf("of %d messages %d are lost and %d are duplicated", many, lost, doubled)
	}
	return fmt.Sprintf("%d messages, none lost, none duplicated", many), nil
}
