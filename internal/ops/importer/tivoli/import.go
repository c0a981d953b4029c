package tivoli

import (
	"errors"
	"fmt"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/situationd/situationd/internal/util/ruletext"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

// File is an export, or a file of private situations.
type File struct {
	Name string
	Data []byte
}

// Options supplies the information that the files lack.
type Options struct {
	// Distribution lists the queue managers on which all situations run. The single entry "all" means every
	// queue manager. If it is empty, the files' own distribution applies.
	Distribution []string
	// Script returns the text of a script by its base name. If it is nil, no script is translated.
	Script func(name string) (text string, found bool)
}

// Result is the imported rule file, with notes and counts.
type Result struct {
	Rules []byte // nil if nothing was imported
	// Notes are lines for a person: NAME: note: TEXT, or NAME: not imported: REASON.
	Notes             []string
	Imported, Refused int
	// Incomplete counts the imported situations that do less than in Tivoli.
	Incomplete int
}

// NotAnExportError reports a file that contains no situations.
type NotAnExportError struct {
	File string
	Err  error
}

func (e *NotAnExportError) Error() string {
	return fmt.Sprintf("%s is not an export of situations: %v", e.File, e.Err)
}

func (e *NotAnExportError) Unwrap() error { return e.Err }

// rule is the translation of one situation.
type rule struct {
	source       *source
	name         string
	description  string
	enabled      bool
	group        sample.Group
	watch        []string
	sample       time.Duration
	distribution []string // nil: everywhere
	firstItem    bool
	everySample  bool
	formula      string
	expect       []string
	count        int
	until        string // SITNAME of the other situation
	after        time.Duration
	actions      []action
	severity     string // blank without an alert
	summary      string
	runbook      string
	notes        []string
	incomplete   bool
	refused      string
}

// losef records a part of the situation that could not be imported, and marks the rule as incomplete.
func (r *rule) losef(format string, args ...any) {
	r.incomplete = true
	r.notes = wording.AppendNew(r.notes, "not imported: "+fmt.Sprintf(format, args...))
}

func (r *rule) notef(format string, args ...any) {
	r.notes = wording.AppendNew(r.notes, "note: "+fmt.Sprintf(format, args...))
}

// Import translates the situations of files into one rule file. An error is a
// *NotAnExportError, and then nothing is imported.
func Import(files []File, opt Options) (*Result, error) {
	out := &Result{}
	var rules []*rule
	for _, f := range files {
		found, notes, err := sources(f)
		if err != nil {
			return nil, &NotAnExportError{f.Name, err}
		}
		for _, n := range notes {
			out.Notes = append(out.Notes, path.Base(f.Name)+": note: "+n)
		}
		for _, s := range found {
			rules = append(rules, newRule(s, &opt))
		}
	}
	refuseDuplicates(rules)
	rename(rules)
	out.Rules = settle(rules)
	for _, r := range rules {
		if r.refused != "" {
			out.Refused++
			out.Notes = append(out.Notes, r.name+": not imported: "+r.refused)
			continue
		}
		out.Imported++
		if r.incomplete {
			out.Incomplete++
		}
		for _, n := range r.notes {
			out.Notes = append(out.Notes, r.name+": "+n)
		}
	}
	return out, nil
}

// rename updates the formulas' references to situations that have a different name in the rule file.
func rename(rules []*rule) {
	for _, other := range rules {
		if other.name == other.source.name || other.refused != "" {
			continue
		}
		for _, r := range rules {
			r.formula = strings.ReplaceAll(r.formula, reference(other.source.name), reference(other.name))
		}
	}
}

func reference(name string) string { return "SITUATION(" + strconv.Quote(name) + ")" }

// refuseDuplicates refuses each situation whose name is already taken, as happens if an export is given twice or
// saved under two names.
func refuseDuplicates(rules []*rule) {
	first := map[string]*rule{}
	for _, r := range rules {
		if twin := first[r.name]; twin != nil {
			r.refused = "a situation of this name is in " + path.Base(twin.source.file) + " too; only the first one is used"
			continue
		}
		first[r.name] = r
	}
}

var plainName = regexp.MustCompile(`^[^\s"':]+$`)

// newRule translates one situation, without regard to the others.
func newRule(s *source, opt *Options) *rule {
	r := &rule{source: s, name: s.name, enabled: true, count: 1}
	r.describe()
	if err := r.translate(opt); err != nil {
		r.refused = err.Error()
	}
	return r
}

var messageID = regexp.MustCompile(`^[A-Za-z0-9]+:[A-Z]+[0-9]+$`)

// describe sets the name and the description. A full name that is not a valid rule name becomes part of the
// description.
func (r *rule) describe() {
	text, full := r.source.field("text"), r.source.field("fullname")
	if messageID.MatchString(text) {
		text = ""
	}
	switch {
	case full == "" || full == r.name:
	case plainName.MatchString(full):
		r.name = full
	case text == "":
		text = full
	default:
		text = full + ": " + text
	}
	r.description = strings.Join(strings.Fields(text), " ")
}

func (r *rule) translate(opt *Options) error {
	s := r.source
	var err error
	if r.sample, err = interval(s.field("reev_days"), s.field("reev_time")); err != nil {
		return err
	}
	c, err := parseCriteria(s.fields["pdt"])
	if err != nil {
		return err
	}
	x := &translator{interval: r.sample}
	if err := x.condition(c.condition); err != nil {
		return err
	}
	if r.sample == 0 {
		return errors.New("it waits for single events (REEV_DAYS and REEV_TIME are 0), and rules need samples")
	}
	r.group = x.group
	r.watch = x.watch
	r.formula = x.formula
	r.expect = x.expect
	r.until, r.after = c.until, c.after
	r.runs(opt)
	info, err := r.info()
	if err != nil {
		return err
	}
	r.act(opt)
	r.alert(info)
	for _, n := range x.notes {
		r.notef("%s", n)
	}
	r.patterns()
	if r.after > 0 {
		r.notef("the situation closes after %s, and reopens only after its formula has been false; Tivoli reopens it at the next sample", ruletext.Duration(r.after))
	}
	return nil
}

// interval reads REEV_DAYS and REEV_TIME, which is HHMMSS.
func interval(days, clock string) (time.Duration, error) {
	bad := fmt.Errorf("its interval cannot be read: %s days and %s as HHMMSS", orNone(days), orNone(clock))
	d, err := strconv.Atoi("0" + days)
	if err != nil || d > 999 || len(clock) > 6 {
		return 0, bad
	}
	t, err := strconv.Atoi("0" + clock)
	h, m, s := t/10000, t/100%100, t%100
	if err != nil || t < 0 || h > 23 || m > 59 || s > 59 {
		return 0, bad
	}
	return time.Duration(d)*24*time.Hour + time.Duration(h)*time.Hour + time.Duration(m)*time.Minute + time.Duration(s)*time.Second, nil
}

func orNone(s string) string {
	if s == "" {
		return "no"
	}
	return s
}

// runs sets whether the rule is enabled, and on which queue managers it runs.
func (r *rule) runs(opt *Options) {
	switch start := strings.ToUpper(r.source.field("autostart")); start {
	case "", "*YES":
	case "*NO":
		r.enabled = false
		r.notef("written with enabled: false, because Tivoli does not start it (AUTOSTART *NO)")
	default:
		r.enabled = false
		r.notef("written with enabled: false, because AUTOSTART is %s, neither *YES nor *NO", start)
	}
	if len(opt.Distribution) > 0 {
		if !slices.Equal(opt.Distribution, []string{"all"}) {
			r.distribution = opt.Distribution
		}
		return
	}
	if r.source.private {
		return // the file belongs to the agent's own queue manager
	}
	var lists []string
	for system := range strings.SplitSeq(r.source.field("distribution"), ",") {
		system = strings.TrimSpace(system)
		name, _, managed := strings.Cut(system, ":")
		switch {
		case system == "":
		case managed:
			r.distribution = wording.AppendNew(r.distribution, name)
		default:
			lists = append(lists, system)
		}
	}
	switch {
	case len(lists) > 0 && len(r.distribution) > 0:
		r.losef("the members of the list %s: they are not in the file; add them to distribution", strings.Join(lists, ", "))
	case len(lists) > 0:
		r.enabled = false
		r.losef("the members of the list %s: they are not in the file, so the rule has enabled: false; import with --distribution QM1,QM2", strings.Join(lists, ", "))
	case len(r.distribution) == 0:
		r.enabled = false
		r.notef("written with enabled: false, because the file names no queue manager; import with --distribution QM1,QM2 or --distribution all")
	}
}

// info reads the keys of SITINFO.
func (r *rule) info() (map[string]string, error) {
	out := map[string]string{}
	for _, part := range strings.FieldsFunc(r.source.field("sitinfo"), func(c rune) bool { return c == ';' || c == '~' }) {
		if key, value, ok := strings.Cut(part, "="); ok {
			out[strings.ToUpper(strings.TrimSpace(key))] = strings.TrimSpace(value)
		}
	}
	if text := out["COUNT"]; text != "" {
		n, err := strconv.Atoi(text)
		if err != nil || n < 0 {
			return nil, fmt.Errorf("its number of samples cannot be read: COUNT=%s", text)
		}
		r.count = max(n, 1)
	}
	return out, nil
}

// act translates the command, and the options that control when Tivoli runs it.
func (r *rule) act(opt *Options) {
	command := r.source.field("cmd")
	if command == "" {
		return
	}
	letters := strings.ToUpper(r.source.field("autosopt")) + "NNN"
	if strings.Trim(letters, "YN") != "" {
		r.losef("the action: AUTOSOPT is %s, and only the letters Y and N are known", r.source.field("autosopt"))
		return
	}
	if err := r.command(command, opt); err != nil {
		r.actions = nil
		r.losef("the action: %v", err)
		return
	}
	if letters[0] != 'Y' {
		r.firstItem = true
		if len(r.watch) > 1 || strings.ContainsAny(r.watch[0], "*?") {
			r.notef("with act_on: first_item the alerts of the other items wait too; Tivoli limits only the action")
		}
	}
	r.everySample = letters[1] == 'Y'
	if letters[2] == 'Y' && r.actions[0].verb == sample.VerbExec {
		r.notef("Tivoli runs the program at its monitoring server; here it must exist beside each queue manager")
	}
}

var severities = []string{"fatal", "critical", "minor", "warning", "harmless", "informational"}

// alert sets the rule's alert. A situation that only runs an action gets none, since it may be true in normal
// operation and would then alert constantly.
func (r *rule) alert(info map[string]string) {
	if len(r.actions) > 0 && !strings.HasPrefix(strings.ToUpper(info["TFWD"]), "Y") {
		return
	}
	r.severity = "warning"
	if s := strings.ToLower(info["SEV"]); slices.Contains(severities, s) {
		r.severity = s
	} else if s != "" && s != "unknown" {
		r.notef("the severity %s is not known here; it became warning", info["SEV"])
	}
	if advice := r.source.field("advise"); strings.HasPrefix(strings.ToLower(advice), "http") {
		if _, err := url.Parse(advice); err != nil || strings.ContainsFunc(advice, unicode.IsSpace) {
			r.notef("its advice is left out, because it is not a URL: %s", advice)
		} else {
			r.runbook = advice
		}
	}
	if r.source.event == nil {
		return
	}
	if text := slotMessage(r.source.event); text != "" {
		summary, err := r.substitute(text, eventName)
		if err != nil {
			r.losef("the text of its event: %v", err)
			return
		}
		r.summary = summary
	}
}

// slotMessage finds the text of the event slot msg.
func slotMessage(e *element) string {
	for _, k := range e.children {
		if k.name == "slot" && strings.EqualFold(k.attrs["slotname"], "msg") {
			return k.child("literalstring").attrs["value"]
		}
		if text := slotMessage(k); text != "" {
			return text
		}
	}
	return ""
}

var asksForTransmission = regexp.MustCompile(`USAGE (== "XMITQ"|!= "NORMAL"|in \[[^]]*"XMITQ")`)

// patterns adds notes on the items that a pattern matches in Tivoli but not in a rule.
func (r *rule) patterns() {
	for _, p := range r.watch {
		if !strings.ContainsAny(p, "*?") {
			continue
		}
		system := strings.HasPrefix(p, "*")
		switch {
		case r.group != sample.GroupQMgr && strings.HasPrefix(p, "SYSTEM."):
			r.losef("the %ss of %s: a pattern never covers SYSTEM.*; list their full names under watch", r.group, p)
		case r.group == sample.GroupQueue && asksForTransmission.MatchString(r.formula):
			r.losef("the transmission queues of %s: a pattern never covers them; list their full names under watch", p)
		case r.group == sample.GroupQueue && system:
			r.notef("the pattern %s does not cover SYSTEM.*, dynamic and transmission queues; to watch those, list their full names", p)
		case r.group == sample.GroupQueue:
			r.notef("the pattern %s does not cover dynamic and transmission queues; to watch those, list their full names", p)
		case r.group == sample.GroupChannel && system:
			r.notef("the pattern %s does not cover SYSTEM.* channels; to watch those, list their full names", p)
		}
	}
}
