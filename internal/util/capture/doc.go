// Package capture runs a process and copies all of its output, without waiting for a child that keeps the pipes open.
//
// The pipes of exec.Cmd drop unread output after WaitDelay, so a host that stalls just after the exit of a process
// would lose the output. Each pipe has one goroutine, which writes no output after the wait for the process has
// returned. It ends then, unless it has a slot of the caller's Drains: in that case it ends with the last child.
package capture
