package doctor

import (
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
)

// maxScrapePause exceeds two minutes, the longest useful scrape interval.
const maxScrapePause = 150 * time.Second

// AddScrapes reports whether anything would page for the loss of this host. The daemon works without Prometheus, so
// nothing is missing. s may be nil.
func (r *Report) AddScrapes(s *apitype.Scrapes) {
	if s == nil {
		return
	}
	const check = "Prometheus"
	const risk = "no alert would report the loss of this host, its daemon or its queue manager"
	fix := "set up Prometheus as in the manual's paging.md"
	pause := time.Duration(s.PauseS) * time.Second
	switch {
	case pause > maxScrapePause:
		r.Add(apitype.CheckWarning, check, fix, "no scrape for %s, so "+risk, wording.Duration(pause))
	case !s.Seen:
		r.Add(apitype.CheckNote, check, fix, "no scrape since the daemon's start %s ago; without one, "+risk, wording.Duration(pause))
	default:
		r.Add(apitype.CheckOK, check, "", "scrapes the daemon; with prometheus.rules.yml and an Alertmanager, it also alerts you if a host is lost")
	}
}
