package cli

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/ops/report"
	"github.com/situationd/situationd/internal/peers/estate"
)

func TestPollPart_AsksForAllQueuesOnlyIfTheDaemonHasNoFilter(t *testing.T) {
	t.Parallel()
	for hasFilter, want := range map[bool][]bool{true: {true}, false: {true, false}} {
		var filtered []bool
		f := reportFlags{queues: []string{"A", "B"}}
		_, err := f.pollPart(t.Context(), func(_ context.Context, path string, value any) error {
			filtered = append(filtered, strings.Contains(path, "queues=A%2CB"))
			if !hasFilter && strings.Contains(path, "queues=") {
				return &estate.StatusError{Code: http.StatusBadRequest}
			}
			*value.(*report.Part) = report.Part{Version: report.Version, QMgr: "QM1"}
			return nil
		}, nil)
		if err != nil || !slices.Equal(filtered, want) {
			t.Errorf("the requests with a filter are %v, want %v; %v", filtered, want, err)
		}
	}
}
