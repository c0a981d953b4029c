package object

import (
	"slices"
	"strings"
)

// Type is the type of an attribute's values.
type Type uint8

// The types of attributes.
const (
	Int    Type = iota // a number from Min to Max, or one of Words
	Enum               // one of Values
	String             // any text up to MaxLen bytes
	Name               // the name of an MQ object or cluster, or blank
	List               // a list of names
	Flag               // a bare pair KEYWORD / NOKEYWORD
	Pair               // two status values, as in QTIME(short,long)
)

// Word is a word that stands for a number, such as AUTO or NOLIMIT.
type Word struct {
	Name  string
	Value int
}

// Default is a default value that applies only to some kinds.
type Default struct {
	Kinds KindSet
	Value string
}

// Attr is one row of the attribute table. It must not be modified. A keyword whose meaning differs between
// kinds has one row per meaning, and their Kinds do not overlap.
type Attr struct {
	Keyword  string
	Synonyms []string
	Kinds    KindSet // kinds whose definition has it
	Views    ViewSet // status displays that show it
	Type     Type
	Min, Max int
	Words    []Word
	MaxLen   int      // String, Name, and each item of a List
	MaxItems int      // List
	Values   []string // Enum
	// Default is the value in a new object; for a Flag, the keyword or its NO-form. Defaults overrides it per kind.
	Default  string
	Defaults []Default
	// ReadOnly attributes are set by the queue manager only (SetFixed, SetTimes).
	ReadOnly bool
	// Live attributes have no stored value, such as CURDEPTH. The caller adds the value for
	// DISPLAY.
	Live bool
	// Cluster attributes are advertised to the cluster with the object.
	Cluster bool
	// Force attributes may be changed on an open object only with FORCE.
	Force bool
	// Absent, if set, describes the missing feature that non-default values need. Such values are rejected.
	Absent string
	// Idle, if set, describes a missing feature that is harmless to ignore. Non-default values are stored
	// without effect, and the reply includes a warning.
	Idle string
	// Key attributes come first in a DISPLAY, in the order of the table; they are always shown.
	Key bool
	// Always attributes are shown even if they were not requested, in alphabetical order with the others.
	Always bool
	// Own attributes are not part of MQ. DISPLAY shows them only if they are requested by
	// name.
	Own bool
	Doc string

	order int // index in the table, which is the canonical order of stored values
}

// Lookup finds an attribute by keyword, synonym or NO-form among all kinds, or returns nil. If the keyword
// has several rows, it returns the first.
func Lookup(keyword string) *Attr { return tables.any[keyword] }

// Attr finds an attribute of this kind by keyword, synonym or NO-form, or returns nil.
func (k Kind) Attr(keyword string) *Attr {
	if int(k) >= len(tables.kinds) {
		return nil
	}
	return tables.kinds[k].byWord[keyword]
}

// Attrs lists the attributes of a kind in DISPLAY order: keys first, then alphabetically, with NO-forms
// sorted by their base word. The caller must not modify the slice.
func Attrs(k Kind) []*Attr {
	if int(k) >= len(tables.kinds) {
		return nil
	}
	return tables.kinds[k].display
}

// DefaultFor returns the attribute's default for one kind.
func (a *Attr) DefaultFor(k Kind) string {
	for _, d := range a.Defaults {
		if d.Kinds.Has(k) {
			return d.Value
		}
	}
	return a.Default
}

// NoForm returns the keyword of an unset Flag, such as NOTRIGGER.
func (a *Attr) NoForm() string { return "NO" + a.Keyword }

// Settable reports whether DEFINE and ALTER accept the attribute.
func (a *Attr) Settable() bool { return !a.ReadOnly && !a.Live && !a.Key }

type kindTable struct {
	byWord   map[string]*Attr
	display  []*Attr
	defaults map[*Attr]value
}

type attrTables struct {
	any   map[string]*Attr
	kinds [QMgr + 1]kindTable
	views map[View]*kindTable
}

// tables is built once and never written again.
var tables = buildTables()

func buildTables() *attrTables {
	t := &attrTables{any: map[string]*Attr{}, views: map[View]*kindTable{}}
	rows := slices.Concat(queueAttrs, clusterAttrs, channelAttrs, qmgrAttrs, otherAttrs)
	for i := range rows {
		a := &rows[i]
		a.order = i
		addWords(t.any, a)
		for _, k := range a.Kinds.Kinds() {
			t.kinds[k].add(a)
		}
	}
	status := slices.Clone(statusAttrs)
	for i := range status {
		a := &status[i]
		a.order = len(rows) + i
		addWords(t.any, a)
		for _, v := range a.Views.Views() {
			if t.views[v] == nil {
				t.views[v] = &kindTable{}
			}
			t.views[v].add(a)
		}
	}
	for k := range t.kinds {
		t.kinds[k].finish(Kind(k))
	}
	for _, v := range t.views {
		v.finish(KindNone)
	}
	return t
}

func addWords(m map[string]*Attr, a *Attr) {
	words := append([]string{a.Keyword}, a.Synonyms...)
	if a.Type == Flag {
		words = append(words, a.NoForm())
	}
	for _, w := range words {
		if m[w] == nil {
			m[w] = a
		}
	}
}

func (t *kindTable) add(a *Attr) {
	if t.byWord == nil {
		t.byWord = map[string]*Attr{}
	}
	addWords(t.byWord, a)
	t.display = append(t.display, a)
}

func (t *kindTable) finish(k Kind) {
	slices.SortStableFunc(t.display, func(a, b *Attr) int {
		switch {
		case a.Key && b.Key:
			return a.order - b.order
		case a.Key:
			return -1
		case b.Key:
			return 1
		}
		return strings.Compare(a.Keyword, b.Keyword)
	})
	t.defaults = make(map[*Attr]value, len(t.display))
	if k == KindNone {
		return
	}
	for _, a := range t.display {
		if a.Live || a.Key {
			continue
		}
		var words []string
		if d := a.DefaultFor(k); d != "" {
			words = []string{d}
		}
		if a.Type == Flag {
			t.defaults[a] = value{n: flagValue(words[0] == a.Keyword)}
			continue
		}
		v, err := a.parse(words)
		if err != nil {
			panic("object: the default of " + a.Keyword + " for " + k.String() + ": " + err.Error())
		}
		t.defaults[a] = v
	}
}
