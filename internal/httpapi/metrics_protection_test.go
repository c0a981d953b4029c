package httpapi

import (
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/apitype"
)

func TestProtectionFamilies(t *testing.T) {
	t.Parallel()
	s := apitype.Status{QMgr: "QM2", Protection: []apitype.Protection{
		{Queue: "A", State: "protected", Gaps: []apitype.Gap{{Reason: "alias", Level: "advice"}}},
		{Queue: "B", State: "unprotected", Gaps: []apitype.Gap{{Reason: "immovable", Level: "missing", Text: "one"}, {Reason: "immovable", Level: "missing", Text: "two"}}},
	}}
	var got []string
	for _, f := range protectionFamilies(s) {
		got = append(got, fmt.Sprint(f.Name, " ", f.Points))
	}
	want := "situationd_queue_protected [{[QM2 A] 1} {[QM2 B] 0}]; situationd_queue_protection_gap [{[QM2 B immovable missing] 1}]"
	if strings.Join(got, "; ") != want {
		t.Errorf("%q, want %q", got, want)
	}
}
