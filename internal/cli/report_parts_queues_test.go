package cli

import (
	"context"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/ops/report"
)

func TestPollPart_AsksOnlyForTheChosenQueues(t *testing.T) {
	t.Parallel()
	var asked string
	f := reportFlags{queues: []string{"A", "B"}}
	_, err := f.pollPart(t.Context(), func(_ context.Context, path string, value any) error {
		asked = path
		*value.(*report.Part) = report.Part{Version: report.Version, QMgr: "QM1"}
		return nil
	}, nil)
	if err != nil || !strings.Contains(asked, "queues=A%2CB") {
		t.Errorf("the request is %s: %v", asked, err)
	}
}
