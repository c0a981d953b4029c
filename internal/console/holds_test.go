package console

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
)

var holdEpoch = time.Date(2027, 1, 10, 12, 0, 0, 0, time.UTC)

// heldMember returns a member with equal holds that began at these milliseconds.
func heldMember(qmgr string, starts ...time.Duration) (m triage.SiteMember) {
	m.QMgr = qmgr
	for _, ms := range starts {
		m.Holds = append(m.Holds, apitype.Held{Queue: "PAY", By: "admin", Reason: "CHG1", Since: holdEpoch.Add(ms * time.Millisecond)})
	}
	return m
}

func TestHolds_AMissedRequestPairsWithNoOther(t *testing.T) {
	t.Parallel()
	qm1, qm2, qm3 := heldMember("QM1", 0, 20000), heldMember("QM2", 5, 20005), heldMember("QM3", 19990)
	for _, members := range [][]triage.SiteMember{{qm1, qm2, qm3}, {qm3, qm2, qm1}, {qm2, qm3, qm1}} {
		var got [][]string
		for _, h := range (&siteState{members: members}).holds(holdEpoch, func(*decide.PersonHold) bool { return true }) {
			got = append(got, slices.Sorted(slices.Values(h.On)))
		}
		if fmt.Sprint(got) != "[[QM1 QM2] [QM1 QM2 QM3]]" {
			t.Errorf("%s first: %v", members[0].QMgr, got)
		}
	}
}

func TestRelease_EndsOnlyTheListedCopies(t *testing.T) {
	t.Parallel()
	form := url.Values{"queue": {"PAY"}, "copy": {copyName("QM2", holdEpoch)}}
	both, second := heldMember("QM2", 0, 20000), heldMember("QM2", 20000)
	for _, c := range []struct {
		name           string
		shown, current triage.SiteMember
		want           time.Duration // the start of the hold that ends, in milliseconds; -1 for none
	}{
		{"the listed hold", both, both, 0},
		{"a member that the form does not list", heldMember("QM3", 0), heldMember("QM3", 0), -1},
		{"it has ended", second, second, -1},
		{"a standby's own copy", both, heldMember("QM2", 7, 20007), 7},
		{"a standby that has missed it", both, heldMember("QM2", 20007), -1},
	} {
		request, ok := releaseOfCopy(form, &siteState{members: []triage.SiteMember{c.shown}}, c.shown.QMgr, c.current.Holds)
		if ok != (c.want >= 0) || (ok && request.Since.Sub(holdEpoch) != c.want*time.Millisecond) {
			t.Errorf("%s: %v, %+v", c.name, ok, request)
		}
	}
}

func TestRelease_WithoutAPassword_OtherCopiesStay(t *testing.T) {
	t.Parallel()
	w, other := shop(t, "QM2", "", "QM3"), memberOf(shop(t, "QM3", "", "QM2"))
	w.facts.Holds = []decide.PersonHold{{Queue: "PAY", By: "bob", Since: w.facts.At}}
	other.status.Holds = []apitype.Held{apitype.HeldOf(&w.facts.Holds[0])}
	w.join(other)
	_, page := w.browse(t, "alice", http.MethodGet, "/change/release?queue=PAY", nil)
	if text := visibleText(page); !strings.Contains(text, "Ends the hold of PAY by bob on QM2 since") || !strings.Contains(text, "Stays the hold of PAY by bob on QM3 since") {
		t.Error(text)
	}
}

func TestHolds_NoPagePromisesARestore(t *testing.T) {
	t.Parallel()
	allowing, strict := decide.PersonHold{Queue: "*", By: "ops", AllowRestore: true}, decide.PersonHold{Queue: "PAY", By: "bob"}
	for _, holds := range [][]decide.PersonHold{nil, {allowing}, {strict}, {allowing, strict}} {
		w := shop(t, "QM2", "", "QM3").loseReader(0, 0)
		w.facts.Holds = holds
		for _, path := range []string{"/queue/PAY", "/item/QM2/PAY"} {
			_, page := w.get(t, path)
			text, isBlocked := visibleText(page), slices.Contains(holds, strict)
			promises := strings.Contains(text, "then restores") || strings.Contains(text, "are restored")
			if promises == isBlocked || strings.Contains(text, "stays lowered") != isBlocked {
				t.Errorf("%s with %v: %s", path, holds, text)
			}
		}
	}
}
