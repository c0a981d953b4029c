package daemon

import (
	"context"
	"path/filepath"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/daemon/lastreader"
)

// lastReaders connects the tracker of readers to the daemon's folder and to the API.
type lastReaders struct {
	*lastreader.Tracker
	file   string
	logger hclog.Logger
}

func newLastReaders(dir string, logger hclog.Logger) *lastReaders {
	r := &lastReaders{Tracker: lastreader.New(), file: filepath.Join(dir, "readers.json"), logger: logger}
	if err := r.Load(r.file); err != nil {
		logger.Warn("the last readers from before the start are unknown", "error", err)
	}
	return r
}

func (r *lastReaders) run(ctx context.Context) error {
	r.Run(ctx, r.file, func(err error) { r.logger.Warn("cannot store the last readers", "error", err) })
	return nil
}

// of returns the last reader of a queue, or nil if no sample had one.
func (r *lastReaders) of(queue string) *apitype.LastReader {
	seen, ok := r.Last(queue)
	if !ok {
		return nil
	}
	return &apitype.LastReader{
		Application: seen.Reader.ApplTag,
		User:        seen.Reader.User,
		Host:        seen.Reader.Host,
		Seen:        seen.At.UTC(),
		Handles:     seen.Count,
		Open:        seen.Open,
	}
}

// addTo adds the last readers to the active items and to the local instances without a reader.
func (r *lastReaders) addTo(s *apitype.Status) {
	for i := range s.Items {
		if it := &s.Items[i]; it.State != apitype.StateInactive {
			it.LastReader = r.of(it.Queue)
		}
	}
	for i := range s.Queues {
		if q := &s.Queues[i]; q.Source == apitype.SourceOwn && q.IPProcs != nil && *q.IPProcs == 0 {
			q.LastReader = r.of(q.Queue)
		}
	}
}
