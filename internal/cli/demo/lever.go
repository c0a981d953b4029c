package demo

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/situations"
)

// priority is the CLWLPRTY with which the demo defines both instances.
const priority = 5

// lever is the queue attribute that the rules lower. The demo waits until QM1 sees it change.
type lever struct {
	attribute string
	normal    string // the value of an instance that is not lowered
	lowered   string
}

func putLever() lever { return lever{"PUT", "ENABLED", "DISABLED"} }

func priorityLever(lowered string) lever { return lever{"CLWLPRTY", strconv.Itoa(priority), lowered} }

// leverOf returns the first lever that one of the actions lowers, or PUT if none does.
func leverOf(actions []situations.Action) lever {
	for i := range actions {
		switch a := &actions[i]; {
		case a.Verb == situations.VerbPut && a.Value == "DISABLED":
			return putLever()
		case a.Verb == situations.VerbPriority && a.Value < strconv.Itoa(priority): // a single digit
			return priorityLever(a.Value)
		}
	}
	return putLever()
}

// format writes a value as MQSC does.
func (l lever) format(value string) string { return l.attribute + "(" + value + ")" }

// describe lists the values that a queue manager sees, by instance.
func (l lever) describe(values map[string]string) string {
	var words []string
	for _, qmgr := range slices.Sorted(maps.Keys(values)) {
		words = append(words, l.format(values[qmgr])+" on "+qmgr)
	}
	if len(words) == 0 {
		return "no instance"
	}
	return strings.Join(words, " and ")
}
