package object

import (
	"fmt"
	"slices"

	"github.com/situationd/situationd/mqengine/internal/wire"
)

// formatVersion is the first byte of an encoded object. The table's defaults are part of the format, because
// default values are not written. Changing a default needs a new version that can still read the old one.
const formatVersion = 1

// unknownAttr is an attribute that a newer release wrote and that is not in the table. It is kept, so that
// a downgrade followed by an upgrade loses nothing.
type unknownAttr struct {
	keyword string
	values  []string
}

// AppendBinary appends the object's stored form.
func (o *Object) AppendBinary(b []byte) ([]byte, error) {
	b = append(slices.Grow(b, 64+24*len(o.set)), formatVersion)
	b = wire.AppendString(b, o.kind.String())
	b = wire.AppendString(b, o.Name)
	b = wire.AppendUint(b, uint64(len(o.set)+len(o.unknown)))
	for _, e := range o.set {
		keyword, values := e.attr.Keyword, []string(nil)
		switch {
		case e.attr.Type == Flag && e.n == 0:
			keyword = e.attr.NoForm()
		case e.attr.Type != Flag:
			values = e.attr.words(e.value)
		}
		b = appendEntry(b, keyword, values)
	}
	for _, s := range o.unknown {
		b = appendEntry(b, s.keyword, s.values)
	}
	return b, nil
}

func appendEntry(b []byte, keyword string, values []string) []byte {
	b = wire.AppendString(b, keyword)
	b = wire.AppendUint(b, uint64(len(values)))
	for _, v := range values {
		b = wire.AppendString(b, v)
	}
	return b
}

// Decode reads the output of AppendBinary.
func Decode(b []byte) (*Object, error) {
	r := wire.NewReader(b)
	if v := r.Byte(); r.Err() == nil && v != formatVersion {
		return nil, fmt.Errorf("object: format version %d is not known here: a newer release wrote it", v)
	}
	word, name := r.String(), r.String()
	k := ParseKind(word)
	if r.Err() == nil && k == KindNone {
		return nil, fmt.Errorf("object: unknown kind %q", word)
	}
	o := New(k, name)
	for range r.Count(2) {
		keyword := r.String()
		values := make([]string, 0, min(r.Len(), 1))
		for range r.Count(1) {
			values = append(values, r.String())
		}
		if r.Err() != nil {
			break
		}
		if err := o.restore(keyword, values); err != nil {
			return nil, fmt.Errorf("object: %s %s: %w", k, name, err)
		}
	}
	if err := r.Done(); err != nil {
		return nil, fmt.Errorf("object: %w", err)
	}
	o.set = slices.Clone(o.set) // drop spare capacity
	return o, nil
}

func (o *Object) restore(keyword string, values []string) error {
	if o.kind.Attr(keyword) == nil {
		if slices.ContainsFunc(o.unknown, func(s unknownAttr) bool { return s.keyword == keyword }) {
			return fmt.Errorf("attribute %q is there twice", keyword)
		}
		o.unknown = append(o.unknown, unknownAttr{keyword, values})
		return nil
	}
	return o.SetFixed(keyword, values...)
}
