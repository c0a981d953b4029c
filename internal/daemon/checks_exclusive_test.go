package daemon

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

func TestInputModes_AskOnceForEachReader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var m inputModes
		m.reset([]*sample.Row{{Queue: "Q"}})
		for i, step := range []struct {
			readers         int
			exclusive, asks bool
		}{{0, false, false}, {1, true, true}, {1, true, false}, {0, true, false}, {1, false, true}, {2, false, false}} {
			asked := false
			rows := []sample.Row{{Queue: "Q", Readers: make([]sample.Reader, step.readers)}}
			err := m.update(rows, func([]*sample.Row) (map[string]bool, error) {
				asked = true
				return map[string]bool{"Q": step.exclusive}, nil
			})
			if err != nil || asked != step.asks || m.current()["Q"] != step.exclusive {
				t.Errorf("sample %d: asked %t, modes %v, error %v", i, asked, m.current(), err)
			}
			time.Sleep(inputModesPause)
		}
	})
}
