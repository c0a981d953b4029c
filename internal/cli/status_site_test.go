package cli

import (
	"bytes"
	"strings"
	"testing"
	"unicode"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
)

// siteWith returns a site in which a peer sends the given text wherever it can.
func siteWith(text string) *triage.Site {
	return triage.JudgeSite([]triage.SiteMember{{
		QMgr:      "QM2",
		Attention: &apitype.Attention{NeedYou: 1, Problems: []apitype.Concern{{QMgr: "QM2", Item: text, Problem: text, Helps: text}}},
		Instances: []apitype.GuardedInstance{{
			Queue: text, Condition: "late", Service: "unserved", Depth: new(337), WaitS: new(170.0), MaxWaitS: new(60.0),
			Protection: "unprotected", Gap: &apitype.Gap{Text: text, Fix: text}, Others: []string{text},
		}},
		Stalled: []apitype.StalledChannel{{Channel: text, State: text, Problem: text, Helps: text}},
	}})
}

func TestWriteSite(t *testing.T) {
	t.Parallel()
	var b bytes.Buffer
	writeSite(&b, siteWith("X"), 0)
	const want = `1 problem needs you. Messages are late for X. No working reader for X on QM2. Messages wait on transmission queues of QM2. X is unprotected.

QUEUE  STATUS    PROTECTION   MAX_WAIT  WAIT    INSTANCES (DEPTH)
X      critical  unprotected  1m        2m50s?  QM2 late, stalled (337); X not asked (-)

PROTECTION   QUEUE  WHY, AND WHAT HELPS
unprotected  X      on QM2: X: X

STALLED CHANNEL  ON   STATE  PROBLEM, AND WHAT HELPS
X                QM2  X      X X

NEEDS YOU  No working reader for X on QM2
  337 messages wait. Messages are late (oldest 2m50s).
  X
  Next: X
WARNING  Messages wait on transmission queues of QM2
  X
  Next: X
QM2: Unprotected: X. Fix: X
X: The instances are unknown here: no daemon was asked.

`
	if diff := cmp.Diff(want, b.String()); diff != "" {
		t.Error(diff)
	}
}

func TestWriteSite_PrintsNoControlCharacterOfAPeer(t *testing.T) {
	t.Parallel()
	for _, width := range []int{0, 60} {
		var b bytes.Buffer
		writeSite(&b, siteWith("\x1b[2J\a\r\nforged\u009b\u202e"), width)
		isControl := func(r rune) bool { return r != '\n' && unicode.In(r, unicode.Cc, unicode.Bidi_Control) }
		if strings.ContainsFunc(b.String(), isControl) || width == 0 && strings.Contains(b.String(), "\nforged") {
			t.Errorf("%q", b.String())
		}
	}
}
