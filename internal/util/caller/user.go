package caller

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"syscall"

	"github.com/situationd/situationd/internal/util/account"
)

// ErrUnchecked marks a check that could not run. It is no refusal, so the caller must be able to try again.
var ErrUnchecked = errors.New("the user could not be checked")

// CheckUser returns an error unless the caller is a process of this host whose user may open the socket file.
// Only Linux shows the owner of a TCP socket, so other systems admit every user.
func (c Caller) CheckUser(socket string) error {
	if runtime.GOOS != "linux" || !c.Remote.IsValid() {
		return nil
	}
	switch uid, err := c.owner(); {
	case err != nil:
		return fmt.Errorf("%w: %w", ErrUnchecked, err)
	case uid == "":
		return fmt.Errorf("the user of the connection from %s is unknown to the kernel; use a login", c.Remote)
	case isPrivileged(uid):
		return nil
	default:
		return CheckAccount(uid, socket)
	}
}

func isPrivileged(uid string) bool { return uid == "0" || uid == strconv.Itoa(os.Geteuid()) }

// CheckAccount returns an error unless the modes of a socket file and of its folders admit a user. The process's own
// user and root are always admitted.
func CheckAccount(nameOrID, socket string) error {
	a, err := account.Lookup(nameOrID)
	if errors.Is(err, account.ErrUnknown) {
		return fmt.Errorf("the user %s has no account on this host; run the program as a user who may open qm.sock, or use a login", nameOrID)
	}
	obstacle := findObstacle(a, socket)
	switch {
	case a.UID != "" && (obstacle == "" || isPrivileged(a.UID)): // the groups in /etc count while a directory is silent
		return nil
	case err != nil:
		return fmt.Errorf("%w: %w", ErrUnchecked, err)
	}
	return fmt.Errorf("the user %s may not open qm.sock; %s, or use a login", a.Name, obstacle)
}

// The permission bits of other users that a connection to a socket file needs.
const (
	mayWrite  = 0o2
	maySearch = 0o1
)

// findObstacle returns the cure for the topmost folder that keeps an account from the socket, or else for the socket
// itself. It returns "" if there is no obstacle.
func findObstacle(a account.Account, socket string) string {
	if socket == "" {
		return "run the program as the queue manager's user"
	}
	path, _ := filepath.Abs(socket) // after an error, nothing is found at the blank path
	obstacle := cureFor(a, path, mayWrite)
	for filepath.Dir(path) != path {
		path = filepath.Dir(path)
		obstacle = cmp.Or(cureFor(a, path, maySearch), obstacle)
	}
	return obstacle
}

// cureFor returns "" if the account has a permission for a file.
func cureFor(a account.Account, path string, bit os.FileMode) string {
	info, err := os.Stat(path)
	if err != nil {
		return "restore " + path
	}
	owner := info.Sys().(*syscall.Stat_t)
	uid, gid := strconv.Itoa(int(owner.Uid)), strconv.Itoa(int(owner.Gid))
	_, isInGroup := a.Groups[gid]
	own, groupBit := bit, bit<<3
	switch {
	case uid == a.UID:
		own = bit << 6
	case isInGroup:
		own = groupBit
	}
	switch mode := info.Mode().Perm(); {
	case mode&own != 0:
		return ""
	case mode&groupBit == 0 || uid == a.UID:
		return fmt.Sprintf("%s has the mode %o, so give one of that user's groups access to it", path, mode)
	case gid == "0": // that group has far more rights
		return "run the queue manager with one of that user's groups, and change the group of " + path + " to that group"
	}
	return "add that user to the group " + account.GroupName(gid)
}
