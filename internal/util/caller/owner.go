package caller

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/util/platform"
)

// tableReads limits the searches for one socket. The kernel may skip a line while other sockets open and close.
const tableReads = 3

// owner finds the user of the caller's socket. uid is blank if the socket is closed already, or is not on this host.
func (c Caller) owner() (uid string, err error) {
	if id, ok := platform.TCPOwner(c.Remote, c.Local); ok {
		return strconv.Itoa(id), nil
	}
	return c.ownerInTables()
}

// ownerInTables takes milliseconds, but also works in a container or a unit without netlink.
func (c Caller) ownerInTables() (uid string, err error) {
	for range tableReads {
		for _, table := range []string{"tcp", "tcp6"} {
			line, err := findLine("/proc/self/net/"+table, ": "+tableAddress(c.Remote, table)+" "+tableAddress(c.Local, table)+" ")
			if err != nil && !errors.Is(err, fs.ErrNotExist) { // a host without IPv6 has one table
				return "", err
			}
			if line != "" {
				const uidColumn, inodeColumn = 7, 9
				if f := strings.Fields(line); len(f) > inodeColumn && f[inodeColumn] != "0" { // a closed socket shows the user 0
					uid = f[uidColumn]
				}
				return uid, nil
			}
		}
	}
	return "", nil
}

func findLine(path, part string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	lines := bufio.NewScanner(f)
	for lines.Scan() {
		if line := lines.Text(); strings.Contains(line, part) {
			return line, nil
		}
	}
	return "", lines.Err()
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
