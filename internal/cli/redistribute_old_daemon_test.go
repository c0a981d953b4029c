package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/cli/cmdutil"
)

// serveOldMoves answers as release 0.4.0 does: it ignores unknown parameters, and rejects unknown keys.
func serveOldMoves(w http.ResponseWriter, r *http.Request) {
	var known struct {
		Queue, Timeout, Reason string
		Rate, Limit            int
		EvenIfBound            bool `json:"even_if_bound"`
	}
	decoder := json.NewDecoder(r.Body)
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&known); err != nil && r.Method == http.MethodPost {
		http.Error(w, fmt.Sprintf(`{"error":%q}`, err), http.StatusBadRequest)
		return
	}
	fmt.Fprint(w, `{"qmgr":"QM1","queue":"Q","over":true}`)
}

func TestRedistribute_AnOlderDaemonIgnoresNoFlag(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(serveOldMoves))
	defer server.Close()
	for flag, want := range map[string]int{"--even-if-bound": 0, "--nonpersistent": cmdutil.ExitFailed, "--address": cmdutil.ExitFailed} {
		for _, mode := range []string{"--dry-run=false", "--dry-run"} {
			var out bytes.Buffer
			args := []string{"situationd", "redistribute", "Q", flag, mode, "--url", server.URL}
			code := Run(t.Context(), args, &cmdutil.Env{Stdout: &out, Stderr: &out})
			explained := code == 0 || strings.Contains(out.String(), "does not know "+flag)
			if code != want || !explained {
				t.Errorf("%s %s: exit code %d, want %d: %s", flag, mode, code, want, &out)
			}
		}
	}
}
