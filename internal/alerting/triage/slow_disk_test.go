package triage

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

func TestSlowDisk_IsNamedWhereItExplainsTheFault(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		fault     func(*stage)
		isTheDisk bool
	}{
		"a slow reader":    {scenes["slow-reader"], true},
		"a stalled reader": {func(s *stage) { s.fail("QM2", 0, 1, 5) }, true},
		"a dead reader":    {scenes["reader-dead"], false},
		"samples time out": {func(s *stage) {
			s.facts["QM2"].Runner.SampleErr = "context deadline exceeded"
			s.facts["QM2"].Blind = []situations.BlindItem{{Key: rule.Key{QMgr: "QM2"}, Since: s.now}}
		}, true},
	} {
		for _, isSlow := range []bool{false, true} {
			s := newStage(t)
			test.fault(s)
			s.advance(70 * time.Second)
			if isSlow {
				s.facts["QM2"].Warnings = []apitype.Warning{{Code: catalog.DiskSlow, Text: "each sync takes long", Since: s.now}}
			}
			want := isSlow && test.isTheDisk
			for view, text := range map[string]string{"status": s.screen(), "alerts": fmt.Sprint(alertsOf(Judge(s.facts["QM2"], nil)))} {
				namesDisk, blamesApplication := strings.Contains(text, "Check the disk of QM2"), strings.Contains(text, "the application on")
				if namesDisk != want || (want && blamesApplication) {
					t.Errorf("%s, slow disk %v, %s:\n%s", name, isSlow, view, text)
				}
			}
		}
	}
}

func TestHungDiskOfAMember_IsNamedWithItsStep(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	s.facts["QM2"].Runner.SampleErr = "INSTANCES: MQRC_RESOURCE_PROBLEM (2102): QM2" + wording.DiskHangs
	s.facts["QM2"].Blind = []situations.BlindItem{{Key: rule.Key{QMgr: "QM2"}, Since: s.now}}
	s.advance(70 * time.Second)
	for view, text := range map[string]string{"status": s.screen(), "alerts": fmt.Sprint(alertsOf(Judge(s.facts["QM2"], nil)))} {
		if !strings.Contains(text, wording.DiskHangs) || !hasWords(text, adviceOnHungDisk("QM2")) {
			t.Errorf("%s:\n%s", view, text)
		}
	}
}
