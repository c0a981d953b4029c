// Package body declares ID and Ref, which refer to message bodies. They have a package of their own, so that
// programs can use them without linking the store.
package body

// ID identifies a body. It is unique for the life of a queue manager. 0 means no body.
type ID uint64

// Ref refers to a message body by ID and length in bytes. The state machines use only references; package
// mqengine holds the bytes.
type Ref struct {
	ID  ID
	Len int
}
