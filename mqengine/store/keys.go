package store

import "encoding/binary"

// Keys begin with their Space, so that a restart reads records and headers without touching a body.
// Numbers are big-endian, so that keys sort in queue order.
const (
	messageKeyLen = 1 + 4 + 8
	bodyKeyLen    = 1 + 8
)

// spaceMeta holds the store's own metadata.
const spaceMeta Space = 0

// epochKey is the key of the epoch, the number of times that the store was loaded.
var epochKey = []byte{byte(spaceMeta), 'e'}

// epochShift leaves 2^40 body numbers to each load and 2^24 loads to a store.
const epochShift = 40

func appendRecordKey(b []byte, key string) []byte {
	return append(append(b, byte(SpaceRecord)), key...)
}

func appendMessageKey(b []byte, queue uint32, seq uint64) []byte {
	b = append(b, byte(SpaceMessage))
	b = binary.BigEndian.AppendUint32(b, queue)
	return binary.BigEndian.AppendUint64(b, seq)
}

func appendBodyKey(b []byte, id BodyID) []byte {
	return binary.BigEndian.AppendUint64(append(b, byte(SpaceBody)), uint64(id))
}

// bounds returns the first key of the space and the first key after it.
func (s Space) bounds() (lower, upper []byte) {
	return []byte{byte(s)}, []byte{byte(s) + 1}
}
