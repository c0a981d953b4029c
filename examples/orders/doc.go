// Package orders is a small application that uses queues. docs/engine/library.md shows how to test it with an
// embedded queue manager.
package orders
