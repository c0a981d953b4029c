//go:build !s390x

package main

import (
	"fmt"
	"syscall"
	"unsafe"
)

// saOnStack is SA_ONSTACK, which makes a handler run on the signal stack of its thread.
const saOnStack = 0x08000000

// sigaction is the kernel's structure on amd64, arm64 and ppc64le.
type sigaction struct {
	handler  uintptr
	flags    uint64
	restorer uintptr
	mask     uint64
}

// fixSignalStack adds SA_ONSTACK to the four signal handlers that the library installs while a
// connection is open. Without the flag, the Go runtime aborts at the next nil dereference, even one
// that would be recovered. The handlers, masks and other flags are unchanged.
func fixSignalStack() error {
	for _, sig := range []syscall.Signal{syscall.SIGSEGV, syscall.SIGBUS, syscall.SIGFPE, syscall.SIGILL} {
		var a sigaction
		if err := rtSigaction(sig, nil, &a); err != nil {
			return err
		}
		if a.handler <= 1 || a.flags&saOnStack != 0 { // SIG_DFL and SIG_IGN have no handler
			continue
		}
		a.flags |= saOnStack
		if err := rtSigaction(sig, &a, nil); err != nil {
			return err
		}
	}
	return nil
}

func rtSigaction(sig syscall.Signal, set, old *sigaction) error {
	_, _, e := syscall.RawSyscall6(syscall.SYS_RT_SIGACTION, uintptr(sig), uintptr(unsafe.Pointer(set)), uintptr(unsafe.Pointer(old)), 8, 0, 0)
	if e != 0 {
		return fmt.Errorf("sigaction of %v: %w", sig, e)
	}
	return nil
}
