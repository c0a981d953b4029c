package datadir

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/situationd/situationd/internal/util/atomicfile"
)

// OwnerToken returns the token that marks the connections and programs of the daemon in dir.
// The first call creates the token. It survives restarts, so that the daemon still recognizes
// programs that an earlier run started.
func OwnerToken(dir string) (string, error) {
	path := filepath.Join(dir, "owner")
	if text, err := os.ReadFile(path); err == nil && len(strings.TrimSpace(string(text))) == 32 {
		return strings.TrimSpace(string(text)), nil
	}
	raw := make([]byte, 16)
	if _, err := rand.Read(raw); err != nil {
		return "", fmt.Errorf("owner token: %w", err)
	}
	token := hex.EncodeToString(raw)
	if err := atomicfile.Write(path, []byte(token+"\n"), 0o600); err != nil {
		return "", fmt.Errorf("owner token: %w", err)
	}
	return token, nil
}

// ActAsOwner switches a command that runs as root to the effective user and group of dir, so
// that the daemon can open the files that the command writes there. A chown afterwards would
// not be enough, because the command may die before it. The real user stays root. The call
// does nothing for other users, or if root owns dir.
func ActAsOwner(dir string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	info, err := os.Stat(dir)
	if err != nil {
		return err
	}
	owner, ok := info.Sys().(*syscall.Stat_t)
	if !ok || owner.Uid == 0 {
		return nil
	}
	gid, uid := int(owner.Gid), int(owner.Uid)
	if err := errors.Join(syscall.Setgroups([]int{gid}), syscall.Setegid(gid), syscall.Seteuid(uid)); err != nil {
		return fmt.Errorf("continue as the owner of %s: %w", dir, err)
	}
	return nil
}

// KeepingUser runs work, and then undoes an ActAsOwner that work has called.
func KeepingUser(work func() error) error {
	uid, gid := os.Geteuid(), os.Getegid()
	groups, err := os.Getgroups()
	if err != nil {
		return fmt.Errorf("read the groups of this process: %w", err)
	}
	err = work()
	if os.Geteuid() == uid {
		return err
	}
	if back := errors.Join(syscall.Seteuid(uid), syscall.Setegid(gid), syscall.Setgroups(groups)); back != nil {
		return errors.Join(err, fmt.Errorf("continue as root: %w", back))
	}
	return err
}
