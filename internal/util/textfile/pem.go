package textfile

import "bytes"

// PEM returns certificates or keys in the form that encoding/pem reads. That package silently
// skips a block that does not begin a line: after a byte order mark, after indentation, or in
// a bundle of files without a last line end.
func PEM(data []byte) []byte {
	data = bytes.ReplaceAll(Unicode(data), []byte(byteOrderMark), nil)
	data = bytes.ReplaceAll(data, []byte("----------BEGIN "), []byte("-----\n-----BEGIN "))
	var out []byte
	for line := range bytes.FieldsFuncSeq(data, func(r rune) bool { return r == '\r' || r == '\n' }) {
		out = append(append(out, bytes.TrimSpace(line)...), '\n')
	}
	return out
}
