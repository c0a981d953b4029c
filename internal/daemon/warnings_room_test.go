package daemon

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/mqengine"
)

func TestEngineRoom(t *testing.T) {
	t.Parallel()
	for want, reserve := range map[string]int64{"disk-full": 1 << 60, "memory-full": -1} {
		data := t.TempDir()
		commands := []string{"DEFINE QLOCAL(Q)", "ALTER QMGR CUSTOM('NPMEMORY(1)')"}
		if err := mqengine.Create(t.Context(), mqengine.CreateOptions{Data: data, Name: "QM1", Commands: commands}); err != nil {
			t.Fatal(err)
		}
		folder, _ := mqengine.Folder(data, "QM1") // Create has checked the name
		qm, err := mqengine.Start(t.Context(), mqengine.Options{Name: "QM1", Folder: folder, Reserve: reserve})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = qm.Close() })
		conn := backendtest.ConnectApp(t, qm, "")
		link := backendtest.ConnectOnce(t, func(context.Context) (backend.Conn, error) { return conn, nil })
		warnings := func() string {
			var codes []string
			new(engineRoom).warn(t.Context(), link, time.Now(), func(code, _, format string, args ...any) {
				codes = append(codes, code)
				if text := fmt.Sprintf(format, args...); code == "memory-full" && !strings.Contains(text, "queue Q holds") {
					t.Errorf("the warning lacks the queue: %s", text)
				}
			})
			return strings.Join(codes, " ")
		}
		if want == "memory-full" {
			if got := warnings(); got != "" {
				t.Errorf("an empty queue manager has %s", got)
			}
			if err := qm.Put(t.Context(), "Q", make([]byte, 1_000_000)); err != nil {
				t.Fatal(err)
			}
		}
		backendtest.Eventually(t, want, func() bool { return warnings() == want })
	}
}
