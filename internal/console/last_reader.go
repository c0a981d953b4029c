package console

import (
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/judgement"
)

// FormerReaders returns a sentence for each instance that has lost its readers, naming the last one.
func (v *QueueView) FormerReaders() []judgement.Text {
	var out []judgement.Text
	for i := range v.LastReaders {
		if r := &v.LastReaders[i]; !r.Open {
			out = append(out, append(judgement.Text{judgement.Plain("No application reads the instance on "), judgement.Name(r.QMgr), judgement.Plain(".")}, judgement.DescribeLastReader(&r.LastReader, v.Now)...))
		}
	}
	return out
}

// InstanceReader is the last reader of one instance.
type InstanceReader struct {
	QMgr string `json:"qmgr"`
	httpapi.LastReader
}
