package textfile

import (
	"bytes"
	"encoding/binary"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

const byteOrderMark = "\ufeff"

// Unicode converts UTF-16, as PowerShell writes it, to UTF-8 and removes a byte order mark. It leaves other
// bytes unchanged, so that a password is not altered.
func Unicode(data []byte) []byte {
	if littleEndian, ok := DetectUTF16(data); ok && len(data)%2 == 0 {
		var order binary.ByteOrder = binary.BigEndian
		if littleEndian {
			order = binary.LittleEndian
		}
		units := make([]uint16, len(data)/2)
		for i := range units {
			units[i] = order.Uint16(data[2*i:])
		}
		data = []byte(string(utf16.Decode(units)))
	}
	return bytes.TrimPrefix(data, []byte(byteOrderMark))
}

// Decode returns the text of a file in UTF-8, UTF-16 or Windows-1252, which older editors use. legacy is true
// for Windows-1252, which is only a guess because that encoding has no marker.
func Decode(data []byte) (text string, legacy bool) {
	data = bytes.TrimSuffix(Unicode(data), []byte("\x1a")) // the DOS end-of-file marker
	if utf8.Valid(data) || !isLegacy(data) {
		return string(data), false
	}
	var b strings.Builder
	for _, c := range data {
		if c >= 0x80 && c < 0xa0 {
			b.WriteRune(windows1252[c-0x80])
		} else {
			b.WriteRune(rune(c))
		}
	}
	return b.String(), true
}

// DetectUTF16 recognizes UTF-16 and its byte order from the first bytes of a file: by the byte
// order mark, or by the first characters, which are ASCII in every file that situationd reads.
func DetectUTF16(b []byte) (littleEndian, ok bool) {
	secondIsLittleEndian := len(b) < 4 || (b[2] != 0 && b[3] == 0)
	secondIsBigEndian := len(b) < 4 || (b[2] == 0 && b[3] != 0)
	switch {
	case len(b) < 2:
	case b[0] == 0xff && b[1] == 0xfe, b[0] != 0 && b[1] == 0 && secondIsLittleEndian:
		return true, true
	case b[0] == 0xfe && b[1] == 0xff, b[0] == 0 && b[1] != 0 && secondIsBigEndian:
		return false, true
	}
	return false, false
}

// isLegacy reports whether bytes that are not valid UTF-8 can be Windows-1252. Text that contains any
// well-formed multi-byte character counts as damaged UTF-8 instead.
func isLegacy(data []byte) bool {
	for len(data) > 0 {
		r, size := utf8.DecodeRune(data)
		if size > 1 {
			return false
		}
		c := data[0]
		isUnassigned := r == utf8.RuneError && c < 0xa0 && windows1252[c-0x80] == 0
		isControl := c < ' ' && c != '\t' && c != '\n' && c != '\r'
		if isUnassigned || isControl {
			return false
		}
		data = data[size:]
	}
	return true
}

// windows1252 maps the bytes 0x80 to 0x9f to characters. Undefined bytes map to 0.
var windows1252 = [32]rune{
	'€', 0, '‚', 'ƒ', '„', '…', '†', '‡', 'ˆ', '‰', 'Š', '‹', 'Œ', 0, 'Ž', 0,
	0, '‘', '’', '“', '”', '•', '–', '—', '˜', '™', 'š', '›', 'œ', 0, 'ž', 'Ÿ',
}
