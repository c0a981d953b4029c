package console

import (
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
)

// FormerReaders returns a sentence for each instance that has lost its readers, naming the last one.
func (v *QueueView) FormerReaders() []triage.Text {
	var out []triage.Text
	for i := range v.LastReaders {
		if r := &v.LastReaders[i]; !r.Open {
			out = append(out, append(triage.Text{triage.Plain("No application reads the instance on "), triage.Name(r.QMgr), triage.Plain(".")}, triage.DescribeLastReader(&r.LastReader)...))
		}
	}
	return out
}

// InstanceReader is the last reader of one instance.
type InstanceReader struct {
	QMgr string `json:"qmgr"`
	apitype.LastReader
}
