package mqadmin

import (
	"slices"
	"strings"
	"testing"
)

// IBM's options are translated to situationd's flags. A word that is the value of another option is left alone.
func TestTranslate(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ line, want, remark string }{
		{"crtmqm -u DLQ -lc -lf 4096 QM1", "crtmqm --deadq=DLQ QM1", "-lf 4096 has no meaning"},
		{"crtmqm -h 100 QM1", "crtmqm --maxhands=100 QM1", ""},
		{"crtmqm -h", "crtmqm -h", ""},
		{"crtmqm --mqsc -c QM1", "crtmqm --mqsc -c QM1", ""},
		{"crtmqm -z -q QM1", "crtmqm --quiet QM1", ""},
		{"crtmqm -- -q", "crtmqm -- -q", ""},
		{"crtmqm QM1 -u", "crtmqm QM1 -u", ""},
		{"endmqm -t 5 -r -tp 3 QM1", "endmqm -t 5 --target=3 QM1", "-r has no meaning"},
		{"mqsc -f -x -n QM1", "mqsc -f -x --verify QM1", ""},
		{"q -c", "q -c", ""},
		{"runmqdlq -f -u Q", "runmqdlq -f -u Q", ""},
	} {
		got, remarks := Translate(strings.Fields(tc.line))
		if !slices.Equal(got, strings.Fields(tc.want)) || (tc.remark == "") != (len(remarks) == 0) || !strings.Contains(strings.Join(remarks, "\n"), tc.remark) {
			t.Errorf("%s: %q %q, want %s", tc.line, got, remarks, tc.want)
		}
	}
	if got, _ := Translate(nil); got != nil {
		t.Errorf("%q", got)
	}
}
