package ibmmq

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

var someQueues = &catalog{
	requested: []string{"A.*", "B.*"},
	queues:    strings.Fields("A.1 A.2 A.3 A.X1 A.X2 A.X3 B.1 B.2 B.3 C.1 C.2 C.3"),
	aliases:   strings.Fields("B.1 B.2 B.3"),

	repliesPerCommand: 4,
}

func TestPlanInquiry(t *testing.T) {
	for name, tt := range map[string]struct{ callers, want string }{
		"alone":                       {"A.1", "[A.1] for 1"},
		"the same queue":              {"A.1 A.1", "[A.1] for 1"},
		"too few":                     {"A.1 A.2", "[A.1] for 1"},
		"enough":                      {"A.1 A.2 A.3 C.1", "[A.*] for 3"},
		"a narrow name":               {"A.X1 A.X2 A.X3", "[A.X*] for 3"},
		"one caller with many":        {"A.1,A.2,A.3", "[A.*] for 1"},
		"wider than the sample":       {"C.1 C.2 C.3", "[C.1] for 1"},
		"aliases":                     {"B.1 B.2 B.3", "[B.1] for 1"},
		"callers are covered in part": {"A.1,C.1 A.2,C.2 A.3,C.3", "[A.1 C.1] for 1"},
	} {
		var waiting []*caller[int]
		for queues := range strings.FieldsSeq(tt.callers) {
			waiting = append(waiting, &caller[int]{queues: strings.Split(queues, ",")})
		}
		names, served := planInquiry(someQueues, waiting[0], waiting)
		if got := fmt.Sprint(names, " for ", len(served)); got != tt.want {
			t.Errorf("%s: %s, want %s", name, got, tt.want)
		}
	}
}

func TestSharer_OneCallersError_IsNotShared(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s sharer[string]
		var callers sync.WaitGroup
		for i, queue := range someQueues.queues[:6] {
			isCancelled := i == 1 // during the inquiry that would serve all later callers
			callers.Go(func() {
				name, err := s.ask(t.Context(), someQueues, "depth", []string{queue}, func(names []string) (string, error) {
					time.Sleep(time.Second)
					if isCancelled {
						return "", context.Canceled
					}
					return names[0], nil
				})
				if !isCancelled && (err != nil || !Covers(name, queue)) {
					t.Errorf("%s got the answer %q, %v", queue, name, err)
				}
			})
			synctest.Wait()
		}
		callers.Wait()
		if len(s.lines) > 0 {
			t.Errorf("lines without a caller: %v", s.lines)
		}
	})
}
