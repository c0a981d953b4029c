package amqp_test

import (
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
	"github.com/situationd/situationd/mqengine/mqi"
)

func TestPersistence_FollowsTheQueueUnlessTheMessageStatesIt(t *testing.T) {
	header := func(durable codec.Value) codec.Value {
		return codec.Composite(codec.TypeHeader, durable, codec.Ubyte(5))
	}
	ofJMS := codec.Describe(codec.TypeMessageAnnotations, codec.Map(codec.Symbol("x-opt-jms-msg-type"), codec.Ubyte(5)))
	for name, tt := range map[string]struct {
		sections    []byte
		onYes, onNo bool
	}{
		"no header":      {nil, true, false},
		"no field":       {header(nil), true, false},
		"false":          {header(no), false, false},
		"true":           {header(yes), true, true},
		"JMS":            {ofJMS, false, false},
		"JMS, with true": {slices.Concat(header(yes), ofJMS), true, true},
	} {
		onMember(t, func(t *testing.T, m *member) {
			m.mqsc("ALTER QLOCAL(IN) DEFPSIST(YES)")
			p := m.peer()
			for queue, want := range map[string]bool{"IN": tt.onYes, "OUT": tt.onNo} {
				p.transfer(p.sender(queue), nil, no, slices.Concat(tt.sections, codec.Describe(codec.TypeValue, codec.String("text"))))
				if got := m.browse(queue)[0].MD.Persistence == mqi.MQPER_PERSISTENT; got != want {
					t.Errorf("%s, on %s: persistent is %t", name, queue, got)
				}
			}
		})
	}
}

func TestPersistence_FollowsTheInstanceOnAnotherMember(t *testing.T) {
	onCluster(t, func(t *testing.T, qm1, qm2 *member) {
		qm2.mqsc("ALTER QLOCAL(IN) DEFPSIST(YES)")
		pass(5 * time.Second)
		p := qm1.peer()
		p.put(p.sender("IN"), nil, "text")
		pass(5 * time.Second)
		if got := qm2.browse("IN"); len(got) != 1 || got[0].MD.Persistence != mqi.MQPER_PERSISTENT {
			t.Errorf("the queue has %+v", got)
		}
	})
}
