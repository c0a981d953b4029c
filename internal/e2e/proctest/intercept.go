package proctest

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"syscall"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Call is a system call that a process is about to make. It has had no effect yet.
type Call struct {
	// Number is one of interceptedCalls.
	Number int
	// Own is true if the spawned process makes the call, and false if one of its descendants does.
	Own bool
	// File is the file being written or synced, or the program being run. It is a path, or a name such as
	// socket:[4711].
	File string
	// Data is the start of the data being written, and At is the file offset of a pwrite.
	Data []byte
	At   int64
}

// interceptedCalls are the system calls by which a process affects files, sockets and other programs.
var interceptedCalls = []int{unix.SYS_WRITE, unix.SYS_PWRITE64, unix.SYS_FSYNC, unix.SYS_FDATASYNC, unix.SYS_EXECVE}

// maxCallData limits the length of Call.Data.
const maxCallData = 64 << 10

// stopsVariable is set in the environment of a test binary that must install the filter and exec another program.
const stopsVariable = "PROCTEST_STOPS"

// ExecIntercepted must be called first in the TestMain of a package that uses SpawnIntercepted. In a process
// that SpawnIntercepted started, it installs the seccomp filter, execs the command and does not return.
func ExecIntercepted() {
	if os.Getenv(stopsVariable) == "" {
		return
	}
	runtime.LockOSThread() // the filter applies to this thread, and execve keeps it
	err := execIntercepted()
	fmt.Fprintln(os.Stderr, "stops:", err)
	os.Exit(3)
}

func execIntercepted() error {
	if err := os.Unsetenv(stopsVariable); err != nil {
		return err
	}
	listener, err := installFilter()
	if err != nil {
		return err
	}
	const toParent = 3 // the first of ExtraFiles
	if err := unix.Sendmsg(toParent, []byte{0}, unix.UnixRights(listener), nil, 0); err != nil {
		return err
	}
	if err := errors.Join(unix.Close(listener), unix.Close(toParent)); err != nil {
		return err
	}
	return syscall.Exec(os.Args[1], os.Args[2:], os.Environ())
}

// installFilter installs a seccomp filter that suspends each of interceptedCalls until it gets a reply on the
// returned descriptor.
func installFilter() (listener int, err error) {
	const load, jumpEqual, ret = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, unix.BPF_RET | unix.BPF_K
	filter := []unix.SockFilter{{Code: load, K: 0}} // the call's number
	for i, number := range interceptedCalls {
		filter = append(filter, unix.SockFilter{Code: jumpEqual, K: uint32(number), Jt: uint8(len(interceptedCalls) - i)})
	}
	filter = append(filter,
		unix.SockFilter{Code: ret, K: unix.SECCOMP_RET_ALLOW},
		unix.SockFilter{Code: ret, K: unix.SECCOMP_RET_USER_NOTIF})
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return 0, fmt.Errorf("prctl: %w", err)
	}
	prog := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	// With WAIT_KILLABLE_RECV, nonfatal signals do not interrupt a call whose notification has been received.
	// Otherwise the call would restart and be reported twice.
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&prog)))
	if errno != 0 {
		return 0, fmt.Errorf("seccomp: %w", errno)
	}
	return int(fd), nil
}

// SpawnIntercepted is like Spawn, but calls shouldKill before each write, sync or exec of the process and its
// descendants. If shouldKill returns true, the process is killed with SIGKILL before it can make the call.
// Its children keep running.
//
// shouldKill is called from one goroutine, and never after the process and all its children have exited.
// The test is skipped if the kernel lacks seccomp user notification.
func SpawnIntercepted(tb testing.TB, cmd *exec.Cmd, shouldKill func(Call) (kill bool)) *Process {
	tb.Helper()
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		tb.Fatal(err)
	}
	ours, theirs := os.NewFile(uintptr(pair[0]), "stops"), os.NewFile(uintptr(pair[1]), "stops")
	defer ours.Close()
	self, err := os.Executable()
	if err != nil {
		tb.Fatal(err)
	}
	cmd.Args = append([]string{self, cmd.Path}, cmd.Args...)
	cmd.Path = self
	cmd.Env = append(cmd.Env, stopsVariable+"=1")
	cmd.ExtraFiles = []*os.File{theirs}
	p := Spawn(tb, cmd)
	theirs.Close()
	listener, err := receiveFD(ours)
	if err != nil {
		<-p.ended
		tb.Skipf("the kernel cannot intercept system calls: %v: %s", err, p.stderr.String())
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer unix.Close(listener)
		serveNotifications(listener, p, shouldKill)
	}()
	tb.Cleanup(func() {
		p.Kill()
		<-done
	})
	return p
}

// receiveFD receives a file descriptor over a Unix socket.
func receiveFD(from *os.File) (fd int, err error) {
	conn, err := net.FileConn(from)
	if err != nil {
		return 0, err
	}
	defer conn.Close()
	uc, ok := conn.(*net.UnixConn)
	if !ok {
		return 0, fmt.Errorf("the connection is a %T, want a Unix socket", conn)
	}
	data, rights := make([]byte, 1), make([]byte, unix.CmsgSpace(4))
	_, n, _, _, err := uc.ReadMsgUnix(data, rights)
	if err != nil {
		return 0, err
	}
	messages, err := unix.ParseSocketControlMessage(rights[:n])
	if err != nil || len(messages) != 1 {
		return 0, fmt.Errorf("no descriptor was sent: %w", err)
	}
	fds, err := unix.ParseUnixRights(&messages[0])
	if err != nil {
		return 0, err
	}
	return fds[0], nil
}

// seccompNotif and seccompNotifResp mirror the kernel's seccomp_notif and seccomp_notif_resp.
type seccompNotif struct {
	id         uint64
	pid, flags uint32
	nr         int32
	arch       uint32
	ip         uint64
	args       [6]uint64
}

type seccompNotifResp struct {
	id    uint64
	val   int64
	error int32
	flags uint32
}

// serveNotifications replies to seccomp notifications until all filtered processes have exited.
func serveNotifications(listener int, p *Process, shouldKill func(Call) bool) {
	for {
		poll := []unix.PollFd{{Fd: int32(listener), Events: unix.POLLIN}}
		if _, err := unix.Poll(poll, -1); err != nil && !errors.Is(err, unix.EINTR) {
			return
		}
		if poll[0].Revents&unix.POLLIN == 0 {
			if poll[0].Revents != 0 {
				return
			}
			continue
		}
		var n seccompNotif
		if ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&n)) != 0 {
			continue // the calling process has exited
		}
		if shouldKill(callOf(&n, p.cmd.Process.Pid)) {
			p.Kill()
		}
		a := seccompNotifResp{id: n.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
		ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&a)) // the calling process may have exited
	}
}

func ioctl(fd int, request uintptr, arg unsafe.Pointer) syscall.Errno {
	_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), request, uintptr(arg))
	return errno
}

// callOf builds a Call from a notification and the caller's entries in /proc.
func callOf(n *seccompNotif, own int) Call {
	proc := "/proc/" + strconv.Itoa(int(n.pid))
	_, err := os.Stat("/proc/" + strconv.Itoa(own) + "/task/" + strconv.Itoa(int(n.pid)))
	c := Call{Number: int(n.nr), Own: err == nil}
	if c.Number == unix.SYS_EXECVE {
		path := readMemory(proc, n.args[0], 4096)
		for i, b := range path {
			if b == 0 {
				path = path[:i]
				break
			}
		}
		c.File = string(path)
		return c
	}
	c.File, _ = os.Readlink(proc + "/fd/" + strconv.FormatUint(n.args[0], 10)) // empty if the descriptor is closed
	if c.Number == unix.SYS_WRITE || c.Number == unix.SYS_PWRITE64 {
		c.Data = readMemory(proc, n.args[1], int(min(n.args[2], maxCallData)))
		c.At = int64(n.args[3])
	}
	return c
}

// readMemory reads up to size bytes at an address in the memory of a process.
func readMemory(proc string, at uint64, size int) []byte {
	f, err := os.Open(proc + "/mem")
	if err != nil {
		return nil
	}
	defer f.Close()
	buf := make([]byte, size)
	n, _ := f.ReadAt(buf, int64(at)) // a short read is enough
	return buf[:n]
}
