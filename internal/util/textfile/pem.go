package textfile

import "bytes"

// PEM normalizes certificates or keys for encoding/pem. That package silently skips a block that does not
// start at the beginning of a line, as happens after a byte order mark, after indentation, or when files
// without a final newline are concatenated.
func PEM(data []byte) []byte {
	data = bytes.ReplaceAll(Unicode(data), []byte("\ufeff"), nil)
	data = bytes.ReplaceAll(data, []byte("----------BEGIN "), []byte("-----\n-----BEGIN "))
	var out []byte
	for line := range bytes.FieldsFuncSeq(data, func(r rune) bool { return r == '\r' || r == '\n' }) {
		out = append(append(out, bytes.TrimSpace(line)...), '\n')
	}
	return out
}
