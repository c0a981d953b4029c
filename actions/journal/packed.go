package journal

import (
	"bytes"
	"compress/bzip2"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"weak"
)

// packedExtensions are those of the compressors that logrotate knows.
const packedExtensions = "gz|bz2|xz|zst|lz4|zip|Z"

var packedName = regexp.MustCompile(`\.(` + packedExtensions + `)$`)

// linesOf returns the content of a file from its start, unpacked if necessary.
func linesOf(f *os.File) (io.Reader, error) {
	content := io.NewSectionReader(f, 0, math.MaxInt64)
	switch extension := filepath.Ext(f.Name()); {
	case extension == ".gz":
		return gzip.NewReader(content)
	case extension == ".bz2":
		return bzip2.NewReader(content), nil
	case packedName.MatchString(extension):
		return nil, errors.New("only gzip and bzip2 are supported")
	}
	return content, nil
}

// seekableFile is a file of the journal, as its readers need it.
type seekableFile interface {
	io.ReadSeekCloser
	io.ReaderAt
}

// openFile opens a file of the journal. It unpacks a compressed one into memory.
func openFile(path string) (seekableFile, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if !packedName.MatchString(path) {
		return f, nil
	}
	defer f.Close()
	content, err := unpack(f)
	if err != nil {
		return nil, err
	}
	return unpackedFile{bytes.NewReader(content.lines), content}, nil
}

type unpackedFile struct {
	*bytes.Reader
	content *unpacked // keeps lastUnpacked valid
}

func (unpackedFile) Close() error { return nil }

type unpacked struct {
	of    fs.FileInfo
	lines []byte
}

// lastUnpacked saves unpacking a file again for each page. It is weak, so that an idle daemon keeps no such memory.
var lastUnpacked struct {
	sync.Mutex
	content weak.Pointer[unpacked]
}

// maxUnpacked is never reached by a file of the journal, which rotates before.
const maxUnpacked = maxFileSize + maxLine

func unpack(f *os.File) (*unpacked, error) {
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	lastUnpacked.Lock()
	defer lastUnpacked.Unlock()
	if last := lastUnpacked.content.Value(); last != nil && os.SameFile(last.of, info) && last.of.ModTime().Equal(info.ModTime()) {
		return last, nil
	}
	r, err := linesOf(f)
	if err != nil {
		return nil, unreadableArchive(f.Name(), err)
	}
	lines, err := io.ReadAll(io.LimitReader(r, maxUnpacked+1))
	if len(lines) > maxUnpacked {
		err = fmt.Errorf("it has more than %d MB", maxUnpacked>>20)
	}
	if err != nil {
		return nil, unreadableArchive(f.Name(), err)
	}
	content := &unpacked{info, lines}
	lastUnpacked.content = weak.Make(content)
	return content, nil
}

func unreadableArchive(path string, err error) error {
	return fmt.Errorf("cannot read %s: %w; unpack it, or move it away", path, err)
}
