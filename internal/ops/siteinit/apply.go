package siteinit

import (
	"bytes"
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

	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/ibmmq/runmqsc"
	"github.com/situationd/situationd/internal/util/atomicfile"
	"github.com/situationd/situationd/internal/util/capture"
	"github.com/situationd/situationd/internal/util/filelock"
)

// stepTimeout limits one command. It exceeds the time that the unit allows a daemon to stop and start.
const stepTimeout = 5 * time.Minute

// Apply writes the files, and runs the steps that are not manual with run. After an error, a new plan continues it.
func (p *Plan) Apply(ctx context.Context, run func(context.Context, Step) error) error {
	h := p.host
	if p.Bundle != "" && !exists(filepath.Dir(p.Bundle)) && filepath.Dir(p.Bundle) != h.Root {
		return fmt.Errorf("the folder of %s does not exist; name another file with --bundle", p.Bundle)
	}
	if err := makeDir(h.Dir); err != nil {
		return err
	}
	dir, err := os.Open(h.Dir)
	if err != nil {
		return err
	}
	defer filelock.Release(dir)
	locked := unix.Flock(int(dir.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	if errors.Is(locked, unix.EWOULDBLOCK) || h.stateHasChanged() {
		return errors.New("another init is running, or has run since this one started")
	}
	first, last, err := p.stateWrites()
	if err != nil {
		return err
	}
	for _, w := range append(first, p.Writes...) {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := h.write(&w); err != nil {
			return err
		}
	}
	for _, s := range p.Steps {
		if s.Manual {
			continue
		}
		if err := run(ctx, s); err != nil {
			return fmt.Errorf("%s: %w", s, err)
		}
	}
	return h.write(&last)
}

func (h *Host) stateHasChanged() bool {
	return slices.ContainsFunc(StateFiles(), func(name string) bool {
		text, err := readIfExists(filepath.Join(h.Dir, name))
		return err != nil || !bytes.Equal(text, h.stored[name])
	})
}

func (h *Host) write(w *Write) error {
	if w.Remove {
		err := os.Remove(w.Path)
		if h.clients != nil {
			_ = unix.Rmdir(filepath.Dir(w.Path)) // succeeds after the last file of a former member
		}
		return err
	}
	if err := makeDir(filepath.Dir(w.Path)); err != nil {
		return err
	}
	if w.Backup != "" && !h.hasContent(w.Backup, w.old) {
		if err := h.backUp(w); err != nil {
			return err
		}
	}
	if w.Merged {
		return rewrite(w.Path, w.data)
	}
	return h.install(w.Path, w.data, w.access)
}

// backUp copies the former content of a file. The copy of a link's target stays with the user who runs init,
// because the owner of a member's folder could link to a file that only root may read.
func (h *Host) backUp(w *Write) error {
	if _, err := os.Readlink(w.Path); err == nil {
		return atomicfile.Install(w.Backup, w.old, rootOnly.mode(), -1, -1)
	}
	return h.install(w.Backup, w.old, rootOnly)
}

// install writes a file with the mode and owner that its readers need.
func (h *Host) install(path string, data []byte, readers access) error {
	uid, gid := -1, -1
	switch readers {
	case serviceOnly:
		uid, gid = h.UID, h.GID
	case serviceGroup:
		gid = h.GID
	case everyone, rootOnly:
	}
	if h.clients != nil {
		uid, gid = h.clientsOwner(path)
	}
	return atomicfile.Install(path, data, readers.mode(), uid, gid)
}

// clientsOwner returns the user and group for a file of init --clients, or -1 for those of the process.
// A container's user must own its mounted files, so root keeps each file's owner, and gives a member's new files
// to the owner of the member's folder. Other users cannot give a file away.
func (h *Host) clientsOwner(path string) (uid, gid int) {
	if os.Geteuid() != 0 {
		return -1, -1
	}
	var info unix.Stat_t
	isFile := unix.Lstat(path, &info) == nil && info.Mode&unix.S_IFMT == unix.S_IFREG
	if isFile {
		return int(info.Uid), int(info.Gid)
	}
	folder := filepath.Dir(path)
	isOfMember := filepath.Dir(folder) == filepath.Join(h.Dir, membersFolder)
	if isOfMember && unix.Stat(folder, &info) == nil {
		return int(info.Uid), int(info.Gid)
	}
	return -1, -1
}

// rewrite replaces the content of a file, and keeps its owner, its mode and a link to it.
func rewrite(path string, data []byte) error {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	var info unix.Stat_t
	if err := unix.Stat(path, &info); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return atomicfile.Install(path, data, fs.FileMode(info.Mode).Perm(), int(info.Uid), int(info.Gid))
}

// makeDir makes a folder and its parents so that the daemon can enter them, whatever the umask is.
func makeDir(dir string) error {
	if exists(dir) || dir == filepath.Dir(dir) {
		return nil
	}
	if err := makeDir(filepath.Dir(dir)); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	return os.Chmod(dir, 0o755)
}

// Run runs a step on this host.
func Run(ctx context.Context, s Step) error {
	if len(s.MQSC) == 0 {
		_, err := command(ctx, s.Command...)
		return err
	}
	last := len(s.Command) - 1
	results, err := runMQSC(ctx, runmqsc.New(runmqsc.Options{Command: append(s.Command[:last:last], "-e"), QMgr: s.Command[last]}).Run, s.MQSC...)
	for _, r := range results {
		err = errors.Join(err, r.Err())
	}
	return err
}

// command runs a program and returns its output. The error includes that output.
func command(ctx context.Context, words ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	var out strings.Builder
	err := capture.Run(cmd, &out, &out)
	if text := strings.TrimSpace(out.String()); err != nil && text != "" {
		err = fmt.Errorf("%w: %.500s", err, text)
	}
	return out.String(), err
}
