package mqsc

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/object"
)

// Help returns reference text for people, built from the tables that the parser uses, or "" for an unknown
// topic. A topic is one of HelpTopics or the keyword of an attribute, in any case. Short forms such as QL work too.
func Help(topic string) string {
	topic = strings.ToUpper(topic)
	switch topic {
	case "SYNTAX":
		return fmt.Sprintf(syntaxHelp, strings.Join(whereOps, " "), MaxCommand, shortForms())
	case "COMMANDS":
		return commandsHelp()
	case "DIFFERENCES":
		return differencesHelp()
	}
	if long, ok := nounSynonyms[topic]; ok {
		topic = long
	}
	if text := attributesHelp(func(s subject, _ *object.Attr) bool { return s.name == topic || s.group == topic }); text != "" {
		return text
	}
	return attributesHelp(func(_ subject, a *object.Attr) bool {
		isNegatedFlag := a.Type == object.Flag && a.NoForm() == topic
		return a.Keyword == topic || slices.Contains(a.Synonyms, topic) || isNegatedFlag
	})
}

// HelpTopics lists the topics of Help, apart from the attributes.
func HelpTopics() []string {
	topics := []string{"syntax", "commands", "differences"}
	for _, s := range subjects() {
		for _, name := range []string{s.group, s.name} {
			if !slices.Contains(topics, name) && !strings.Contains(name, " ") {
				topics = append(topics, name)
			}
		}
	}
	return topics
}

const syntaxHelp = `A command has a verb, a noun with a name in brackets, and keywords in any order, separated by blanks or commas.

Text without apostrophes is converted to capitals. Lower case, blanks, commas and brackets need apostrophes:
CONNAME('host(1414)'). Inside them '' is one apostrophe, and ' ' is a blank value.

A name for DISPLAY may end in *. An exact name shows all attributes, a generic one the requested attributes.
WHERE takes one condition, such as WHERE(CURDEPTH GT 0). Its operators are %s.
LK, NL, CTG and EXG need a value that ends in *; CT, EX, CTG and EXG are for lists.

In a file, * in the first column begins a comment, and ; ends a command. A line that ends in + continues at the
next line's first character that is not blank; one that ends in - continues at its first column.
END, EXIT and QUIT end the input. A command has at most %d bytes.

Short forms:
%s`

func shortForms() string {
	var lines []string
	for _, m := range []map[string]string{verbSynonyms, nounSynonyms} {
		for short, long := range m {
			lines = append(lines, fmt.Sprintf("  %-6s%s\n", short, long))
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}

func commandsHelp() string {
	var b strings.Builder
	b.WriteString("The commands, with their options besides attributes:\n\n")
	for _, f := range forms {
		b.WriteString(f.synopsis() + "\n")
		if options := f.optionsHelp(); options != "" {
			b.WriteString("    " + options + "\n")
		}
	}
	return b.String()
}

func (f *form) synopsis() string {
	s := f.verb + " " + f.noun
	switch f.name {
	case exactName:
		s += "(name)"
	case genericName:
		s += "(name or name*)"
	case noName, allName: // no name is needed
	}
	if f.verb != "DISPLAY" && len(f.kinds) > 1 {
		s += " CHLTYPE(...)"
	}
	return s
}

func (f *form) optionsHelp() string {
	var out []string
	for i := range f.params {
		if a := &f.params[i]; a.Type == object.Flag {
			out = append(out, a.Keyword)
		} else {
			out = append(out, a.Keyword+"("+valuesHelp(a)+")")
		}
	}
	if f.verb == "DEFINE" {
		out = append(out, "LIKE(name)")
	}
	for _, o := range f.options {
		out = append(out, o.word)
	}
	out = append(out, slices.Sorted(maps.Keys(f.groups))...)
	if f.verb == "DISPLAY" {
		out = append(out, "ALL", "WHERE")
	}
	return strings.Join(out, ", ")
}

// differencesHelp lists the commands and attributes of the features that IBM MQ has and this queue manager lacks.
func differencesHelp() string {
	var b strings.Builder
	b.WriteString("These commands have no effect, and their replies say so. Definitions are stored, displayed and written by\n" +
		"dmpmqcfg. DISPLAY of a status is refused (AMQ8404E).\n\n")
	for _, a := range absentNouns {
		fmt.Fprintf(&b, "%s %s\n    %s\n", strings.ReplaceAll(a.verbs, " ", ", "), a.noun, a.why)
	}
	fmt.Fprintf(&b, "CHLTYPE(%s)\n    these channels do not run\n", strings.Join(slices.Sorted(maps.Keys(absentChannels)), " "))
	fmt.Fprintf(&b, "LISTENER TRPTYPE(%s)\n    these listeners do not run\n", strings.Join(slices.Sorted(maps.Keys(absentListeners)), " "))
	b.WriteString("\nThese attributes belong to missing features. A value other than the default is refused (AMQ8425E) if ignoring\n" +
		"it would do harm. Otherwise it is stored, and the reply has the remark SIT0003W.\n\n")
	b.WriteString(attributesHelp(func(s subject, a *object.Attr) bool {
		return s.kind != object.KindNone && (a.Absent != "" || a.Idle != "")
	}))
	return b.String()
}
