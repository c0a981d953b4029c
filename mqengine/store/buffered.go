package store

import (
	"bufio"
	"errors"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// tableBuffer is the number of table bytes written per system call.
const tableBuffer = 128 << 10

// bufferedTables buffers writes to tables, because the database makes a system call for every 4 KiB block.
// Larger blocks would also save calls, but a damaged block would then lose more messages.
type bufferedTables struct{ vfs.FS }

func (fs bufferedTables) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := fs.FS.Create(name, c)
	if err != nil || !isTable(name) {
		return f, err
	}
	return &bufferedFile{File: f, buffer: bufio.NewWriterSize(f, tableBuffer)}, nil
}

// bufferedFile is a table that is being written. The database only appends to it, and
// opens it again to read.
type bufferedFile struct {
	vfs.File
	buffer *bufio.Writer
}

func (f *bufferedFile) Write(b []byte) (int, error) { return f.buffer.Write(b) }
func (f *bufferedFile) Sync() error                 { return errors.Join(f.buffer.Flush(), f.File.Sync()) }
func (f *bufferedFile) SyncData() error             { return errors.Join(f.buffer.Flush(), f.File.SyncData()) }
func (f *bufferedFile) Close() error                { return errors.Join(f.buffer.Flush(), f.File.Close()) }

func (f *bufferedFile) SyncTo(length int64) (bool, error) {
	if err := f.buffer.Flush(); err != nil {
		return false, err
	}
	return f.File.SyncTo(length)
}
