package platform

import (
	"bytes"
	"encoding/binary"
	"net/netip"

	"golang.org/x/sys/unix"
)

// socketID, diagRequest and diagReply are the messages of sock_diag(7). Ports and addresses are in network byte order.
type (
	socketID struct {
		LocalPort, RemotePort [2]byte
		Local, Remote         [16]byte
		Interface             uint32
		Cookie                uint64
	}
	diagRequest struct {
		Header                 unix.NlMsghdr
		Family, Protocol, _, _ uint8
		States                 uint32
		ID                     socketID
	}
	diagReply struct {
		Header              unix.NlMsghdr
		_, State, _, _      uint8
		ID                  socketID
		_, _, _, UID, Inode uint32
	}
)

// TCPOwner returns the user of the open TCP socket with these addresses. It returns false if there is none, or if the
// process may not use netlink.
func TCPOwner(local, remote netip.AddrPort) (uid int, ok bool) {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return 0, false
	}
	defer func() { _ = unix.Close(fd) }() // nothing is buffered
	request := diagRequest{Family: unix.AF_INET6, Protocol: unix.IPPROTO_TCP, ID: socketID{Cookie: ^uint64(0)}}
	request.Header = unix.NlMsghdr{Len: uint32(binary.Size(request)), Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST}
	if local.Addr().Is4() {
		request.Family = unix.AF_INET
	}
	binary.BigEndian.PutUint16(request.ID.LocalPort[:], local.Port())
	binary.BigEndian.PutUint16(request.ID.RemotePort[:], remote.Port())
	copy(request.ID.Local[:], local.Addr().AsSlice())
	copy(request.ID.Remote[:], remote.Addr().AsSlice())
	message, _ := binary.Append(nil, binary.NativeEndian, request) // all fields have a fixed size
	if _, err := unix.Write(fd, message); err != nil {
		return 0, false
	}
	buffer := make([]byte, 512)
	n, err := unix.Read(fd, buffer) // the kernel has answered during the write
	var reply diagReply
	if err != nil || binary.Read(bytes.NewReader(buffer[:n]), binary.NativeEndian, &reply) != nil {
		return 0, false
	}
	// Without such a connection, the kernel returns a listener on the port. A closed socket has no inode.
	return int(reply.UID), reply.Header.Type == unix.SOCK_DIAG_BY_FAMILY && reply.State != unix.BPF_TCP_LISTEN && reply.Inode != 0
}
