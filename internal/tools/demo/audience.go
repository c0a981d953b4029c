package demo

import (
	"context"
	"time"
)

// A person who opens the console needs time to find the window and to read.
const (
	viewerWait  = 10 * time.Second // how long the demo waits for someone to open the console
	viewerPause = 4 * time.Second  // the pause after a stage while someone is watching
)

// awaitViewer gives the user time to open the console. It returns as soon as a page is open.
func (s *scenario) awaitViewer(ctx context.Context) (bool, error) {
	if !s.audience {
		return true, nil
	}
	s.printEvent("console", "", "open the console to watch: the demo starts when you do, or in %.0f seconds", viewerWait.Seconds())
	var err error
	if s.watched, err = s.cluster.until(ctx, viewerWait, func() (bool, error) { return s.cluster.daemons[deadQM].Watched(), nil }); err != nil {
		return false, err
	}
	return true, s.pauseForViewer(ctx)
}

// pauseForViewer pauses if someone is watching, so that they can read the console.
func (s *scenario) pauseForViewer(ctx context.Context) error {
	if !s.watched {
		return nil
	}
	_, err := s.cluster.until(ctx, viewerPause, func() (bool, error) { return false, nil })
	return err
}
