package amqp_test

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// slowSelector selects urgent messages. It is so long that a scan of 50 messages needs several turns.
var slowSelector = "urgent" + strings.Repeat(" ", 10_000) + "IS NOT NULL"

func (m *member) putUrgent(text string) {
	msg := &local.Message{MD: mqi.NewMD(), Props: []mqi.Property{{Name: "urgent", Type: 's'}}, Body: []byte(text)}
	must(m.local().Put1(m.t.Context(), mqi.OD{ObjectName: "IN"}, msg, mqi.PMO{}))
}

func (p *peer) slowReader() uint32 {
	filter := codec.Map(codec.Symbol("f"), codec.Describe(codec.TypeSelector, codec.String(slowSelector)))
	return p.attach(codec.Composite(codec.TypeSource, codec.String("IN"), nil, nil, nil, nil, nil, nil, filter), nil)
}

func TestSelector_DrainOutlastsALongScan(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.mqsc("ALTER QLOCAL(IN) DEFREADA(YES)")
		for _, text := range []string{"a", "b", "c"} {
			m.fill("IN", 50)
			m.putUrgent(text)
		}
		p := m.peer()
		p.grant(p.slowReader(), 0, 10, yes)
		pass(time.Second)
		p.gets("a b c")
		p.answer(1, accepted)
		m.shows("QSTATUS(IN)", "CURDEPTH(150) UNCOM(2)")
	})
}

func TestSelector_LongScanAtTheEndOfAPause(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		p := m.peer()
		p.grant(p.slowReader(), 0, 10, no)
		m.putUrgent("a")
		for id := range uint32(2) {
			p.gets("a")
			p.answer(id, codec.Composite(codec.TypeModified, yes))
		}
		p.gets("")
		m.mqsc("ALTER QLOCAL(IN) DEFPRTY(9)")
		m.fill("IN", 50) // ahead of the paused message
		pass(time.Second)
		p.gets("a")
	})
}
