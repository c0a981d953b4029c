package pcf

import (
	"encoding/hex"
	"strconv"
	"strings"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// noValue means that nothing was measured.
const noValue int64 = -1 // MQMON_NOT_AVAILABLE

// number converts an MQSC value to its PCF number. ok is false if it has none.
func (a *attr) number(value string) (n int64, ok bool) {
	if n, ok = a.words.value(value); ok {
		return n, true
	}
	switch {
	case a.form == formFlag:
		return map[string]int64{"YES": 1, a.keyword: 1}[value], true
	case value == "":
		return noValue, a.measured
	}
	n, err := strconv.ParseInt(value, 10, 64)
	return n, err == nil
}

// param converts a field of an MQSC reply to a parameter. ok is false for a blank number, which MQ omits.
func (a *attr) param(f mqsc.Field) (p Param, ok bool) {
	p = Param{Type: TypeInteger, ID: a.id}
	value := ""
	if len(f.Values) > 0 {
		value = f.Values[0]
	}
	switch a.form {
	case formText:
		p.Type = TypeString
		p.Text = value
		p.Width = a.width
		return p, true
	case formTexts:
		p.Type, p.Width = TypeStringList, a.width
		for _, v := range f.Values {
			if v != "" {
				p.Texts = append(p.Texts, v)
			}
		}
		return p, true
	case formFlag:
		if f.Key == a.keyword {
			p.Int = 1
		}
		return p, true
	case formBits:
		for w := range strings.SplitSeq(value, ",") {
			v, _ := a.words.value(w)
			p.Int |= v
		}
		return p, value != ""
	case formWords, formPair, formReversed:
		p.Type = TypeIntegerList
		for _, v := range f.Values {
			n, known := a.number(v)
			if !known {
				return p, false
			}
			p.Ints = append(p.Ints, n)
		}
		if a.form == formReversed && len(p.Ints) == 2 {
			p.Ints[0], p.Ints[1] = p.Ints[1], p.Ints[0]
		}
		return p, true
	case formNumber, formWord:
	}
	if a.long {
		p.Type = TypeInteger64
	}
	p.Int, ok = a.number(value)
	return p, ok
}

// word formats a number as MQSC shows it. A number without a word in the table is shown as digits, because a
// newer release may have added it.
func (a *attr) word(n int64) string {
	if w, ok := a.words.text(n); ok {
		return w
	}
	if a.measured && n == noValue {
		return ""
	}
	return strconv.FormatInt(n, 10)
}

// field converts a parameter to a field of an MQSC reply. zos is set for responses from z/OS, which never
// reverses pairs.
func (a *attr) field(p *Param, zos bool) mqsc.Field {
	f := mqsc.Field{Key: a.keyword}
	switch p.Type {
	case TypeString:
		f.Values = []string{p.Text}
	case TypeStringList:
		f.Values = p.Texts
	case TypeByteString:
		f.Values = []string{strings.ToUpper(hex.EncodeToString(p.Bytes))}
	case TypeInteger, TypeInteger64:
		switch a.form {
		case formFlag:
			if p.Int == 0 {
				f.Key = "NO" + a.keyword
			}
			f.Bare = true
		case formBits:
			f.Values = []string{a.bitWords(p.Int)}
		default:
			f.Values = []string{a.word(p.Int)}
		}
	case TypeIntegerList, TypeInteger64List:
		for _, n := range p.Ints {
			f.Values = append(f.Values, a.word(n))
		}
		if a.form == formReversed && !zos && len(f.Values) == 2 {
			f.Values[0], f.Values[1] = f.Values[1], f.Values[0]
		}
		if a.form == formWords {
			f.Values = trimUnused(f.Values)
		}
	}
	if len(f.Values) == 0 && !f.Bare {
		f.Values = []string{""}
	}
	return f
}

// trimUnused removes the trailing list entries that MQ fills with "not available".
func trimUnused(values []string) []string {
	for len(values) > 1 && values[len(values)-1] == "" {
		values = values[:len(values)-1]
	}
	return values
}

func (a *attr) bitWords(n int64) string {
	var set []string
	for _, w := range a.words {
		if n&w.value != 0 {
			set = append(set, w.text)
		}
	}
	return strings.Join(set, ",")
}

// connectionID joins the two halves that DISPLAY CONN shows into one identifier.
func connectionID(extConn, conn string) ([]byte, bool) {
	id, err := hex.DecodeString(extConn + conn)
	return id, err == nil && len(id) == connectionLength
}

// connectionFields splits an identifier into CONN and EXTCONN.
func connectionFields(id []byte) []mqsc.Field {
	if len(id) != connectionLength {
		return nil
	}
	text := strings.ToUpper(hex.EncodeToString(id))
	return []mqsc.Field{
		{Key: "CONN", Values: []string{text[2*extConnLength:]}},
		{Key: "EXTCONN", Values: []string{text[:2*extConnLength]}},
	}
}
