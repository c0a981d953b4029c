package notify

import (
	"testing"
	"time"

	"github.com/situationd/situationd/internal/util/alertlabel"
)

func TestIncidentText_IsResentForItsHeadAndNeverStored(t *testing.T) {
	t.Parallel()
	table, now := newAlertTable(nil), time.Unix(1000, 0)
	for _, c := range []struct {
		text string
		sent int
	}{{"PENDING\n1 waits", 1}, {"PENDING\n2 wait", 0}, {"NEEDS YOU\n2 wait", 1}} {
		annotations := map[string]string{alertlabel.IncidentText: c.text, alertlabel.IncidentAt: c.text}
		sent, _ := table.update(now, []Alert{{Labels: map[string]string{nameLabel: "A"}, Annotations: annotations}}, true)
		if stored := table.all()[0].Annotations; len(stored) > 0 {
			t.Errorf("stored %v", stored)
		}
		if len(sent) != c.sent || c.sent > 0 && sent[0].Annotations[alertlabel.IncidentText] != c.text {
			t.Errorf("%q: sent %+v", c.text, sent)
		}
	}
	if sent, _ := table.update(now, nil, true); len(sent) != 1 || len(sent[0].Annotations) > 0 {
		t.Errorf("resolved as %+v", sent)
	}
}
