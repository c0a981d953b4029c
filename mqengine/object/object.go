package object

import (
	"errors"
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Kind is the type of an object that a store keeps.
type Kind uint8

// The kinds. Channel types are kinds of their own since their attributes differ.
const (
	KindNone Kind = iota
	QLocal
	QAlias
	QRemote
	QModel
	Sender
	Receiver
	ClusSdr
	ClusRcvr
	SvrConn
	Namelist
	Process
	Listener
	QMgr
)

// IsQueue reports whether the kind is a queue.
func (k Kind) IsQueue() bool { return k >= QLocal && k <= QModel }

// IsChannel reports whether the kind is a channel.
func (k Kind) IsChannel() bool { return k >= Sender && k <= SvrConn }

// Object is one definition. Only values that differ from the table's defaults
// take memory, so that tens of thousands of queues stay cheap.
//
// Reading an attribute that the kind does not have is a programming error and panics. User input goes
// through Set, which returns errors.
type Object struct {
	Name string
	kind Kind
	set  []entry // sorted by attr.order, none equal to its default
	// unknown holds the attributes that only a newer release knows.
	unknown []unknownAttr
}

type entry struct {
	attr *Attr
	value
}

// New makes an object with the table's defaults.
func New(k Kind, name string) *Object {
	return &Object{Name: name, kind: k}
}

// Kind returns the object's kind.
func (o *Object) Kind() Kind { return o.kind }

// Clone copies the object.
func (o *Object) Clone() *Object {
	c := *o
	c.set = slices.Clone(o.set)
	return &c
}

func (o *Object) mustAttr(keyword string) *Attr {
	a := o.kind.Attr(keyword)
	if a == nil {
		panic(fmt.Sprintf("object: %s has no attribute %s", o.kind, keyword))
	}
	return a
}

func (o *Object) find(a *Attr) (int, bool) {
	for i := range o.set {
		switch {
		case o.set[i].attr == a:
			return i, true
		case o.set[i].attr.order > a.order:
			return i, false
		}
	}
	return len(o.set), false
}

func (o *Object) get(a *Attr) value {
	if i, ok := o.find(a); ok {
		return o.set[i].value
	}
	return tables.kinds[o.kind].defaults[a]
}

func (o *Object) put(a *Attr, v value) {
	i, ok := o.find(a)
	switch isDefault := v.equal(tables.kinds[o.kind].defaults[a]); {
	case ok && isDefault:
		o.set = slices.Delete(o.set, i, i+1)
	case ok:
		o.set[i].value = v
	case !isDefault:
		o.set = slices.Insert(o.set, i, entry{attr: a, value: v})
	}
}

// Has reports whether the object's kind has the attribute.
func (o *Object) Has(keyword string) bool { return o.kind.Attr(keyword) != nil }

// Int returns the value of a number attribute. A word such as NOLIMIT is returned as its Word.Value.
func (o *Object) Int(keyword string) int { return o.get(o.mustAttr(keyword)).n }

// Flag reports whether a flag is set: Flag("TRIGGER") is true for TRIGGER and false for NOTRIGGER.
func (o *Object) Flag(keyword string) bool { return o.get(o.mustAttr(keyword)).n != 0 }

// List returns the value of a list attribute. The caller must not modify it.
func (o *Object) List(keyword string) []string { return o.get(o.mustAttr(keyword)).list() }

// Str returns the value of any attribute as a string: the word of an enumeration, the digits of a number, or
// the items of a list joined by commas.
func (o *Object) Str(keyword string) string {
	a := o.mustAttr(keyword)
	if a.Type == String || a.Type == Name {
		return o.textOf(a)
	}
	if a.Type == Enum && !a.Key && !a.Live {
		return a.Values[o.get(a).n]
	}
	_, values, bare := o.Field(keyword)
	if bare {
		if o.Flag(keyword) {
			return a.Keyword
		}
		return a.NoForm()
	}
	if a.Type == List {
		return strings.Join(o.List(keyword), ",")
	}
	return values[0]
}

func (o *Object) textOf(a *Attr) string {
	switch {
	case a.Key && a.Keyword == o.kind.NameKeyword():
		return o.Name
	case a.Key:
		return o.kind.String()
	}
	return o.get(a).s
}

// Set sets an attribute from user input. It checks kind, type, range, length and words, and stores the
// canonical value. A flag is set by its keyword alone: Set("NOTRIGGER"). Any error is a *ValueError.
func (o *Object) Set(keyword string, values ...string) error {
	a := o.kind.Attr(keyword)
	if a == nil {
		return &ValueError{Fault: FaultUnknown, Keyword: keyword, Want: o.kind.String()}
	}
	if !a.Settable() {
		return &ValueError{Fault: FaultReadOnly, Keyword: keyword}
	}
	return o.SetFixed(keyword, values...)
}

// SetFixed is like Set but also sets read-only attributes. It is for the queue manager's own use.
func (o *Object) SetFixed(keyword string, values ...string) error {
	a := o.kind.Attr(keyword)
	if a == nil {
		return &ValueError{Fault: FaultUnknown, Keyword: keyword, Want: o.kind.String()}
	}
	if a.Live || a.Key {
		return &ValueError{Fault: FaultReadOnly, Keyword: keyword}
	}
	if a.Type == Flag && len(values) == 0 {
		o.put(a, value{n: flagValue(keyword != a.NoForm())})
		return nil
	}
	v, err := a.parse(values)
	if err != nil {
		return err
	}
	o.put(a, v)
	return nil
}

// SetTimes sets ALTDATE and ALTTIME and, unless created is zero, CRDATE and CRTIME. It uses the time zone of
// its arguments, because MQ shows the host's local time.
func (o *Object) SetTimes(altered, created time.Time) {
	stamp := func(date, clock string, t time.Time) {
		if a := o.kind.Attr(date); a != nil && !t.IsZero() {
			o.put(a, value{s: t.Format("2006-01-02")})
			o.put(o.mustAttr(clock), value{s: t.Format("15.04.05")})
		}
	}
	stamp("ALTDATE", "ALTTIME", altered)
	stamp("CRDATE", "CRTIME", created)
}

// QMID returns the identifier of a queue manager: its name and its creation date and time, in at most 48
// characters. A name that is too long is truncated and ends in a checksum of the full name. The checksum is
// needed because names in a cluster often differ only at the end, and a script often creates several queue
// managers in the same second.
func QMID(name string, created time.Time) string {
	const stamp = "_2006-01-02_15.04.05"
	if most := MaxName - len(stamp); len(name) > most {
		sum := fmt.Sprintf("%08X", crc32.ChecksumIEEE([]byte(name)))
		name = name[:most-len(sum)] + sum
	}
	return name + created.Format(stamp)
}

// IsDefault reports whether the attribute has the table's default.
func (o *Object) IsDefault(keyword string) bool {
	return !o.Overrides(o.mustAttr(keyword))
}

// Overrides reports whether a, one of the object's Attrs, has a non-default value.
func (o *Object) Overrides(a *Attr) bool {
	_, ok := o.find(a)
	return ok
}

// Lack describes an attribute value that this version does not implement. Refuse is set if the
// value must be rejected, because applications would rely on it.
type Lack struct {
	Keyword, Value string
	Why            string
	Refuse         bool
	// Text, if not blank, is the complete error message.
	Text string
}

func (l *Lack) Error() string {
	if l.Text != "" {
		return l.Text
	}
	if l.Refuse {
		return fmt.Sprintf("%s(%s) is refused: %s here", l.Keyword, l.Value, l.Why)
	}
	return fmt.Sprintf("%s(%s) is kept and does nothing: %s here", l.Keyword, l.Value, l.Why)
}

var customExpiry = regexp.MustCompile(`(?i)\bCAPEXPRY\(\s*(\d{1,9})\s*\)`)

// customExpiry returns the CAPEXPRY value inside CUSTOM, or 0, and the rest of CUSTOM. MQ kept CAPEXPRY
// there before it became an attribute.
func (o *Object) customExpiry() (tenths int, rest string) {
	if !o.kind.IsQueue() {
		return 0, o.Str("CUSTOM")
	}
	text := o.Str("CUSTOM")
	if m := customExpiry.FindStringSubmatch(text); m != nil {
		tenths, _ = strconv.Atoi(m[1]) // nine digits at most
	}
	return tenths, strings.TrimSpace(customExpiry.ReplaceAllString(text, ""))
}

// CapExpiry returns the maximum expiry of a message in tenths of a second, or 0 for no limit.
func (o *Object) CapExpiry() int {
	if n := o.Int("CAPEXPRY"); n > 0 {
		return n
	}
	tenths, _ := o.customExpiry()
	return tenths
}

// Lack returns the missing feature behind the value of an attribute, or nil if the value is
// implemented.
func (o *Object) Lack(keyword string) *Lack {
	if keyword == "CLCHNAME" && o.Has(keyword) && o.Str(keyword) != "" && o.Str("USAGE") != "XMITQ" {
		return &Lack{Keyword: keyword, Value: o.Str(keyword), Why: "only a queue with USAGE(XMITQ) serves cluster senders"}
	}
	a := o.mustAttr(keyword)
	if a.Keyword == "SSLCIPH" {
		_, err := ParseCipherSpec(o.Str(keyword))
		if unserved := (*UnservedCipherSpecError)(nil); errors.As(err, &unserved) {
			return &Lack{Keyword: a.Keyword, Value: unserved.Name, Text: unserved.Error()}
		}
		return nil
	}
	if a.Keyword == "NPMSPEED" && o.kind == Receiver && !o.IsDefault(keyword) {
		return &Lack{Keyword: a.Keyword, Value: o.Str(keyword), Why: "only NPMSPEED of the sender counts"}
	}
	if a.Keyword == "CUSTOM" && o.unreadCustom() == "" {
		return nil
	}
	if (a.Absent == "" && a.Idle == "") || o.IsDefault(keyword) {
		return nil
	}
	return &Lack{Keyword: a.Keyword, Value: o.Str(keyword), Why: a.Absent + a.Idle, Refuse: a.Absent != ""}
}

// Equal reports whether two objects have the same kind, name and values, times included.
func (o *Object) Equal(p *Object) bool { return o.Name == p.Name && o.SameValues(p) }

// SameValues is Equal without the names.
func (o *Object) SameValues(p *Object) bool {
	return o.kind == p.kind && slices.EqualFunc(o.set, p.set, func(a, b entry) bool {
		return a.attr == b.attr && a.value.equal(b.value)
	}) && slices.EqualFunc(o.unknown, p.unknown, func(a, b unknownAttr) bool {
		return a.keyword == b.keyword && slices.Equal(a.values, b.values)
	})
}

// Field returns one attribute as DISPLAY shows it: a key with its values, or a bare word. Live attributes are
// blank; the caller fills them in.
func (o *Object) Field(keyword string) (key string, values []string, bare bool) {
	a := o.mustAttr(keyword)
	switch {
	case a.Key:
		return a.Keyword, []string{o.textOf(a)}, false
	case a.Keyword == "NAMCOUNT":
		return a.Keyword, []string{fmt.Sprint(len(o.List("NAMES")))}, false
	case a.Live:
		return a.Keyword, []string{""}, false
	case a.Type == Flag:
		if o.Flag(keyword) {
			return a.Keyword, nil, true
		}
		return a.NoForm(), nil, true
	}
	return a.Keyword, a.words(o.get(a)), false
}
