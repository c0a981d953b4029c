package daemon

import (
	"slices"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/health"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/tools/clusterfile"
)

// addWarning adds a warning to a list.
type addWarning = func(code, situation, format string, args ...any)

// fileWarnings finds errors in the files that the daemon rereads while it runs. Each status request reads the
// files again, so that it shows an error or its correction at once.
type fileWarnings struct {
	web   *webFiles
	peers *peers.Client // nil without peers

	mu     sync.Mutex
	list   []httpapi.Warning
	member *clusterfile.Watched // of the last check
}

// check reads the files, and returns the warnings about them.
func (f *fileWarnings) check(now time.Time) []httpapi.Warning {
	f.mu.Lock()
	defer f.mu.Unlock()
	var list []httpapi.Warning
	add := appendingTo(&list, f.list, now)
	f.member = f.web.readMember()
	f.web.addWarnings(add, f.member, now)
	if f.member.Err != nil {
		add(health.BadClusterFile, "", "%v", f.member.Err)
	}
	if f.member.PortsNote != "" {
		add(health.RestartNeeded, "", "%s", f.member.PortsNote)
	}
	for _, err := range f.peers.FileErrors() {
		add(health.BadMembers, "", "the previous members stay in force: %v", err)
	}
	if err := f.peers.SaveFiles(); err != nil {
		add(health.BadMembers, "", "%v", err)
	}
	f.list = list
	return slices.Clone(list)
}

// warnOfTLS adds the warnings about the TLS of an embedded queue manager's channels. status is its QMSTATUS, or nil.
func (f *fileWarnings) warnOfTLS(status map[string]string, add addWarning) {
	if text := status["TLSERR"]; text != "" {
		add(health.ChannelTLS, "", "%s", text)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.member == nil {
		return
	}
	if text := f.member.AwaitedRestart(status); text != "" {
		add(health.ChannelTLS, "", "%s", text)
	}
}

// current returns the result of the last check.
func (f *fileWarnings) current() []httpapi.Warning {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.list)
}
