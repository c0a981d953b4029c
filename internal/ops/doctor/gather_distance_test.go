package doctor

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestDistance_GoesByTheQuickestCall(t *testing.T) {
	t.Parallel()
	for quickest, want := range map[time.Duration]string{
		time.Millisecond:      "[]",
		40 * time.Millisecond: "not measured",
		5 * time.Millisecond:  "5.0 ms, so a queue's messages move at no more than 4,000 a minute",
	} {
		synctest.Test(t, func(t *testing.T) {
			x, calls := &examination{report: &Report{QMgr: "QM1"}, moves: true}, 0
			x.measureDistance(func() error {
				calls++
				if calls%20 != 0 {
					time.Sleep(4 * quickest) // a busy host
				}
				time.Sleep(quickest)
				return nil
			})
			if got := fmt.Sprint(x.report.Findings); !strings.Contains(got, want) {
				t.Errorf("at %v: %s, want %s", quickest, got, want)
			}
		})
	}
}
