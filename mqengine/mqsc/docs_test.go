package mqsc

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/situationd/situationd/mqengine/object"
)

// TestDocs checks that docs/engine/mqsc.md matches the tables. Run it with -update to regenerate the file.
func TestDocs(t *testing.T) {
	path := filepath.Join("..", "..", "docs", "engine", "mqsc.md")
	got := renderDocs()
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(string(want), got); d != "" {
		t.Errorf("docs/engine/mqsc.md is stale; run go test ./mqengine/mqsc -run TestDocs -update (-file +tables):\n%s", d)
	}
}

const docsHead = `# MQSC

The commands and attributes of the embedded queue manager. This page is generated from the tables
of ` + "`mqengine/object` and `mqengine/mqsc`" + `: ` + "`go test ./mqengine/mqsc -run TestDocs -update`" + `.

## Rules

- A command has a verb, a noun with a name in brackets, and keywords in any order.
  Any number of blanks and commas separates them, also around brackets.
- Text without apostrophes is converted to capitals. In apostrophes it stays unchanged;
  ` + "`''`" + ` is one apostrophe, ` + "`' '`" + ` is blank. Lower case, blanks, commas
  and brackets need them: ` + "`CONNAME('host(1414)')`" + `.
- A name for DISPLAY may end in ` + "`*`" + `. WHERE takes one condition:
  ` + "`WHERE(CURDEPTH GT 0)`" + `. Operators: %s. LK, NL, CTG and EXG need a value
  that ends in ` + "`*`" + `; CT, EX, CTG and EXG are for lists.
- DISPLAY of an exact name shows all attributes. For a generic name it shows the keys and
  the requested attributes, with ALL all of them.
- In files a ` + "`*`" + ` in the first column is a comment; a ` + "`+`" + ` at the end of a line continues
  at the first character of the next line that is not blank, a ` + "`-`" + ` at its first column;
  ` + "`;`" + ` ends a command. END, EXIT, QUIT or the end of the file end the input. A command has
  at most %d bytes.
- The reply to a syntax error is AMQ8405I, the command up to the error, and a
  message with the error and the correct form.

Short words: %s.

## Commands

`

func renderDocs() string {
	var b strings.Builder
	fmt.Fprintf(&b, docsHead, strings.Join(whereOps, " "), MaxCommand, shortWords())
	b.WriteString("| command | options besides attributes |\n|---|---|\n")
	for _, f := range forms {
		fmt.Fprintf(&b, "| %s | %s |\n", f.synopsis(), f.extras())
	}
	b.WriteString("\nThese commands of MQ are for features that the embedded queue manager does not have. Their definitions are\nstored, displayed and written by `dmpmqcfg`, but have no effect. DISPLAY of a status is refused (AMQ8404E), other\ncommands are accepted. Each reply says so.\n\n| command | why |\n|---|---|\n")
	for _, a := range absentNouns {
		fmt.Fprintf(&b, "| %s %s | %s |\n", strings.ReplaceAll(a.verbs, " ", ", "), a.noun, a.why)
	}
	fmt.Fprintf(&b, "| channels with CHLTYPE %s | they are not in this queue manager |\n", strings.Join(slices.Sorted(maps.Keys(absentChannels)), ", "))
	b.WriteString("\n## Attributes of definitions\n\n*read-only*: the queue manager sets the value. *cluster*: the other queue managers of the cluster receive it.\n" +
		"An attribute exists for all types unless its row names some. Without a default, it is blank.\n\n" +
		"Attributes of missing features follow each table, with their defaults. They have IBM MQ's ranges. Another value is refused (AMQ8425E)\n" +
		"if ignoring it would do harm. Otherwise it is stored without effect, and the reply has the remark SIT0003W.\n")
	renderKinds(&b, "Queues", object.QLocal, object.QAlias, object.QRemote, object.QModel)
	var channels, others []object.Kind
	for k := object.QModel + 1; k <= object.QMgr; k++ {
		if k.IsChannel() {
			channels = append(channels, k)
		} else {
			others = append(others, k)
		}
	}
	renderKinds(&b, "Channels", channels...)
	for _, k := range others {
		renderKinds(&b, k.String(), k)
	}
	b.WriteString("\n## Attributes of status displays\n")
	described := map[string]bool{}
	for k := object.QLocal; k <= object.QMgr; k++ {
		for _, a := range object.Attrs(k) {
			described[a.Keyword+a.Doc] = true
		}
	}
	for _, v := range []struct {
		title string
		view  object.View
	}{
		{"QSTATUS TYPE(QUEUE)", object.ViewQueueStatus}, {"QSTATUS TYPE(HANDLE)", object.ViewHandleStatus},
		{"QCLUSTER", object.ViewQCluster}, {"CLUSQMGR", object.ViewClusQMgr}, {"CHSTATUS", object.ViewChStatus},
		{"CONN TYPE(CONN)", object.ViewConn}, {"CONN TYPE(HANDLE)", object.ViewConnHandle},
		{"QMSTATUS", object.ViewQMStatus}, {"LSSTATUS", object.ViewLsStatus}, {"CLUSLOG", object.ViewClusLog},
	} {
		fmt.Fprintf(&b, "\n### %s\n\n| attribute | values | |\n|---|---|---|\n", v.title)
		var repeated []string
		for _, a := range v.view.Attrs() {
			if described[a.Keyword+a.Doc] {
				repeated = append(repeated, a.Keyword)
				continue
			}
			described[a.Keyword+a.Doc] = true
			fmt.Fprintf(&b, "| %s | %s | %s |\n", attrName(a), attrValues(a), a.Doc)
		}
		if len(repeated) > 0 {
			fmt.Fprintf(&b, "\nAs above: %s.\n", strings.Join(repeated, ", "))
		}
	}
	return b.String()
}

// renderKinds writes one table for several kinds of objects. Kinds share a row where all its cells agree.
func renderKinds(b *strings.Builder, title string, kinds ...object.Kind) {
	type row struct{ name, values, notes string }
	var rows []row
	having, missing := map[row][]string{}, map[string][]string{}
	for _, k := range kinds {
		for _, a := range object.Attrs(k) {
			if why := missingFeature(a); why != "" {
				missing[why] = append(missing[why], strings.TrimSuffix(attrName(a)+"("+a.DefaultFor(k)+")", "()"))
				continue
			}
			r := row{attrName(a), attrValues(a), attrNotes(a)}
			if d := a.DefaultFor(k); d != "" && !a.Live && !a.Key {
				r.values += "; default " + d
			}
			if having[r] == nil {
				rows = append(rows, r)
			}
			having[r] = append(having[r], k.String())
		}
	}
	slices.SortStableFunc(rows, func(x, y row) int { return strings.Compare(x.name, y.name) })
	fmt.Fprintf(b, "\n### %s\n\n| attribute | values | |\n|---|---|---|\n", title)
	for _, r := range rows {
		name := r.name
		if len(having[r]) < len(kinds) {
			name += " (" + strings.Join(having[r], ", ") + ")"
		}
		fmt.Fprintf(b, "| %s | %s | %s |\n", name, r.values, r.notes)
	}
	if len(missing) > 0 {
		b.WriteString("\n")
	}
	for _, why := range slices.Sorted(maps.Keys(missing)) {
		fmt.Fprintf(b, "- %s: %s.\n", why, strings.Join(slices.Compact(slices.Sorted(slices.Values(missing[why]))), ", "))
	}
}

func missingFeature(a *object.Attr) string {
	switch {
	case a.Absent != "":
		return "Refused, as " + a.Absent
	case a.Idle != "":
		return "Without effect, as " + a.Idle
	}
	return ""
}

func shortWords() string {
	var out []string
	for _, m := range []map[string]string{verbSynonyms, nounSynonyms, {"TARGQ": "TARGET"}} {
		for short, long := range m {
			out = append(out, short+" "+long)
		}
	}
	slices.Sort(out)
	return strings.Join(out, ", ")
}

func (f *form) synopsis() string {
	s := f.verb + " " + f.noun
	switch f.name {
	case exactName:
		s += "(name)"
	case genericName:
		s += "(name or name*)"
	}
	if f.verb != "DISPLAY" && len(f.kinds) > 1 {
		s += " CHLTYPE(...)"
	}
	return "`" + s + "`"
}

func (f *form) extras() string {
	var out []string
	for i := range f.params {
		a := &f.params[i]
		if a.Type == object.Flag {
			out = append(out, a.Keyword)
			continue
		}
		out = append(out, a.Keyword+"("+attrValues(a)+")")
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

func attrName(a *object.Attr) string {
	s := a.Keyword
	for _, synonym := range a.Synonyms {
		s += ", " + synonym
	}
	return s
}

func attrValues(a *object.Attr) string {
	switch a.Type {
	case object.Int:
		s := fmt.Sprintf("%d–%d", a.Min, a.Max)
		for _, w := range a.Words {
			s += ", " + w.Name
		}
		return s
	case object.Enum:
		return strings.TrimPrefix(strings.Join(a.Values, " "), " ")
	case object.Flag:
		return a.Keyword + " or " + a.NoForm()
	case object.List:
		return fmt.Sprintf("up to %d names", a.MaxItems)
	case object.Name:
		return fmt.Sprintf("name, %d", a.MaxLen)
	case object.Pair:
		return "two values"
	}
	return fmt.Sprintf("text, %d", a.MaxLen)
}

func attrNotes(a *object.Attr) string {
	s := a.Doc
	if a.ReadOnly || a.Live {
		s += " *read-only*"
	}
	if a.Cluster && !a.Key {
		s += " *cluster*"
	}
	if a.Force {
		s += " Needs FORCE while the object is open."
	}
	return s
}
