package console

import (
	"time"

	"github.com/situationd/situationd/internal/httpapi"
)

// lastReader returns the application that last had a queue open for input, or nil.
func (f *Facts) lastReader(queue string) *httpapi.LastReader {
	if f.LastReader == nil {
		return nil
	}
	return f.LastReader(queue)
}

// describeLastReader returns a sentence about a reader, with a leading space. It returns nil for nil.
func describeLastReader(r *httpapi.LastReader, now time.Time) Text {
	switch {
	case r == nil:
		return nil
	case r.Open:
		return Text{plain(" It is open for input by "), nameSpan(r.Who()), plain(".")}
	}
	seen := r.Seen.Local()
	when := "at " + seen.Format(time.TimeOnly)
	if seen.Format(time.DateOnly) != now.Local().Format(time.DateOnly) {
		when = "on " + seen.Format(time.DateOnly) + " " + when
	}
	return Text{plain(" The last reader was "), nameSpan(r.Who()), plain(", last seen " + when + ".")}
}

// FormerReaders returns a sentence for each instance that has lost its readers.
func (v *QueueView) FormerReaders() []Text {
	var out []Text
	for i := range v.LastReaders {
		if r := &v.LastReaders[i]; !r.Open {
			out = append(out, append(Text{plain("No application reads the instance on "), nameSpan(r.QMgr), plain(".")}, describeLastReader(&r.LastReader, v.Now)...))
		}
	}
	return out
}

// InstanceReader is the last reader of one instance.
type InstanceReader struct {
	QMgr string `json:"qmgr"`
	httpapi.LastReader
}
