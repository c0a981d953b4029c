package demo

import (
	"context"
	"time"
)

// A person who opens the console needs time to find the window and to read.
const (
	viewerWait  = 10 * time.Second // how long the demo waits for someone to open the console
	viewerPause = 3 * time.Second  // the pause before and after the outage while someone is watching
)

// awaitViewer gives the user time to open the console. It returns as soon as a page is open.
func (s *scenario) awaitViewer(ctx context.Context, o *outage) error {
	if !s.audience {
		return nil
	}
	s.printEvent("console", "", "open the console to watch: the demo goes on when you do, or in %.0f seconds", viewerWait.Seconds())
	var err error
	if s.watched, err = s.cluster.until(ctx, viewerWait, func() (bool, error) { return s.cluster.daemons[deadQM].Watched(), nil }); err != nil {
		return err
	}
	return s.pauseForViewer(ctx, o)
}

// pauseForViewer pauses if someone is watching, so that they can read the console.
func (s *scenario) pauseForViewer(ctx context.Context, _ *outage) error {
	if !s.watched {
		return nil
	}
	return sleepUntil(ctx, time.Now().Add(viewerPause))
}
