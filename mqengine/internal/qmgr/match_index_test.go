package qmgr

import (
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

func correlated(text string) func(*api.PutReq) {
	return func(req *api.PutReq) {
		copy(req.MD.CorrelId[:], text)
		req.Props = []mqi.Property{{Name: correlationProperty, Type: 's', Value: []byte(text)}}
	}
}

// A scan of this queue would park the get, so an answer at once shows that the index was used.
func TestSelection_FindsACorrelationIDWithoutAScan(t *testing.T) {
	t.Parallel()
	const jmsPrefix = "ID:0c4a9e52-6f1d-4b7a-9d55-3e2f8a61c7b0:1:1:1-"
	r := newScanRig(t)
	for i := range longScan {
		r.put(1, 1, "old", correlated(fmt.Sprint(jmsPrefix, i)))
	}
	plain := mqi.MsgId{'o', 'k'}
	inDescriptor := func(req *api.PutReq) { req.MD.CorrelId = plain }
	for _, tt := range []struct {
		selector string
		change   func(*api.PutReq)
	}{
		{"JMSCorrelationID = '" + jmsPrefix + "new'", correlated(jmsPrefix + "new")},
		{"JMSPriority >= 0 AND ('short' = JMSCorrelationID)", correlated("short")},
		{"JMSCorrelationID = 'ok'", inDescriptor},
		{fmt.Sprintf("JMSCorrelationID = 'ID:%x'", plain[:]), inDescriptor},
	} {
		c := r.reader(tt.selector)
		check(t, tt.selector+" before the reply", r.get(c, 1, 0), "2033")
		r.put(1, 1, "reply", tt.change)
		check(t, tt.selector, r.get(c, 1, 0), "reply")
	}
}

func TestSelection_ScansWhereTheIndexDoesNotHelp(t *testing.T) {
	t.Parallel()
	r := newScanRig(t)
	for range 2 * maxIndexSteps {
		r.put(1, 1, "a", correlated("a"))
	}
	r.put(1, 1, "urgent", correlated("a"), func(req *api.PutReq) { req.MD.MsgType = mqi.MQMT_REPLY })
	r.put(1, 1, "b", correlated("b"))
	browser, seen := r.reader("JMSCorrelationID = 'a'"), ""
	for range 2*maxIndexSteps + 2 {
		seen += r.get(browser, 1, mqi.MQGMO_BROWSE_NEXT)
	}
	check(t, "a browse", seen, strings.Repeat("a", 2*maxIndexSteps)+"urgent2033")
	check(t, "AND", r.get(r.reader("JMSCorrelationID = 'a' AND Root.MQMD.MsgType = 2"), 1, 0), "urgent")
	check(t, "OR", r.get(r.reader("JMSCorrelationID = 'c' OR JMSCorrelationID = 'b'"), 1, 0), "b")
	check(t, "NOT", r.get(r.reader("NOT JMSCorrelationID = 'b'"), 1, 0), "a")
}
