package siteinit

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/ibmmq/runmqsc"
	"github.com/situationd/situationd/internal/util/atomicfile"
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
	path := filepath.Join(h.Dir, stateFile)
	locked := unix.Flock(int(dir.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	if text, _ := readIfExists(path); errors.Is(locked, unix.EWOULDBLOCK) || !bytes.Equal(text, h.stateText) {
		return errors.New("another init has run meanwhile, or still runs")
	}
	state := Write{Path: path, old: h.stateText, access: rootOnly}
	if h.State != nil && h.State.Authority != nil && p.next.Authority == nil {
		state.Backup = path + ".bak"
	}
	during := *p.next
	during.Written = p.during
	if state.data, err = encode(&during); err != nil {
		return err
	}
	for _, w := range append([]Write{state}, p.Writes...) {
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
	if state.data, err = encode(p.next); err != nil {
		return err
	}
	state.Backup = ""
	return h.write(&state)
}

func (h *Host) write(w *Write) error {
	if w.Remove {
		return os.Remove(w.Path)
	}
	if err := makeDir(filepath.Dir(w.Path)); err != nil {
		return err
	}
	if w.Backup != "" {
		if err := atomicfile.Install(w.Backup, w.old, rootOnly.mode(), -1, -1); err != nil {
			return err
		}
	}
	uid, gid := -1, -1
	switch w.access {
	case serviceOnly:
		uid, gid = h.UID, h.GID
	case serviceGroup:
		gid = h.GID
	case everyone, rootOnly:
	}
	return atomicfile.Install(w.Path, w.data, w.access.mode(), uid, gid)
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
	cmd.WaitDelay = time.Second
	out, err := cmd.CombinedOutput()
	if text := strings.TrimSpace(string(out)); err != nil && text != "" {
		err = fmt.Errorf("%w: %.500s", err, text)
	}
	return string(out), err
}
