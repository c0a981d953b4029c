package caller

import (
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"syscall"
)

// CheckUser returns an error if the caller is a process of this host whose user may not open the socket file.
// Only Linux shows the owner of a TCP socket, so other systems admit every user.
func (c Caller) CheckUser(socket string) error {
	if runtime.GOOS != "linux" || !c.Remote.IsValid() {
		return nil
	}
	uid, isListed := c.owner()
	switch {
	case !isListed && c.IsOtherHost():
		return nil
	case uid == "":
		return fmt.Errorf("the user of the connection from %s is unknown to the kernel; use a login", c.Remote)
	case uid == "0" || uid == strconv.Itoa(os.Geteuid()):
		return nil
	}
	u, err := user.LookupId(uid)
	if err != nil {
		return fmt.Errorf("the user id %s has no account on this host; run the program as a user who may open qm.sock, or use a login", uid)
	}
	switch group := groupOf(socket); {
	case MayOpen(u, socket):
		return nil
	case group == "root": // that group has far more rights
		return fmt.Errorf("the user %s may not open qm.sock; run the queue manager with a group that the user has, or use a login", u.Username)
	default:
		return fmt.Errorf("the user %s may not open qm.sock; add that user to the group %s, or use a login", u.Username, group)
	}
}

// The permission bits that a connection to a socket file needs.
const (
	mayWrite  = 0o2
	maySearch = 0o1
)

// MayOpen reports whether the modes of a socket file and of its folders admit a user. The process's own user and root
// are always admitted.
func MayOpen(u *user.User, socket string) bool {
	if u.Uid == "0" || u.Uid == strconv.Itoa(os.Geteuid()) {
		return true
	}
	groups, _ := u.GroupIds() // without them, only the bits for others count
	allows := func(path string, bit os.FileMode) bool {
		info, err := os.Stat(path)
		if err != nil {
			return false
		}
		switch uid, gid := ownerOf(info); {
		case uid == u.Uid:
			bit <<= 6
		case slices.Contains(groups, gid):
			bit <<= 3
		}
		return info.Mode()&bit != 0
	}
	path, _ := filepath.Abs(socket) // a blank path allows nothing
	isAllowed := socket != "" && allows(path, mayWrite)
	for isAllowed && path != "/" {
		path = filepath.Dir(path)
		isAllowed = allows(path, maySearch)
	}
	return isAllowed
}

func ownerOf(info os.FileInfo) (uid, gid string) {
	st := info.Sys().(*syscall.Stat_t)
	return strconv.Itoa(int(st.Uid)), strconv.Itoa(int(st.Gid))
}

func groupOf(socket string) string {
	gid := strconv.Itoa(os.Getegid())
	if info, err := os.Stat(socket); err == nil {
		_, gid = ownerOf(info)
	}
	if g, err := user.LookupGroupId(gid); err == nil {
		return g.Name
	}
	return gid
}
