package mqsc

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/object"
)

// Dump returns the command that recreates a definition, given its DISPLAY ALL response and the noun of that
// DISPLAY. The command has a first line and then one line per attribute. Attributes with default values are
// included only if all is set. Dump returns nil for an object that no command creates, such as a dynamic queue.
func Dump(noun string, r Response, all bool) []string {
	if Kept(noun) && noun != "CHANNEL" {
		return dumpKept(noun, r)
	}
	k := object.ParseKind(noun)
	name := ""
	for _, f := range r.Fields {
		isNameKey := f.Key == noun || (f.Key == "QUEUE" && k.IsQueue())
		switch {
		case f.Key == "CHLTYPE" && len(f.Values) == 1:
			k = object.ParseKind(f.Values[0])
		case f.Key == "TRPTYPE" && k == object.Listener && !slices.Equal(f.Values, []string{"TCP"}):
			return dumpKept(noun, r)
		case len(f.Values) == 1 && isNameKey:
			name = f.Values[0]
		case f.Key == "DEFTYPE" && k == object.QLocal && !slices.Equal(f.Values, []string{"PREDEFINED"}):
			return nil
		}
	}
	if k == object.KindNone { // an unsupported channel type, stored without effect
		return dumpKept(noun, r)
	}
	fresh := object.New(k, name)
	var out []string
	switch {
	case k == object.QMgr:
		out = append(out, "ALTER QMGR")
	case k.IsChannel():
		out = append(out, "DEFINE CHANNEL("+literal(name)+") CHLTYPE("+k.String()+")")
	default:
		out = append(out, "DEFINE "+noun+"("+literal(name)+")")
	}
	for _, f := range r.Fields {
		a := k.Attr(f.Key)
		if a == nil || !a.Settable() || a.Own || a.Keyword == "CHLTYPE" {
			continue
		}
		if !all && sameField(f, FieldOf(fresh, f.Key)) {
			continue
		}
		out = append(out, dumpField(f, a.Type == object.String || a.Type == object.Name || a.Type == object.List))
	}
	if k == object.QMgr {
		return append(out, "FORCE")
	}
	return append(out, "REPLACE")
}

func sameField(f, g Field) bool {
	return f.Key == g.Key && f.Bare == g.Bare && slices.Equal(f.Values, g.Values)
}

// dumpKept is Dump for a definition that is stored without effect.
func dumpKept(noun string, r Response) []string {
	verb := "DEFINE"
	name := ""
	last := "REPLACE"
	switch noun {
	case "AUTHREC":
		verb, last = "SET", ""
	case "CHLAUTH", "POLICY":
		verb, last = "SET", "ACTION(REPLACE)"
	}
	var attrs []string
	entity := ""
	for _, f := range r.Fields {
		switch {
		case f.Key == noun && noun != "AUTHREC":
			name = "(" + literal(strings.Join(f.Values, ",")) + ")"
		case noun == "AUTHREC" && f.Key == "PROFILE" && slices.Equal(f.Values, []string{"SELF"}): // the queue manager itself
		case f.Key == "ENTITY":
			entity = strings.Join(f.Values, ",")
		case f.Key == "ENTTYPE":
			attrs = append(attrs, strings.Join(f.Values, ",")+"("+literal(entity)+")")
		case f.Key == "AUTHLIST":
			attrs = append(attrs, "AUTHADD("+strings.Join(f.Values, ",")+")")
		case f.Key == "CHLTYPE":
			attrs = slices.Insert(attrs, 0, dumpField(f, false))
		default:
			attrs = append(attrs, dumpField(f, false))
		}
	}
	out := append([]string{verb + " " + noun + name}, attrs...)
	if last != "" {
		out = append(out, last)
	}
	return out
}

// dumpField formats KEYWORD(VALUES). If text is set, the values are always quoted.
func dumpField(f Field, text bool) string {
	if f.Bare {
		return f.Key
	}
	values := make([]string, len(f.Values))
	for i, v := range f.Values {
		values[i] = quote(v)
		if text || strings.Contains(v, "*") {
			values[i] = literal(v)
		}
	}
	if len(values) == 0 {
		values = []string{literal("")}
	}
	return f.Key + "(" + strings.Join(values, ",") + ")"
}

// literal puts a value in apostrophes.
func literal(v string) string {
	if v == "" {
		return "' '"
	}
	return "'" + strings.ReplaceAll(v, "'", "''") + "'"
}
