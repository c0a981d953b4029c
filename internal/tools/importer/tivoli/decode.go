package tivoli

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/unicode"

	"github.com/situationd/situationd/internal/util/textfile"
)

var declared = regexp.MustCompile(`^\s*<\?xml[^>]*\bencoding\s*=\s*["']([^"']+)["']`)

// decode returns the text of a file in UTF-8, in UTF-16 with or without a byte order mark, or in the code
// page that the XML declaration names. Any other file that names no code page is read as Windows-1252, and
// remark reports that.
func decode(data []byte) (text, remark string, err error) {
	if littleEndian, ok := textfile.DetectUTF16(data); ok {
		out, err := unicode.UTF16(unicode.Endianness(littleEndian), unicode.UseBOM).NewDecoder().Bytes(data)
		return string(out), "", err
	}
	data = bytes.TrimPrefix(data, []byte("\ufeff"))
	data = bytes.TrimRight(data, "\x00\x1a") // DOS end-of-file markers
	name := ""
	if m := declared.FindSubmatch(data); m != nil {
		name = string(m[1])
	}
	page := codePage(name)
	switch {
	case page != nil:
		out, err := page.NewDecoder().Bytes(data)
		return string(out), "", err
	case utf8.Valid(data):
		return string(data), "", nil
	case name != "" && !strings.HasPrefix(strings.ToUpper(name), "UTF"):
		return "", "", fmt.Errorf("its encoding %s is not known here; save it as UTF-8", name)
	}
	out, err := charmap.Windows1252.NewDecoder().Bytes(data)
	return string(out), "it is not UTF-8, and was read as Windows-1252", err
}

// codePage returns the single-byte or double-byte encoding with this name, or nil if it is unknown or a
// Unicode encoding.
func codePage(name string) encoding.Encoding {
	if name == "" || strings.HasPrefix(strings.ToUpper(name), "UTF") {
		return nil // decode detects Unicode from the bytes
	}
	if page, err := htmlindex.Get(name); err == nil {
		return page
	}
	if page, err := ianaindex.IANA.Encoding(name); err == nil && page != nil {
		return page
	}
	return nil
}
