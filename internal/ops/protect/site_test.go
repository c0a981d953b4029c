package protect

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection/setup"
)

func TestCheckReleases_RefusesWhatTheLastReleaseCannotStore(t *testing.T) {
	t.Parallel()
	current, old := &inspected{}, &inspected{}
	current.Status = &apitype.Status{QMgr: "QM1", Protocol: apitype.CurrentProtocol}
	old.Status = &apitype.Status{QMgr: "QM2", Protocol: 6}
	for cure, r := range map[string]*setup.Rule{
		"--served always": {Served: []string{"!Sun UTC"}},
		"--max-job 1s":    {Move: &setup.Move{MaxJob: "300ms"}},
	} {
		if err := checkReleases(r, current, old); err == nil || !strings.Contains(err.Error(), "cannot be stored on QM2:") || !strings.HasSuffix(err.Error(), cure) {
			t.Errorf("%s: got %v", r, err)
		}
		if err := checkReleases(r, current); err != nil {
			t.Errorf("%s among new daemons: %v", r, err)
		}
	}
	if err := checkReleases(&setup.Rule{Move: &setup.Move{MaxJob: "1s"}}, old); err != nil {
		t.Error(err)
	}
}
