package program

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/util/capture"
	"github.com/situationd/situationd/internal/util/cmdline"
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

// ErrNotAllowed is wrapped when a program may not be run.
var ErrNotAllowed = errors.New("not allowed")

// ErrNotExecutable is wrapped when an allowed program lacks the permission to execute.
var ErrNotExecutable = fmt.Errorf("%w: the file is not executable", fs.ErrPermission)

// UnlistedError reports a program that the allow list lacks. File is the entry that would allow it.
type UnlistedError struct{ File string }

func (e *UnlistedError) Error() string {
	return fmt.Sprintf("%v: add %s to exec.allow in the configuration file, and restart the daemon", ErrNotAllowed, e.File)
}

// Unwrap returns ErrNotAllowed.
func (e *UnlistedError) Unwrap() error { return ErrNotAllowed }

// Runner runs programs from an allow list. It implements actions.Programs.
type Runner struct {
	opt    Options
	drains capture.Drains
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

// Allowed resolves a program's name and checks that it may run. With all symbolic links resolved, the
// file must be on the allow list or below an entry of it, and neither the file nor its folder may be
// world-writable. Allowed returns the resolved file, which is the one to run.
func (x *Runner) Allowed(program string) (file string, err error) {
	name, err := x.lookUp(program)
	if err != nil {
		return "", err
	}
	resolved, err := filepath.EvalSymlinks(name)
	if err != nil {
		return "", fmt.Errorf("exec %s: %w", program, err)
	}
	err = checkFile(resolved)
	switch {
	case x.isAllowListed(resolved), errors.Is(err, errNoFile):
	case err != nil: // report both, so that one correction is enough
		err = fmt.Errorf("%w; also %s", &UnlistedError{File: resolved}, err.Error())
	default:
		err = &UnlistedError{File: resolved}
	}
	if err != nil {
		return "", fmt.Errorf("exec %s: %w", program, err)
	}
	return resolved, nil
}

var errNoFile = fmt.Errorf("%w: it is not a file", ErrNotAllowed)

// checkFile checks that a file is safe to run, and executable.
func checkFile(file string) error {
	info, err := os.Stat(file)
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() {
		return errNoFile
	}
	folder, err := os.Stat(filepath.Dir(file))
	if err != nil {
		return err
	}
	const worldWritable = 0o002
	if info.Mode().Perm()&worldWritable != 0 {
		return fmt.Errorf("%w: everybody may write the file; chmod o-w %s", ErrNotAllowed, cmdline.Shell(file))
	}
	if folder.Mode().Perm()&worldWritable != 0 {
		return fmt.Errorf("%w: everybody may write its folder; move the program, or chmod o-w %s", ErrNotAllowed, cmdline.Shell(filepath.Dir(file)))
	}
	if _, err := exec.LookPath(file); err != nil {
		return fmt.Errorf("%w; chmod +x %s", ErrNotExecutable, cmdline.Shell(file))
	}
	return nil
}

// lookUp finds a bare program name in the PATH that the program would get.
func (x *Runner) lookUp(program string) (string, error) {
	if filepath.IsAbs(program) {
		return filepath.Clean(program), nil
	}
	if strings.ContainsRune(program, filepath.Separator) {
		return "", fmt.Errorf("exec %s: %w: write the whole path", program, ErrNotAllowed)
	}
	for dir := range strings.SplitSeq(x.path(), ":") {
		name := filepath.Join(dir, program)
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() && info.Mode().Perm()&0o111 != 0 {
			return name, nil
		}
	}
	return "", fmt.Errorf("exec %s: %w", program, fs.ErrNotExist)
}

func (x *Runner) isAllowListed(resolved string) bool {
	for _, allow := range x.opt.Allow {
		entry, err := filepath.EvalSymlinks(allow)
		if err != nil {
			continue // an entry that does not exist allows nothing
		}
		if resolved == entry || strings.HasPrefix(resolved, strings.TrimSuffix(entry, "/")+"/") {
			return true
		}
	}
	return false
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
