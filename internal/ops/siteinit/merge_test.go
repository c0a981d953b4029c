package siteinit

import (
	"slices"
	"strings"
	"testing"
)

func TestMergeText(t *testing.T) {
	t.Parallel()
	const (
		one   = `- {targets: ["mq1:9420"], labels: {__qmgr: "QM1"}}` + "\n"
		two   = `- {targets: ["mq2:9420"], labels: {__qmgr: "QM2"}}` + "\n"
		moved = `- {targets: ["new:9420"], labels: {__qmgr: "QM2"}}` + "\n"
		block = "  # Zurich\n  - targets: [mq1:9420]   # old\n    labels:\n       __qmgr: QM1\n       site: zurich\n\n"
		plain = "queue_manager:\n  connect: mqi\nobserve: false\nhttp: {listen: \":9420\"}\n"
		other = "queue_manager:\n  connect: mqi\n  mqi:\n    library: \"/new\"\nobserve: false\nhttp: {listen: \":9420\"}\n"
		pager = "alertmanagers:\n  - url: \"http://a\"\n"
	)
	label := func(text string) string { return strings.ReplaceAll(text, "labels: {", "labels: {site: zurich, ") }
	crlf := func(text string) string { return strings.ReplaceAll(text, "\n", "\r\n") }
	for name, c := range map[string]struct {
		base, next, edited, want string
		conflicts                []string
	}{
		"a new member":         {base: one, next: one + two, edited: label(one), want: label(one) + two},
		"block style":          {base: one, next: one + two, edited: block, want: block + "  " + two},
		"Windows line ends":    {base: one, next: one + two, edited: "\ufeff" + crlf(label(one)), want: crlf(label(one) + two)},
		"no final newline":     {base: one, next: one + two, edited: strings.TrimSpace(label(one)), want: label(one) + two},
		"a new address":        {base: one + two, next: one + moved, edited: "# mine\n" + label(two+one) + "# end\n", want: "# mine\n" + label(moved+one) + "# end\n"},
		"a removed member":     {base: one + two, next: two, edited: label(one + two), want: label(two)},
		"added by hand before": {base: one, next: one + two, edited: label(one + two)},
		"left out by hand":     {base: one + two, next: one + two, edited: one},
		"two addresses": {
			base: two, next: moved, edited: label(strings.Replace(two, "mq2", "mine", 1)), want: label(moved), conflicts: []string{"QM2.targets"},
		},
		"JSON": {
			base: one, next: one + two, edited: `[{"targets": ["mq1:9420"], "labels": {"__qmgr": "QM1", "a": "b"}}]`,
			want: `[{"targets": ["mq1:9420"], "labels": {"__qmgr": "QM1", "a": "b"}}, {targets: ["mq2:9420"], labels: {__qmgr: "QM2"}}]` + "\n",
		},
		"a new library": {
			base: plain, next: other, edited: "queue_manager:\n  connect: mqi # mine\n\n# why\nobserve:   true\nhttp: {listen: \":1\"}\n",
			want: "queue_manager:\n  connect: mqi # mine\n  mqi:\n    library: \"/new\"\n\n# why\nobserve:   true\nhttp: {listen: \":1\"}\n",
		},
		"the usual library": {
			base: other, next: plain, edited: strings.Replace(other, "  mqi:\n", "  mqi:\n    user: me\n", 1),
			want: strings.Replace(plain, "observe", "  mqi:\n    user: me\nobserve", 1),
		},
		"a further Alertmanager": {
			base: pager, next: pager + "  - url: \"http://b\"\n", edited: pager + "    timeout: 5s\n", want: pager + "    timeout: 5s\n  - url: \"http://b\"\n",
		},
		"an edited Alertmanager goes": {
			base: pager, next: "alertmanagers:\n  - url: \"http://b\"\n", edited: pager + "    timeout: 5s\n",
			want: "alertmanagers:\n  - url: \"http://b\"\n", conflicts: []string{"alertmanagers.http://a"},
		},
	} {
		got, conflicts, err := mergeText(c.base, c.next, []byte(c.edited))
		if err != nil || string(got) != c.want || !slices.Equal(conflicts, c.conflicts) {
			t.Errorf("%s: conflicts %q, %v:\n%s\nwant:\n%s", name, conflicts, err, got, c.want)
		}
	}
}

// Whatever a person has written, a merge that reports no conflict is complete: repeating it changes nothing.
func FuzzMergeText(f *testing.F) {
	site := someSite().clone()
	base := site.membersFile()
	site.Members[1].Port++
	next := site.membersFile()
	for _, seed := range []string{base, "", "[]", "a: b", "- &a {labels: {__qmgr: QM2}}\n- *a", "-\n  labels: {__qmgr: QM2}\r- x\r", "- &a [*a]"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, edited []byte) {
		merged, _, err := mergeText(base, next, edited)
		if err != nil || merged == nil {
			return
		}
		if again, conflicts, err := mergeText(base, next, merged); again != nil || err != nil {
			t.Errorf("a second merge of %q gives %q, %q, %v", merged, again, conflicts, err)
		}
	})
}
