package drain

import (
	"maps"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"
)

const (
	maxScrapers = 32
	// defaultScrapeInterval is Prometheus' default. It applies until a scraper has come twice.
	defaultScrapeInterval = time.Minute
	// A scraper is recent until it has missed a scrape by this margin.
	scrapeMargin = 5 * time.Second
)

// Scrapers remembers who reads the metrics, and whether each has seen the drain. The zero value knows none.
type Scrapers struct {
	mu     sync.Mutex
	byHost map[string]scrape
}

// scrape is the last request of one scraper.
type scrape struct {
	at       time.Time
	interval time.Duration
	sawDrain bool
}

// Watch records the requests of a metrics handler. isDrained returns the value of situationd_qmgr_drained.
func (s *Scrapers) Watch(metrics http.Handler, isDrained func() bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		sawDrain := isDrained()
		metrics.ServeHTTP(w, r)
		if host, _, err := net.SplitHostPort(r.RemoteAddr); err == nil { // Prometheus does not use the socket
			s.add(host, time.Now(), sawDrain)
		}
	})
}

func (s *Scrapers) add(host string, at time.Time, sawDrain bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := scrape{at: at, interval: defaultScrapeInterval, sawDrain: sawDrain}
	last, isKnown := s.byHost[host]
	if isKnown {
		next.interval = max(at.Sub(last.at), last.interval/2) // several scrapers may share an address
	}
	maps.DeleteFunc(s.byHost, func(_ string, other scrape) bool { return at.Sub(other.at) > noticeTime+defaultScrapeInterval })
	if s.byHost == nil {
		s.byHost = map[string]scrape{}
	}
	if isKnown || len(s.byHost) < maxScrapers {
		s.byHost[host] = next
	}
}

// Last returns the time of the newest scrape, or zero.
func (s *Scrapers) Last() (at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, last := range s.byHost {
		if last.at.After(at) {
			at = last.at
		}
	}
	return at
}

// uninformed lists the recent scrapers whose last scrape did not show the drain.
func (s *Scrapers) uninformed(now time.Time) (hosts []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for host, last := range s.byHost {
		isRecent := now.Sub(last.at) < min(last.interval, noticeTime)+scrapeMargin
		if isRecent && !last.sawDrain {
			hosts = append(hosts, host)
		}
	}
	slices.Sort(hosts)
	return hosts
}
