package daemon

import (
	"slices"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/ops/clusterfile"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/util/filework"
)

// addWarning adds a warning to a list.
type addWarning = func(code, situation, format string, args ...any)

// fileWarnings finds errors in the files that the daemon rereads while it runs. Each status request reads the
// files again, so that it shows an error or its correction at once.
type fileWarnings struct {
	web   *webFiles
	peers *peers.Client // nil without peers

	found filework.Value[fileFindings]
}

// fileFindings are the result of one check.
type fileFindings struct {
	list      []apitype.Warning
	member    *clusterfile.Watched
	hasErrors bool // in a members file or a web configuration
}

// check reads the files, and returns the warnings about them. While a disk hangs, it returns the last ones.
func (f *fileWarnings) check(now time.Time) []apitype.Warning {
	return slices.Clone(f.found.Read(func() fileFindings { return f.read(now) }).list)
}

func (f *fileWarnings) read(now time.Time) fileFindings {
	var list []apitype.Warning
	add := appendingTo(&list, f.found.Last().list, now)
	member := f.web.readMember()
	webErrs, memberErrs := f.web.addWarnings(add, member, now), f.peers.FileErrors()
	if member.Err != nil {
		add(catalog.BadClusterFile, "", "%v", member.Err)
	}
	if member.PortsNote != "" {
		add(catalog.RestartNeeded, "", "%s", member.PortsNote)
	}
	for _, err := range memberErrs {
		add(catalog.BadMembers, "", "the previous members stay in force: %v", err)
	}
	if err := f.peers.SaveFiles(); err != nil {
		add(catalog.BadMembers, "", "%v", err)
	}
	return fileFindings{list: list, member: member, hasErrors: len(webErrs)+len(memberErrs) > 0}
}

// areValid reads the files, and reports whether the members files and the web configurations have no error.
func (f *fileWarnings) areValid(now time.Time) bool {
	f.check(now)
	return !f.found.Last().hasErrors
}

// current returns the result of the last check.
func (f *fileWarnings) current() []apitype.Warning { return slices.Clone(f.found.Last().list) }
