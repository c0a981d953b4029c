// Package descriptors keeps connections from using up the file descriptors of the process.
//
// The kernel gives each new socket the lowest free number. A connection whose number is too near the limit is closed,
// so the highest numbers stay for the store. This needs no count that all ports would have to share.
package descriptors
