package store

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"math/bits"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// A Pebble blob file ends in a footer. It starts with a masked checksum of its other bytes and ends in a
// magic number.
const (
	blobFooterLen = 38
	crcMask       = 0xa282ead8
)

var errBlobFooter = errors.New("the end of the file was changed or is missing")

// checkBlobFooter verifies the footer of a blob file before the database reads it. A damaged footer makes
// the database panic in one of its own goroutines.
func checkBlobFooter(f vfs.File) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if info.Size() < blobFooterLen {
		return &damageError{errBlobFooter}
	}
	var b [blobFooterLen]byte
	if _, err := f.ReadAt(b[:], info.Size()-blobFooterLen); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	sum := crc32.Checksum(b[4:], castagnoli)
	if binary.LittleEndian.Uint32(b[:]) != bits.RotateLeft32(sum, -15)+crcMask {
		return &damageError{errBlobFooter}
	}
	return nil
}
