package daemon

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/httpapi"
)

func TestProtect_RefusedWithoutKeyOrTLS(t *testing.T) {
	t.Parallel()
	for extra, want := range map[string]string{"": "does not allow protect", "protect: {allow: true}\n": "needs TLS"} {
		d := newFixture(t, hostedFile+extra, idleRules).start(Options{})
		_, errProtect := d.API().Protect(context.Background(), "ops", httpapi.ProtectRequest{ID: "a", Step: "cancel"})
		_, errUnprotect := d.API().Unprotect(context.Background(), "ops", httpapi.UnprotectRequest{Queues: []string{"Q"}})
		for _, err := range []error{errProtect, errUnprotect} {
			if !errors.Is(err, httpapi.ErrRefused) || !strings.Contains(err.Error(), want) {
				t.Errorf("with %q: got %v, want a refusal with %q", extra, err, want)
			}
		}
	}
}
