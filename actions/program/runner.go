package program

import (
	"strings"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/util/capture"
	"github.com/situationd/situationd/internal/util/wording"
)

// Options configure a Runner.
type Options struct {
	// Allow lists the files and folders from which programs may run. An empty list allows none.
	Allow []string
	// BinDir is the first folder in PATH, with commands such as runmqsc. Dir is the working folder.
	BinDir, Dir string
	// Data, Home and Lang are the values of SITUATIOND_DATA, HOME and LANG. Owner is the token that
	// distinguishes the program's handles from those of applications.
	Data, Home, Lang, Owner string
	// ApplName is the application name for the program's connections to IBM MQ. "" keeps the program's
	// own name.
	ApplName string
	// Grace is the time between SIGTERM and SIGKILL. 0 means 5s.
	Grace time.Duration
}

const (
	systemPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
	// maxOutputBytes is how many bytes from the end of a program's output go into the journal.
	maxOutputBytes   = 2048
	defaultKillGrace = 5 * time.Second
	// maxDrains limits the pipes that stay open for applications which a program has started in the background.
	maxDrains = 256
)

// Runner runs programs from an allow list. It implements actions.Programs.
type Runner struct {
	opt    Options
	drains capture.Drains
	// unkillable has a leftProcess for each file whose process hangs on a disk. Such a file starts no further one.
	unkillable sync.Map
}

// New returns a Runner.
func New(opt Options) *Runner {
	if opt.Grace <= 0 {
		opt.Grace = defaultKillGrace
	}
	return &Runner{opt: opt, drains: make(capture.Drains, maxDrains)}
}

func (x *Runner) path() string {
	if x.opt.BinDir == "" {
		return systemPath
	}
	return x.opt.BinDir + ":" + systemPath
}

// attemptVariable identifies the attempt that a program belongs to. After a restart, the daemon uses
// it to find a program whose process it had not stored yet.
const attemptVariable = "SITUATIOND_ATTEMPT="

// environment returns the whole environment of a program. Nothing is inherited from the daemon.
func (x *Runner) environment(attempt string) []string {
	env := []string{
		attemptVariable + attempt,
		"PATH=" + x.path(),
		"SITUATIOND_DATA=" + x.opt.Data,
		"HOME=" + x.opt.Home,
		"LANG=" + x.opt.Lang,
		"SITUATIOND_OWNER=" + x.opt.Owner,
	}
	if x.opt.ApplName != "" {
		env = append(env, "MQAPPLNAME="+x.opt.ApplName)
	}
	return env
}

// tailWriter is a writer that keeps only the end of its input.
type tailWriter struct {
	mu        sync.Mutex
	buf       []byte
	truncated bool
}

func (l *tailWriter) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.buf = append(l.buf, p...)
	if excess := len(l.buf) - maxOutputBytes; excess > 0 {
		l.buf = append(l.buf[:0], l.buf[excess:]...)
		l.truncated = true
	}
	return len(p), nil
}

// String returns the end of the output as valid UTF-8, without escape codes.
func (l *tailWriter) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := strings.TrimSpace(wording.Printable(strings.ToValidUTF8(string(l.buf), "?")))
	if l.truncated {
		s = "..." + s
	}
	return s
}
