package caller

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/util/platform"
)

// tableReads limits the searches for one socket. The kernel may skip a line while other sockets open and close.
const tableReads = 3

// owner finds the user of the caller's socket. uid is blank if the socket is closed already.
func (c Caller) owner() (uid string, isListed bool) {
	if id, ok := platform.TCPOwner(c.Remote, c.Local); ok {
		return strconv.Itoa(id), true
	}
	return c.ownerInTables()
}

// ownerInTables takes milliseconds, but also works in a container or a unit without netlink.
func (c Caller) ownerInTables() (uid string, isListed bool) {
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
