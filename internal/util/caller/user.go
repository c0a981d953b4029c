package caller

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"os/user"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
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
		return fmt.Errorf("the user of the connection from %s is not in /proc/net/tcp; use a login", c.Remote)
	case uid == "0" || uid == strconv.Itoa(os.Geteuid()):
		return nil
	}
	u, err := user.LookupId(uid)
	if err != nil {
		return fmt.Errorf("the user id %s has no account on this host; run the program as a user who may open qm.sock, or use a login", uid)
	}
	if !MayOpen(u, socket) {
		return fmt.Errorf("the user %s may not open qm.sock; add that user to the group %s, or use a login", u.Username, groupOf(socket))
	}
	return nil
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

// tableReads limits the searches for one socket. The kernel may skip a line while other sockets open and close.
const tableReads = 3

// owner finds the caller's socket in the kernel's tables. uid is blank if the socket is closed already.
// NETLINK_SOCK_DIAG would be quicker, but many containers and units lack it.
func (c Caller) owner() (uid string, isListed bool) {
	for range tableReads {
		for _, table := range []string{"tcp", "tcp6"} {
			if line := findLine("/proc/self/net/"+table, ": "+tableAddress(c.Remote, table)+" "+tableAddress(c.Local, table)+" "); line != "" {
				const uidColumn, inodeColumn = 7, 9
				if f := strings.Fields(line); len(f) > inodeColumn && f[inodeColumn] != "0" { // a closed socket shows the user 0
					uid = f[uidColumn]
				}
				return uid, true
			}
		}
	}
	return "", false
}

func findLine(path, part string) string {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		if line := lines.Text(); strings.Contains(line, part) {
			return line
		}
	}
	return ""
}

// tableAddress writes an address as the table does: in words of 32 bits, in the machine's byte order.
func tableAddress(a netip.AddrPort, table string) (text string) {
	ip := a.Addr()
	if table == "tcp6" {
		ip = netip.AddrFrom16(ip.As16())
	}
	for word := range slices.Chunk(ip.AsSlice(), 4) {
		text += fmt.Sprintf("%08X", binary.NativeEndian.Uint32(word))
	}
	return fmt.Sprintf("%s:%04X", text, a.Port())
}
