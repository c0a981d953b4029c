package program

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/filework"
)

// ErrNotAllowed is wrapped when a program may not be run.
var ErrNotAllowed = errors.New("not allowed")

// ErrNotExecutable is wrapped when an allowed program lacks the permission to execute.
var ErrNotExecutable = fmt.Errorf("%w: the file is not executable", fs.ErrPermission)

// ErrNoAnswer is wrapped when a file system does not answer in time.
var ErrNoAnswer = errors.New("its file system does not answer")

// entryLimit is how long an entry of the allow list may delay the check of a program elsewhere.
const entryLimit = 500 * time.Millisecond

// resolving runs the checks of all Runners, because a check on a hung file system cannot be interrupted.
var resolving filework.Group[resolution]

// resolution is a path without symbolic links. file is "" if it has none.
type resolution struct {
	file string
	err  error
}

// UnlistedError reports a program that the allow list lacks. File is the entry that would allow it.
type UnlistedError struct{ File string }

func (e *UnlistedError) Error() string {
	return fmt.Sprintf("%v: add %s to exec.allow in the configuration file, and restart the daemon", ErrNotAllowed, e.File)
}

// Unwrap returns ErrNotAllowed.
func (e *UnlistedError) Unwrap() error { return ErrNotAllowed }

// Allowed resolves a program's name and checks that it may run. With all symbolic links resolved, the
// file must be on the allow list or below an entry of it, and neither the file nor its folder may be
// world-writable. Allowed returns the resolved file, which is the one to run. It waits for the file until ctx ends,
// or for limit.
func (x *Runner) Allowed(ctx context.Context, program string, limit time.Duration) (file string, err error) {
	found, hasEnded := resolving.Read(ctx, x.path()+"\n"+program, limit, func() resolution { return x.resolve(program) })
	if !hasEnded {
		return "", fmt.Errorf("exec %s: %w; check that storage", program, ErrNoAnswer)
	}
	resolved, err := found.file, found.err
	if resolved == "" {
		return "", err
	}
	isListed, hungEntry := x.isAllowListed(ctx, resolved, min(limit, entryLimit))
	if hungEntry != "" { // no other entry allows the program, so a slow one is worth the wait
		isListed, hungEntry = x.isAllowListed(ctx, resolved, limit)
	}
	switch {
	case isListed, errors.Is(err, errNoFile):
	case hungEntry != "":
		err = fmt.Errorf("it may be below %s in exec.allow, but %w; check that storage", hungEntry, ErrNoAnswer)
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

// resolve finds and checks the file of a program.
func (x *Runner) resolve(program string) resolution {
	name, err := x.lookUp(program)
	if err != nil {
		return resolution{err: err}
	}
	file, err := filepath.EvalSymlinks(name)
	if err != nil {
		return resolution{err: fmt.Errorf("exec %s: %w", program, err)}
	}
	return resolution{file, checkFile(file)}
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
		return fmt.Errorf("%w: the file is world-writable; run chmod o-w %s", ErrNotAllowed, cmdline.Shell(file))
	}
	if folder.Mode().Perm()&worldWritable != 0 {
		return fmt.Errorf("%w: its folder is world-writable; move the program, or run chmod o-w %s", ErrNotAllowed, cmdline.Shell(filepath.Dir(file)))
	}
	if _, err := exec.LookPath(file); err != nil {
		return fmt.Errorf("%w; chmod +x %s", ErrNotExecutable, cmdline.Shell(file))
	}
	// NFS may answer the calls above from its cache, but asks its server at an open. A hang must come here, because one
	// in execve would stop all goroutines at the next garbage collection.
	if f, err := os.Open(file); err == nil { // a program need not be readable
		_ = f.Close()
	}
	return nil
}

// lookUp finds a bare program name in the PATH that the program would get.
func (x *Runner) lookUp(program string) (string, error) {
	if filepath.IsAbs(program) {
		return filepath.Clean(program), nil
	}
	if strings.ContainsRune(program, filepath.Separator) {
		return "", fmt.Errorf("exec %s: %w: write the absolute path", program, ErrNotAllowed)
	}
	for dir := range strings.SplitSeq(x.path(), ":") {
		name := filepath.Join(dir, program)
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() && info.Mode().Perm()&0o111 != 0 {
			return name, nil
		}
	}
	return "", fmt.Errorf("exec %s: %w", program, fs.ErrNotExist)
}

// isAllowListed also returns an entry that it could not resolve in time. It resolves entries only if none matches as written.
func (x *Runner) isAllowListed(ctx context.Context, resolved string, limit time.Duration) (isListed bool, hungEntry string) {
	covers := func(entry string) bool {
		return entry != "" && (resolved == entry || strings.HasPrefix(resolved, strings.TrimSuffix(entry, "/")+"/"))
	}
	if slices.ContainsFunc(x.opt.Allow, covers) {
		return true, ""
	}
	for _, allow := range x.opt.Allow {
		entry, hasEnded := resolving.Read(ctx, allow, limit, func() resolution {
			file, _ := filepath.EvalSymlinks(allow) // an entry that does not exist allows nothing
			return resolution{file: file}
		})
		if covers(entry.file) {
			return true, ""
		}
		if !hasEnded {
			hungEntry = allow
		}
	}
	return false, hungEntry
}
