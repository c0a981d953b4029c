// Package program runs the programs that rules name.
//
// A Runner runs only the files on its allow list. Each program gets its own process group, and
// inherits nothing from the daemon's environment. The Runner ends the group after a timeout. It also
// finds programs that an earlier process of the daemon left behind.
//
// Run starts one goroutine and waits for it. If a program leaves a child running, the Runner discards that child's
// output until the child ends. It does so for up to 256 pipes, and closes any further one.
package program
