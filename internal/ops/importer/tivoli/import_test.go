package tivoli

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rulefile"
)

// export writes a situation as bulkExportSit does, on one line.
func export(name, formula string, fields ...string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "<TABLE><ROW><SITNAME>%s</SITNAME><PDT><![CDATA[%s]]></PDT><REEV_DAYS>0</REEV_DAYS><REEV_TIME>000500</REEV_TIME>", name, formula)
	for i := 0; i+1 < len(fields); i += 2 {
		fmt.Fprintf(&b, "<%s><![CDATA[%s]]></%s>", fields[i], fields[i+1], fields[i])
	}
	return b.String() + "</ROW></TABLE>"
}

func imported(t *testing.T, text string, opt Options) (rules string, notes []string) {
	t.Helper()
	if opt.Distribution == nil {
		opt.Distribution = []string{"all"}
	}
	r, err := Import([]File{{Name: "x.xml", Data: []byte(text)}}, opt)
	if err != nil {
		t.Fatal(err)
	}
	return string(r.Rules), r.Notes
}

// line returns the value of the first line of a rule file that has the key.
func line(rules, key string) string {
	for l := range strings.Lines(rules) {
		if value, ok := strings.CutPrefix(strings.TrimSpace(l), key+": "); ok {
			return value
		}
	}
	return ""
}

func TestImport_Formulas(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ theirs, watch, formula string }{
		{"*IF *VALUE Queue_Data.Queue_Name *EQ 'PAY.IN' *AND *VALUE Queue_Data.Input_Opens *EQ 0", "{queue: PAY.IN}", "IPPROCS == 0"},
		{"*IF *VALUE Queue_Statistics.Total_Opens *LT 2 *AND *VALUE Queue_Statistics.Queue_Name *EQ PAY*", `{queue: "PAY*"}`, "IPPROCS + OPPROCS < 2"},
		{"*IF *STR Queue_Status.Queue_Name *EQ 1,'PAY.' *AND *VALUE Queue_Status.Current_Depth *GE 10.0", `{queue: "PAY.*"}`, "CURDEPTH >= 10"},
		{"*IF *SCAN Queue_Status.Queue_Name *EQ 'PAY' *AND *VALUE Queue_Status.Get_Status *EQ Inhibited", `{queue: "*PAY*"}`, `GET == "DISABLED"`},
		{"*IF *VALUE Queue_Status.Queue_Name *IN ('A','B') *AND ( *VALUE Queue_Status.Uncommitted_Messages *GT 5 *OR *VALUE Queue_Status.Current_Depth *GT 9 )",
			"{queue: [A, B]}", "UNCOM > 5 or CURDEPTH > 9"},
		{"*IF ( *VALUE Queue_Status.Queue_Name *EQ A *OR *VALUE Queue_Status.Queue_Name *EQ B ) *AND *VALUE Queue_Status.Input_Opens *EQ 0", "{queue: [A, B]}", "IPPROCS == 0"},
		{"*IF ( *VALUE Queue_Status.Queue_Name *EQ A *AND *VALUE Queue_Status.Current_Depth *GT 1 ) *OR *VALUE Queue_Status.Current_Depth *GT 99",
			`{queue: "*"}`, `QUEUE == "A" and CURDEPTH > 1 or CURDEPTH > 99`},
		{"*IF *VALUE Queue_Status.Queue_Name *EQ A", "{queue: A}", `QUEUE == "A"`},
		{"*IF *VALUE Queue_Status.Queue_Name *NE 'TEST*' *AND *VALUE Queue_Status.Current_Depth *GT 1", `{queue: "*"}`, `not (QUEUE startsWith "TEST") and CURDEPTH > 1`},
		{"*IF *STR Queue_Status.Queue_Name *EQ 3,'A.B' *AND *VALUE Queue_Status.Current_Depth *GT 1", `{queue: "*"}`, `"QUEUE matches \"^.{2}A\\\\.B\" and CURDEPTH > 1"`},
		{"*IF *VALUE Channel_Status.Channel_Status *IN (Stopped,5) *AND *VALUE Channel_Status.Channel_Type *EQ Cluster-sender", `{channel: "*"}`,
			`STATUS in ["STOPPED", "RETRYING"] and CHLTYPE == "CLUSSDR"`},
		{"*IF *VALUE Managers.Indoubt_Channels *GT 0 *AND *VALUE Managers.MQ_Manager_Name *EQ QM1", "{qmgr: QM1}", "INDOUBT > 0"},
		{"*IF *CHANGE Queue_Statistics.Current_Depth *GT 500 *AND *PCTCHANGE Queue_Statistics.Current_Depth *GE 20", `{queue: "*"}`, "CHANGE(CURDEPTH) > 500 and PCTCHANGE(CURDEPTH) >= 20"},
		{"*IF *VALUE Queue_Statistics.Messages_Read *EQ 0 *AND *VALUE Queue_Statistics.Current_Depth *GT 0", `{queue: "*"}`, "LGETAGE >= 300 and CURDEPTH > 0"},
	} {
		rules, notes := imported(t, export("S", c.theirs), Options{})
		if line(rules, "watch") != c.watch || line(rules, "formula") != c.formula {
			t.Errorf("%s\n became watch %s, formula %s\n   want watch %s, formula %s\n%q", c.theirs, line(rules, "watch"), line(rules, "formula"), c.watch, c.formula, notes)
		}
	}
}

func TestImport_UnsupportedFormula_IsRefusedWithAReason(t *testing.T) {
	t.Parallel()
	for formula, reason := range map[string]string{
		"*IF *VALUE NT_Process.CPU *GT 5":                                                           "NT_Process is not an attribute group of the MQ agent",
		"*IF *VALUE Page_Sets.Percent_Full *GT 5":                                                   "rules have nothing like the attribute group Page_Sets",
		"*IF *VALUE Queue_Statistics.Short_Term_Queue_Time *GT 5":                                   "rules have nothing like Queue_Statistics.Short_Term_Queue_Time",
		"*IF *VALUE Queue_Statistics.Put_Status *EQ Perhaps":                                        "Put_Status is compared with Perhaps, a word that is not known here",
		"*IF *COUNT Queue_Statistics.Queue_Name *GT 5":                                              "*COUNT compares a whole sample",
		"*IF *VALUE Managers.MQ_Manager_Status *EQ Inactive":                                        "the built-in alert Blind covers",
		"*IF *VALUE Universal_Time.Hours *GT 6":                                                     "a formula cannot test the time of day",
		"*IF *VALUE Queue_Status.Current_Depth *GT 5 *AND":                                          "it ends too early",
		"*IF *VALUE Queue_Status.Current_Depth *GT 5 )":                                             "cannot be read from ) on",
		"*IF *VALUE Queue_Status.Current_Depth *GT 'many":                                           "no closing '",
		"*IF *VALUE Queue_Status.Current_Depth *GT *AND *VALUE Queue_Status.Input_Opens *EQ 0":      "cannot be read",
		"*IF *VALUE Queue_Status.Current_Depth *GT 5 *AND *VALUE Channel_Status.Long_Retries *EQ 0": "it combines queues and channels",
	} {
		rules, notes := imported(t, export("S", formula), Options{})
		if rules != "" || len(notes) != 1 || !strings.HasPrefix(notes[0], "S: not imported: ") || !strings.Contains(notes[0], reason) {
			t.Errorf("%s\n gave %q and\n%s\nwant %s", formula, notes, rules, reason)
		}
	}
}

func TestImport_OtherSituations(t *testing.T) {
	t.Parallel()
	full := export("Full", "*IF *VALUE Queue_Status.Current_Depth *GT 500", "FULLNAME", "PAY_Queue_Full")
	both := export("Both", "*IF *SIT Full *EQ *TRUE *AND *VALUE Queue_Status.Input_Opens *EQ 0")
	alone := export("Alone", "*IF *SIT Full *EQ *TRUE")
	rules, notes := imported(t, full+both+alone, Options{})
	for _, want := range []string{`formula: SITUATION("PAY_Queue_Full") and IPPROCS == 0`, "watch: {qmgr: \"*\"}\n    sample: 5m\n    formula: SITUATION(\"PAY_Queue_Full\")"} {
		if !strings.Contains(rules, want) {
			t.Errorf("%s\n%q\nwant %s", rules, notes, want)
		}
	}
	if rules, notes = imported(t, both, Options{}); rules != "" || !strings.Contains(notes[0], "Both: not imported: ") || !strings.Contains(notes[0], "Full") {
		t.Errorf("%s\n%q", rules, notes)
	}
}

func TestImport_Alerts(t *testing.T) {
	t.Parallel()
	event := `</ROW><ROW><ID>S</ID><MAP><![CDATA[<situation name="S"><slot slotName="msg"><literalString value="$Queue_Status.Queue_Name$ on $Queue_Status.Origin_Node$" /></slot></situation>]]></MAP></ROW>`
	text := strings.Replace(export("S", noReader, "ADVISE", "http://h/%zzAdvice"), "</ROW>", event, 1)
	rules, notes := imported(t, text, Options{})
	if line(rules, "summary") != `"${QUEUE} on ${QMGR}"` || line(rules, "runbook") != "" ||
		!slices.Contains(notes, "S: note: its advice is left out, because it is not a URL: http://h/%zzAdvice") {
		t.Errorf("%s\n%q", rules, notes)
	}
}

const noReader = "*IF *VALUE Queue_Data.Queue_Name *EQ 'PAY.IN' *AND *VALUE Queue_Data.Input_Opens *EQ 0"

// Import never guesses a value without a note, and never imports a command that needs a shell.
func TestImport_NothingIsGuessed(t *testing.T) {
	t.Parallel()
	private := `<PRIVATECONFIGURATION><PRIVATESIT><SITUATION NAME="S" INTERVAL="000500"/><CRITERIA>` + noReader +
		`</CRITERIA><CMD>/bin/page</CMD><AUTOSOPT Frequency="Y"/></PRIVATESIT></PRIVATECONFIGURATION>`
	command := func(text string) string { return export("S", noReader, "CMD", text) }
	for _, c := range [][2]string{
		{private, "act_again: every_sample"},
		{export("S", noReader, "AUTOSTART", "NO"), "enabled: false, because AUTOSTART is NO"},
		{export("S", noReader, "CMD", "/bin/page", "AUTOSOPT", "Q"), "the action: AUTOSOPT is Q"},
		{command("LANG=C /bin/page"), "it needs a shell (LANG=)"},
		{command("/bin/page ~/list"), "it needs a shell (~)"},
		{command("/bin/page list?"), "it needs a shell (?)"},
		{command("/bin/page # at night"), "it needs a shell (#)"},
		{command(`/bin/page no\ reader`), `it needs a shell (\)`},
		{command(`/bin/page to=a#b~ '~?'`), `exec: [/bin/page, "to=a#b~", "~?"]`},
		{command(`sh -c 'echo "on &{Queue_Data.Queue_Name}" &{Queue_Data.Current_Depth} | logger'`), `exec: [sh, "-c", "echo \"on $1\" \"$2\" | logger", sh, "${QUEUE}", "${CURDEPTH}"]`},
		{command(`/bin/ksh -ec "logger 'on &{Queue_Data.Queue_Name}'"`), `"logger 'on '\"$1\"''", sh, "${QUEUE}"]`},
		{command(`sh -c 'echo &{Queue_Data.Queue_Name} | bash'`), "${QUEUE} would be run as code"},
		{command(`sh -c 'logger $1 &{Queue_Data.Queue_Name}'`), "${QUEUE} would be run as code"},
		{command(`ssh mq2 page &{Queue_Data.Queue_Name}`), "${QUEUE} would be run as code"},
		{command(`D:\mq\page.bat`), "a Windows program"},
	} {
		rules, notes := imported(t, c[0], Options{})
		if got := rules + strings.Join(notes, "\n"); !strings.Contains(got, c[1]) {
			t.Errorf("want %s in\n%s", c[1], got)
		}
	}
}

func TestImport_Commands(t *testing.T) {
	t.Parallel()
	for command, want := range map[string]string{
		`echo "ALTER QL('&{Queue_Data.Queue_Name}') PUT(DISABLED)" | runmqsc &{Queue_Data.MQ_Manager_Name}`:     "- put: DISABLED",
		`echo "alter qlocal(PAY.IN) put(disabled) clwluseq(any)" | runmqsc`:                                     "- mqsc: alter qlocal(PAY.IN) put(disabled) clwluseq(any)",
		`echo alter qlocal(PAY.IN) clwlprty(0) | /opt/mqm/bin/runmqsc &Queue_Data.MQ_Manager_Name`:              "- priority: 0\n        useq: any",
		`printf 'ALTER QLOCAL(&{Queue_Data.Queue_Name}) CLWLRANK(9)\n' | runmqsc &{Queue_Data.MQ_Manager_Name}`: "- rank: 9",
		`echo "CLEAR QLOCAL(&{Queue_Data.Queue_Name})" | runmqsc &{Queue_Data.MQ_Manager_Name}`:                 `- mqsc: "CLEAR QLOCAL(${QUEUE})"`,
		`/opt/mq/page "no reader of &{Queue_Data.Queue_Name}" &{Queue_Data.Current_Depth} &{_SITNAME}`:          `- exec: [/opt/mq/page, "no reader of ${QUEUE}", "${CURDEPTH}", S]`,
		`echo "ALTER QLOCAL(&{Queue_Data.Queue_Name}) PUT(DISABLED)" | runmqsc OTHER`:                           "",
		`/opt/mq/page &{Queue_Data.Queue_Name} > /tmp/log`:                                                      "",
		`/opt/mq/page $HOME`:                     "",
		`/opt/mq/page &{Queue_Data.Total_Opens}`: "",
		`page &Queue_Data.Host_Name is &Queue_Data.Percent_Full % full &{_SITNODE}`:                          `- exec: [page, "${HOST}", is, "${PERCENT_FULL}", "%", full, "${QMGR}::MQ"]`,
		`D:\mq\page.bat &{Queue_Data.Queue_Name}`:                                                            "",
		`scripts/page.sh &{Queue_Data.Queue_Name}`:                                                           "",
		`/opt/mq/page "&{Queue_Data.Queue_Name}`:                                                             "",
		`echo "ALTER QLOCAL(&{Queue_Data.Queue_Name}) PUT(DISABLED)" | runmqsc QM1; /opt/mq/drain.sh PAY.IN`: "",
	} {
		rules, notes := imported(t, export("S", noReader, "CMD", command, "AUTOSOPT", "YNN"), Options{})
		_, actions, _ := strings.Cut(rules, "    actions:\n      ")
		lost := slices.ContainsFunc(notes, func(n string) bool { return strings.HasPrefix(n, "S: not imported: the action: ") })
		if !strings.HasPrefix(actions, want) || lost != (want == "") || lost != (line(rules, "severity") == "warning") {
			t.Errorf("%s\nbecame %q, want %q\n%q", command, actions, want, notes)
		}
	}
}

func TestImport_Scripts(t *testing.T) {
	t.Parallel()
	disable := "echo \"ALTER QLOCAL($1) PUT(DISABLED)\" | runmqsc $2\n"
	for script, want := range map[string]string{
		disable: "put: DISABLED",
		"#!/bin/ksh\nset -e\n[ $# -eq 2 ] || exit 1\nQ=$1\nQM=\"$2\"\necho \"ALTER QLOCAL($Q) PUT(DISABLED)\" | runmqsc ${QM} > /dev/null\nexit 0\nrm -rf /\n": "put: DISABLED",
		"if [ -z \"$1\" ]; then\n  echo usage\n  exit 2\nfi\nrunmqsc $2 <<EOF\nALTER QLOCAL($1) +\nEOF\n":                                                      "exec: ",
		"if [ -z \"$1\" ]; then\n  echo usage\n  exit 2\nfi\nrunmqsc $2 <<EOF\n* take it out\nALTER QLOCAL($1) PUT(DISABLED)\nEOF\n":                           "put: DISABLED",
		"[ \"$1\" = PAY.IN ] && exit 0\n" + disable:            "exec: ", // a condition that a rule would lose
		"if [ \"$1\" = PAY.IN ]; then\nexit 0\nfi\n" + disable: "exec: ",
		disable + "mail -s gone ops@example.com\n":             "exec: ",
		"q -I$1 -m$2 -o$1\n":                                   "exec: ", // without lowering, the moved messages would come back
		"":                                                     "exec: ",
		"echo \"ALTER QLOCAL($3) PUT(DISABLED)\" | runmqsc $2\n": "exec: ",
	} {
		opt := Options{Script: func(name string) (string, bool) { return script, name == "off.sh" }}
		rules, notes := imported(t, export("S", noReader, "CMD", "/opt/mq/off.sh &{Queue_Data.Queue_Name} &{Queue_Data.MQ_Manager_Name}"), opt)
		if !strings.Contains(rules, "      - "+want) {
			t.Errorf("script\n%s\nbecame\n%s\n%q\nwant %s", script, rules, notes, want)
		}
	}
}

func TestImport_Distribution(t *testing.T) {
	t.Parallel()
	for systems, want := range map[string]string{
		"QM2::MQ,QM3:HOST:MQ": "[QM2, QM3]",
		"QM2::MQ, PAY_QMGRS":  "[QM2]",
		"*MVS_MQM":            "",
		"":                    "",
	} {
		r, err := Import([]File{{"x.xml", []byte(export("S", noReader, "DISTRIBUTION", systems))}}, Options{})
		if err != nil {
			t.Fatal(err)
		}
		rules := string(r.Rules)
		if line(rules, "distribution") != want || (line(rules, "enabled") == "false") != (want == "") {
			t.Errorf("%q gave\n%s", systems, rules)
		}
	}
}

func TestImport_CountsIncompleteRules(t *testing.T) {
	t.Parallel()
	here := func(formula string, fields ...string) string {
		return export("S", formula, append(fields, "DISTRIBUTION", "QM2::MQ")...)
	}
	const deep = " *AND *VALUE Queue_Data.Current_Depth *GT 9"
	event := `</ROW><ROW><ID>S</ID><MAP><![CDATA[<situation name="S"><slot slotName="msg"><literalString value="$Queue_Data.Highest_Depth$" /></slot></situation>]]></MAP></ROW>`
	for lost, text := range map[string]string{
		"":                              here(noReader, "CMD", "/bin/page &Queue_Data.Host_Name"),
		"the action":                    here(noReader, "CMD", "/bin/page | mail"),
		"the condition *UNTIL Other":    here(noReader + " *UNTIL ( *SIT Other )"),
		"the text of its event":         strings.Replace(here(noReader), "</ROW>", event, 1),
		"the members of the list PAY":   export("S", noReader, "DISTRIBUTION", "PAY"),
		"the queues of SYSTEM.CLUSTER*": here("*IF *STR Queue_Data.Queue_Name *EQ 1,'SYSTEM.CLUSTER'" + deep),
		"the transmission queues of *":  here("*IF *VALUE Queue_Data.Queue_Usage *EQ Transmission" + deep),
	} {
		r, err := Import([]File{{"x.xml", []byte(text)}}, Options{})
		if err != nil {
			t.Fatal(err)
		}
		named := slices.ContainsFunc(r.Notes, func(n string) bool { return strings.HasPrefix(n, "S: not imported: "+lost) })
		if want := lost != ""; r.Imported != 1 || named != want || (r.Incomplete == 1) != want {
			t.Errorf("lost %q: %s\n%q", lost, r.Totals(), r.Notes)
		}
	}
}

// An export gives the same rules in every encoding.
func TestImport_Encodings(t *testing.T) {
	t.Parallel()
	text := export("S", noReader, "TEXT", "Größe: 5 €")
	want, _ := imported(t, text, Options{})
	if line(want, "description") != `"Größe: 5 €"` {
		t.Fatal(want)
	}
	units := utf16.Encode([]rune(text))
	little, big := []byte{0xff, 0xfe}, []byte{0xfe, 0xff}
	for _, u := range units {
		little = append(little, byte(u), byte(u>>8))
		big = append(big, byte(u>>8), byte(u))
	}
	windows := strings.NewReplacer("ö", "\xf6", "ß", "\xdf", "€", "\x80").Replace(text)
	latin9 := strings.NewReplacer("ö", "\xf6", "ß", "\xdf", "€", "\xa4").Replace(text)
	for name, data := range map[string]string{
		"UTF-8 with a BOM":       "\ufeff" + text,
		"UTF-16, little-endian":  string(little),
		"UTF-16, big-endian":     string(big),
		"Windows line ends":      strings.ReplaceAll(text, "><", ">\r\n<"),
		"a declared code page":   `<?xml version="1.0" encoding="ISO-8859-15"?>` + latin9,
		"declared UTF-16":        string(little[:2]) + string(wide(`<?xml version="1.0" encoding="UTF-16"?>`)) + string(little[2:]),
		"a DOS end-of-file byte": text + "\x1a",
		"tags in lower case":     strings.NewReplacer("TABLE", "table", "SITNAME", "SitName", "PDT", "pdt").Replace(text),
	} {
		if got, notes := imported(t, data, Options{}); got != want {
			t.Errorf("%s:\n%s\n%q", name, got, notes)
		}
	}
	for _, data := range []string{string(little[2:]), windows, `<?xml version="1.0" encoding="UTF-8"?>` + windows} {
		_, err := Import([]File{{"x.xml", []byte(data)}}, Options{})
		if err == nil || !strings.Contains(err.Error(), "line 1") || !strings.Contains(err.Error(), "save it as UTF-8") {
			t.Errorf("%.50q: %v", data, err)
		}
	}
}

func wide(s string) []byte {
	var out []byte
	for _, c := range []byte(s) {
		out = append(out, c, 0)
	}
	return out
}

// Import returns rules exactly if it imported a situation, and those rules are always valid.
func FuzzImport(f *testing.F) {
	f.Add(export("S", noReader, "CMD", `echo "ALTER QL(PAY.IN) PUT(DISABLED)" | runmqsc QM1`))
	f.Add(export("S", "*IF ( *VALUE Queue_Data.Input_Opens *EQ 0 *OR *STR Queue_Data.Queue_Name *NE 2,'X' ) *UNTIL ( *SIT S *OR *TTL 0:01:00:00 )"))
	f.Add(`<PRIVATECONFIGURATION><PRIVATESIT><SITUATION NAME="P" INTERVAL="000500"/><CRITERIA>*VALUE Managers.DLQ_Depth *GT 0</CRITERIA></PRIVATESIT></PRIVATECONFIGURATION>`)
	f.Add("\xff\xfe<\x00")
	f.Fuzz(func(t *testing.T, text string) {
		r, err := Import([]File{{"x.xml", []byte(text)}}, Options{})
		if err != nil {
			return
		}
		if (r.Imported == 0) != (r.Rules == nil) {
			t.Fatalf("%d imported, rules %q", r.Imported, r.Rules)
		}
		if r.Rules == nil {
			return
		}
		if _, problems := rulefile.Load(yamlfile.File{Name: "r", Data: r.Rules}); yamlfile.HasErrors(problems) {
			t.Fatalf("%s\n%s", yamlfile.FormatText(problems), r.Rules)
		}
	})
}
