package rulefile

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"path/filepath"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Bounds of a rule set.
const (
	maxSituations = 5000
	maxActions    = 32
	maxListItems  = 1000
	maxTextBytes  = 4096
)

// Defaults of a rule.
const (
	defaultSample     = 10 * time.Second
	defaultForSamples = 2 // default of the key for, and of an availability's clear_for
)

// Load reads rule files and returns the rules and all problems. The rules are nil if any problem is an error, other
// than one of Set.Flaws.
func Load(files ...yamlfile.File) (*rule.Set, []yamlfile.Problem) {
	return loadWithBudget(maxCheckCost, files...)
}

// loadWithBudget is Load with a budget for the checks across situations.
func loadWithBudget(budget int, files ...yamlfile.File) (*rule.Set, []yamlfile.Problem) {
	rs := &rule.Set{}
	digest := sha256.New()
	var docs []*yamlfile.Document
	var situations []*parsedSituation
	used, complete := &loadTotals{}, true
	for _, f := range files {
		d := yamlfile.Read(f, ruleKind)
		docs = append(docs, d)
		rs.Files = append(rs.Files, f.Name)
		// Without the folder, so that daemons with equal files in different folders have one revision.
		fmt.Fprintf(digest, "%d %s\n%s", len(f.Data), filepath.Base(f.Name), f.Data)
		if used.addFile(d, len(f.Data)) && d.Root != nil {
			l := newLoader(d, rs, used)
			l.readFile(f.Data)
			situations = append(situations, l.situations...)
		}
		d.Root = nil // the situations keep the few nodes that they need
		complete = !d.GaveUp()
		if !complete {
			break
		}
	}
	rs.Revision = hex.EncodeToString(digest.Sum(nil))[:12]
	if complete { // else the skipped situations would seem to be missing
		checkAcrossSituations(situations, rs.Probes, budget)
	}
	var problems []yamlfile.Problem
	errs := 0
	for _, d := range docs {
		errs += d.Count()
		rs.Flaws = append(rs.Flaws, d.Flaws()...)
		problems = append(problems, d.Problems()...)
	}
	if errs > 0 {
		return nil, problems
	}
	return rs, problems
}

// loader reads one file.
type loader struct {
	*yamlfile.Document
	rules      *rule.Set
	used       *loadTotals
	loc        *time.Location
	defaults   sharedSettings
	current    *parsedSituation // the situation being read, or nil
	group      sample.Group     // group of the situation being read
	isBuiltIn  bool             // the situation being read is an availability rule
	table      *sample.Table
	macroTable macroTable
	situations []*parsedSituation        // those of this file
	warned     map[*formula.Formula]bool // formulas that already have a finding
	builtins   map[builtinKey]*formula.Formula
}

func newLoader(d *yamlfile.Document, rs *rule.Set, used *loadTotals) *loader {
	return &loader{
		Document: d, rules: rs, used: used, warned: map[*formula.Formula]bool{}, builtins: map[builtinKey]*formula.Formula{},
		defaults: sharedSettings{
			schedule: rule.Schedule{Every: defaultSample}, distribution: rule.NewNames(),
			openAfter: rule.Persistence{Samples: defaultForSamples}, clearAfter: rule.Persistence{Samples: 1},
		},
		macroTable: macroTable{map[string][]string{}, map[string]string{}, map[string]string{}},
	}
}

// report adds a flaw of the situation being read, or a warning.
func (l *loader) report(isFlaw bool, at yamlfile.Place, code, help, format string, args ...any) {
	if l.current == nil { // a macro or a probe
		shared := parsedSituation{Situation: &rule.Situation{Enabled: true}, doc: l.Document}
		shared.report(isFlaw, at, code, help, format, args...)
		return
	}
	l.current.report(isFlaw, at, code, help, format, args...)
}

// flaw reports why the situation being read can never do what it says.
func (l *loader) flaw(at yamlfile.Place, code, help, format string, args ...any) {
	l.report(true, at, code, help, format, args...)
}

// sharedSettings has the settings that may appear both under defaults and in a situation.
type sharedSettings struct {
	schedule              rule.Schedule
	distribution          rule.Names
	firstItem             bool
	actAgain              rule.ActAgain
	openAfter, clearAfter rule.Persistence // for and clear_for
	maxWait               time.Duration
	// The nodes are nil for keys that the file does not state.
	sampleNode, forNode, clearForNode, maxWaitNode, actAgainNode *yaml.Node
}

func (l *loader) readFile(data []byte) {
	if hasNoContent(l.Root) {
		l.requireOnlyComments(data)
		return
	}
	top := l.Mapping(l.Root, placeTop, "begin the rule file with: version: 3")
	if top == nil {
		return
	}
	l.checkVersion(top)
	l.loc = time.Local
	if n := top.Get("timezone"); n != nil {
		l.readTimeZone(n)
	}
	if rule.Zone(l.rules) == nil {
		rule.SetZone(l.rules, l.loc)
	}
	if n := top.Get("lists"); n != nil {
		l.readLists(n)
	}
	if n := top.Get("macros"); n != nil {
		l.readMacros(n)
	}
	if n := top.Get("defaults"); n != nil {
		l.defaults = l.readSharedSettings(l.readKeys(n, placeDefaults, "write: defaults: {sample: 5m}"), l.defaults)
	}
	if n := top.Get("probes"); n != nil {
		l.group, l.table = sample.GroupQueue, sample.QueueTable
		l.readProbes(n)
	}
	n := top.Get("situations")
	if n == nil {
		if !hasCommentedOutSituations(data) {
			l.Fail(l.At(l.Root), "missing", "write: situations: and a list of them\n"+helpNoRules, "the file has no situations")
		}
		return
	}
	list := yamlfile.Follow(n)
	if list.Kind != yaml.SequenceNode && list.Tag != "!!null" {
		l.Fail(l.At(n), "type", "write: - name: ... for each", "situations must be a list; this is %s", l.KindOf(list))
		return
	}
	for _, item := range list.Content {
		if len(l.rules.Situations) >= maxSituations {
			l.Abort(l.At(item), "", "there are more than %d situations", maxSituations)
		}
		if l.GaveUp() {
			return
		}
		l.readSituation(item)
	}
}

// readKeys reads a map like Mapping. It also explains keys that are attributes of MQSC, and leaves them out.
func (l *loader) readKeys(n *yaml.Node, place, help string) yamlfile.Entries {
	return l.Mapping(l.withoutMQSCKeys(n, place), place, help)
}

func (l *loader) readTimeZone(n *yaml.Node) {
	s, ok := l.Scalar(n, "timezone", "write: timezone: Europe/Zurich")
	if !ok {
		return
	}
	loc, err := time.LoadLocation(s)
	if err != nil || s == "" {
		l.Fail(l.At(n), "timezone", "write a name like Europe/Zurich or UTC", "%s is not a time zone", s)
		return
	}
	l.loc = loc
}
