package mqweb

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// jsonStream cuts a JSON text into values without checking them. A json.Decoder reads every
// byte three times, which was most of the cost of a sample.
type jsonStream struct {
	in  *bufio.Reader
	buf []byte
}

// buffered returns the next bytes, at least one, without consuming them.
func (s *jsonStream) buffered() ([]byte, error) {
	if _, err := s.in.Peek(1); errors.Is(err, io.EOF) {
		return nil, io.ErrUnexpectedEOF
	} else if err != nil {
		return nil, err
	}
	return s.in.Peek(s.in.Buffered())
}

// consume drops bytes that buffered returned.
func (s *jsonStream) consume(n int) { _, _ = s.in.Discard(n) } // cannot fail: the bytes are buffered

// peek returns the next byte that is not white space.
func (s *jsonStream) peek() (byte, error) {
	for {
		chunk, err := s.buffered()
		if err != nil {
			return 0, err
		}
		rest := skipSpace(chunk)
		s.consume(len(chunk) - len(rest))
		if len(rest) > 0 {
			return rest[0], nil
		}
	}
}

func (s *jsonStream) expect(want byte) error {
	got, err := s.peek()
	if err != nil {
		return err
	}
	if got != want {
		return fmt.Errorf("%q instead of %q", got, want)
	}
	s.consume(1)
	return nil
}

// forEachElement calls read for each element between two brackets.
func (s *jsonStream) forEachElement(opening, closing byte, read func() error) error {
	if err := s.expect(opening); err != nil {
		return err
	}
	for first := true; ; first = false {
		next, err := s.peek()
		if err == nil && next == closing {
			s.consume(1)
			return nil
		}
		if err == nil && !first {
			err = s.expect(',')
		}
		if err == nil {
			err = read()
		}
		if err != nil {
			return err
		}
	}
}

// readValue returns the text up to the next separator outside of brackets and quotes. It is valid
// until the next call.
func (s *jsonStream) readValue() ([]byte, error) {
	s.buf = s.buf[:0]
	depth := 0
	quoted := false
	escaped := false
	for {
		chunk, err := s.buffered()
		if err != nil {
			return nil, err
		}
		for i, c := range chunk {
			switch {
			case escaped:
				escaped = false
			case quoted:
				escaped, quoted = c == '\\', c != '"'
			case c == '"':
				quoted = true
			case c == '{' || c == '[':
				depth++
			case depth > 0:
				if c == '}' || c == ']' {
					depth--
				}
			case c == ',' || c == ':' || c == '}' || c == ']':
				s.buf = append(s.buf, chunk[:i]...)
				s.consume(i)
				return s.buf, nil
			}
		}
		s.buf = append(s.buf, chunk...)
		s.consume(len(chunk))
	}
}

// decode reads the next value with package json.
func (s *jsonStream) decode(into any) error {
	text, err := s.readValue()
	if err != nil {
		return err
	}
	return unmarshal(text, into)
}

// unmarshal is json.Unmarshal that keeps the digits of numbers.
func unmarshal(text []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if err := d.Decode(into); err != nil {
		return err
	}
	if len(skipSpace(text[d.InputOffset():])) > 0 {
		return errors.New("a comma is missing")
	}
	return nil
}

func skipSpace(b []byte) []byte {
	for len(b) > 0 && (b[0] == ' ' || b[0] == '\n' || b[0] == '\r' || b[0] == '\t') {
		b = b[1:]
	}
	return b
}
