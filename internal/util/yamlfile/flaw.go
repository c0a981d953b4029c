package yamlfile

import (
	"fmt"
	"slices"
)

// Flaw reports an error in a rule that is valid, but can never do what it says. rule is its name, or "" for a part
// that several rules may use. Count ignores a flaw, because the file can still be read and run.
func (d *Document) Flaw(rule string, at Place, code, help, format string, args ...any) {
	if len(d.flaws) < maxStored {
		p := d.newProblem(SeverityError, at, code, fmt.Sprintf(format, args...), splitHelp(help))
		p.IsFlaw, p.Rule = true, rule
		d.flaws = append(d.flaws, p)
	}
}

// Flaws returns all flaws, also those that Problems leaves out.
func (d *Document) Flaws() []Problem {
	flaws := slices.Clone(d.flaws)
	d.hideSecrets(flaws)
	return flaws
}
