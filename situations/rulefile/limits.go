package rulefile

import (
	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
)

// Limits for all rule files of a daemon together. Lists, macros and YAML aliases can repeat a text many times,
// so the size of the files alone bounds neither time nor memory.
const (
	MaxTotalBytes   = 16 << 20
	maxNames        = 1_000_000
	maxFormulaBytes = 4 << 20
	maxPatternSizes = 1_000_000 // see formula.Info.PatternSize
	maxLoadSteps    = 1_000_000 // see formula.Info.LoadSteps
	// maxLintCombinations bounds the search for constant formulas. Later formulas are not searched.
	maxLintCombinations = 1_000_000
)

// loadTotals tracks the files of one rule set against the limits. Its methods abort the file
// that exceeds a limit.
type loadTotals struct {
	fileBytes, names, formulaBytes, patternSizes, loadSteps, lintCombinations int
	texts                                                                     map[*yaml.Node]bool
}

// firstVisit reports whether a text is read for the first time, and not again through an alias.
func (t *loadTotals) firstVisit(text *yaml.Node) bool {
	if t.texts == nil {
		t.texts = map[*yaml.Node]bool{}
	}
	first := !t.texts[text]
	t.texts[text] = true
	return first
}

func (t *loadTotals) addFile(d *yamlfile.Document, size int) bool {
	t.fileBytes += size
	if t.fileBytes > MaxTotalBytes {
		d.Abort(d.At(nil), "use patterns, or give each queue manager only its own files", "the rule files have more than %d MiB together", MaxTotalBytes>>20)
	}
	return !d.GaveUp()
}

func (t *loadTotals) addNames(d *yamlfile.Document, at *yaml.Node, count int) bool {
	t.names += count
	if t.names > maxNames {
		d.Abort(d.At(at), "use patterns", "the lists have more than %d names together", maxNames)
	}
	return t.names <= maxNames
}

// addFormula counts a formula with its macros expanded. f is nil if it has mistakes.
func (t *loadTotals) addFormula(d *yamlfile.Document, at *yaml.Node, source string, f *formula.Formula) {
	t.formulaBytes += len(source)
	if f != nil {
		t.patternSizes += formula.InfoOf(f).PatternSize
		t.loadSteps += formula.InfoOf(f).LoadSteps
	}
	switch {
	case t.formulaBytes > maxFormulaBytes:
		d.Abort(d.At(at), "use one situation for all items that are treated alike", "with their lists and macros, the formulas have more than %d MiB together", maxFormulaBytes>>20)
	case t.patternSizes > maxPatternSizes:
		d.Abort(d.At(at), "use startsWith, endsWith or contains, and smaller counts in { }", "the regular expressions of the formulas are too large together")
	case t.loadSteps > maxLoadSteps:
		d.Abort(d.At(at), "use smaller ranges, and one situation for each table", "the lists, tables and texts of the formulas are too large together")
	}
}

// mayTry counts one combination of test values, and reports whether the limit allows it.
func (t *loadTotals) mayTry() bool {
	t.lintCombinations++
	return t.lintCombinations <= maxLintCombinations
}
