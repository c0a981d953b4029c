package statedb

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"io"
)

// bbolt trusts its file. It follows page numbers and lengths through mapped memory, so a
// damaged file can make it read foreign memory, recurse without end or allocate any amount.
// No recover helps against these, and Tx.Check has the same weakness. checkPages therefore
// reads the structure with ordinary reads before bbolt uses it.

// Version 2 of bbolt's format. Numbers are in the byte order of the host.
const (
	boltMagic    = 0xED0CDAED
	headerSize   = 16 // size of a page header, of an element and of a bucket header
	metaSize     = 64
	branchPage   = 0x01
	leafPage     = 0x02
	freelistPage = 0x10
	bucketValue  = 0x01
	longFreelist = 0xffff // marks a count that is too large for the header and is stored as the first entry

	minPageSize, maxPageSize = 1 << 10, 1 << 20
	maxTreeDepth             = 64
)

func u16(b []byte) uint64 { return uint64(binary.NativeEndian.Uint16(b)) }

func u32(b []byte) uint64 { return uint64(binary.NativeEndian.Uint32(b)) }

func u64(b []byte) uint64 { return binary.NativeEndian.Uint64(b) }

func damageError(format string, args ...any) error {
	return fmt.Errorf("%w (%s)", ErrDamaged, fmt.Sprintf(format, args...))
}

// pageChecker visits each page at most once, so the file's size limits its time and memory.
type pageChecker struct {
	file     io.ReaderAt
	pageSize uint64
	visited  []bool
}

// checkPages checks the structure of a state file, and returns the number of its last transaction.
func checkPages(file io.ReaderAt, size int64) (txID uint64, err error) {
	meta, err := newestMeta(file, uint64(size))
	if err != nil {
		return 0, err
	}
	pageSize := u32(meta[8:])
	root := u64(meta[16:])
	freelist := u64(meta[32:])
	pages := u64(meta[40:])
	if present := uint64(size) / pageSize; present < pages {
		return 0, damageError("the file ends after %d of %d pages", present, pages)
	}
	c := pageChecker{file: file, pageSize: pageSize, visited: make([]bool, pages)}
	if err := c.checkFreelist(freelist); err != nil {
		return 0, err
	}
	return u64(meta[48:]), c.checkTree(root, nil, 0)
}

// newestMeta chooses between the first two pages as bbolt does. A power failure can leave one
// with a wrong checksum, but cannot change the fields that every write repeats.
func newestMeta(file io.ReaderAt, size uint64) (newest []byte, _ error) {
	pageSize := uint64(minPageSize)
	for id := range uint64(2) {
		if size < 2*pageSize {
			return nil, damageError("the file has only %d bytes", size)
		}
		meta := make([]byte, metaSize)
		if _, err := file.ReadAt(meta, int64(id*pageSize+headerSize)); err != nil {
			return nil, err
		}
		if id == 0 {
			pageSize = u32(meta[8:])
		}
		if u32(meta) != boltMagic || u32(meta[8:]) != pageSize || pageSize < minPageSize || pageSize > maxPageSize {
			return nil, overwrittenError(id)
		}
		sum := fnv.New64a()
		sum.Write(meta[:56])
		if sum.Sum64() == u64(meta[56:]) && (newest == nil || u64(meta[48:]) > u64(newest[48:])) {
			newest = meta
		}
	}
	if newest == nil {
		return nil, overwrittenError(0)
	}
	return newest, nil
}

func overwrittenError(id uint64) error { return damageError("page %d is overwritten", id) }

// markVisited marks a page as visited. A page that is out of range or referenced twice is damage.
func (c *pageChecker) markVisited(id uint64) error {
	if id < 2 || id >= uint64(len(c.visited)) || c.visited[id] {
		return damageError("a reference to page %d is wrong", id)
	}
	c.visited[id] = true
	return nil
}

// read returns a page together with its overflow pages.
func (c *pageChecker) read(id uint64) ([]byte, error) {
	if err := c.markVisited(id); err != nil {
		return nil, err
	}
	page := make([]byte, c.pageSize)
	if _, err := c.file.ReadAt(page, int64(id*c.pageSize)); err != nil {
		return nil, err
	}
	if u64(page) != id {
		return nil, overwrittenError(id)
	}
	overflow := u32(page[12:])
	for i := range overflow {
		if err := c.markVisited(id + 1 + i); err != nil {
			return nil, err
		}
	}
	page = append(page, make([]byte, overflow*c.pageSize)...)
	_, err := c.file.ReadAt(page[c.pageSize:], int64((id+1)*c.pageSize))
	return page, err
}

func (c *pageChecker) checkFreelist(id uint64) error {
	page, err := c.read(id)
	if err != nil {
		return err
	}
	count, ids := u16(page[10:]), page[headerSize:]
	if count == longFreelist {
		count, ids = u64(ids), ids[8:]
	}
	if u16(page[8:]) != freelistPage || count > uint64(len(ids)/8) {
		return overwrittenError(id)
	}
	for i := range count {
		if err := c.markVisited(u64(ids[8*i:])); err != nil {
			return err
		}
	}
	return nil
}

// checkTree checks a page and all pages below it. No key may be less than minKey.
func (c *pageChecker) checkTree(id uint64, minKey []byte, depth int) error {
	page, err := c.read(id)
	if err != nil {
		return err
	}
	return c.checkNode(id, page, minKey, depth)
}

// checkNode checks the elements of a page, or of a small bucket that is stored inside page id.
func (c *pageChecker) checkNode(id uint64, page, minKey []byte, depth int) error {
	kind, count := u16(page[8:]), u16(page[10:])
	end := headerSize * (1 + count) // keys and values follow the elements without gaps
	isValidKind := kind == leafPage || (kind == branchPage && count != 0)
	if depth > maxTreeDepth || end > uint64(len(page)) || !isValidKind {
		return overwrittenError(id)
	}
	for at := uint64(headerSize); at <= headerSize*count; at += headerSize {
		element := page[at:]
		start := at + u32(element)
		keySize := u32(element[4:])
		var valueSize uint64
		if kind == leafPage {
			start = at + u32(element[4:])
			keySize = u32(element[8:])
			valueSize = u32(element[12:])
		}
		if start != end || keySize == 0 || start+keySize+valueSize > uint64(len(page)) {
			return overwrittenError(id)
		}
		end += keySize + valueSize
		key := page[start : start+keySize]
		var err error
		switch {
		case bytes.Compare(key, minKey) < 0:
			err = overwrittenError(id)
		case kind == branchPage:
			err = c.checkTree(u64(element[8:]), key, depth+1)
		case u32(element)&bucketValue != 0:
			err = c.checkBucket(id, page[start+keySize:end], depth+1)
		}
		if err != nil {
			return err
		}
		minKey = key
	}
	return nil
}

// checkBucket checks a bucket value. The value is the number of the root page, or 0 followed by an
// inline leaf.
func (c *pageChecker) checkBucket(id uint64, value []byte, depth int) error {
	switch {
	case len(value) == headerSize:
		return c.checkTree(u64(value), nil, depth)
	case len(value) < 2*headerSize || u64(value) != 0 || u64(value[headerSize:]) != 0 || u16(value[headerSize+8:]) != leafPage:
		return overwrittenError(id)
	}
	return c.checkNode(id, value[headerSize:], nil, depth)
}
