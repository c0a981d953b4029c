package protection

import (
	"fmt"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/util/cmdline"
)

// isStored reports whether protect has stored the rule. Advice to edit such a rule is a dead end.
func (r *coveringRule) isStored() bool { return config.IsStoredRules(r.File) }

// ruleFix returns the fix that changes a rule: edit for a hand-written one, and protect with flags for a stored one.
func (c *checker) ruleFix(r *coveringRule, edit string, flags ...string) string {
	if r.isStored() {
		return cmdline.RunProtect(c.Name, flags...)
	}
	return edit
}

// stopMovingFix returns the fix after which the rule moves no messages.
func (c *checker) stopMovingFix(r *coveringRule) string {
	return c.ruleFix(r, "write redistribute: never", "--move=false")
}

// actFix returns the fix for a queue whose rules only observe.
func (c *checker) actFix(rules []coveringRule) string {
	for i := range rules {
		switch r := &rules[i]; {
		case r.isStored(): // without the flag, protect keeps the stored option
			return cmdline.RunProtect(c.Name, "--observe=false")
		case r.Availability == c.Name: // protect refuses, because its rule would have the same name
			return fmt.Sprintf("take observe: true out of the rule at %s:%d", r.File, r.Line)
		}
	}
	return c.protectFix("add a rule without observe: true")
}

// protectFix returns the fix for a queue without an acting rule. byHand is the alternative to protect.
func (c *checker) protectFix(byHand string) string {
	if c.row.Triggered() { // protect refuses such a queue
		return byHand
	}
	return cmdline.RunProtect(c.Name) + ", or " + byHand
}

// availableFix returns the fix for a queue whose other instances cannot get messages.
func (c *checker) availableFix() string {
	explain := cmdline.Own("explain", "routing", c.Name, "--from", c.Sample.QMgr)
	return "make another instance available; " + explain + " shows why each one is left out"
}
