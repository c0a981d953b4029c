package demo

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations/rule"
)

// normalLevel is the CLWLPRTY or CLWLRANK with which the demo defines both instances.
const normalLevel = 5

// The attributes that rules lower.
const (
	putAttribute      = "PUT"
	rankAttribute     = "CLWLRANK"
	priorityAttribute = "CLWLPRTY"
)

// lever is the queue attribute that the rules lower. The demo waits until QM1 sees it change.
type lever struct {
	attribute string
	normal    string // the value of an instance that is not lowered
	lowered   string
}

func putLever() lever { return lever{putAttribute, "ENABLED", "DISABLED"} }

// leverOf returns the lever that an action lowers, if any.
func leverOf(a *rule.Action) (lever, bool) {
	normal := strconv.Itoa(normalLevel)
	switch attribute := attributeOf(a.String()); attribute {
	case putAttribute:
		return putLever(), a.Value == putLever().lowered
	case rankAttribute, priorityAttribute:
		return lever{attribute, normal, a.Value}, a.Value < normal // a single digit
	}
	return lever{}, false
}

// attributeOf returns the attribute that an action such as "rank 0" sets, or "".
func attributeOf(action string) string {
	verb, _, _ := strings.Cut(action, " ")
	return map[string]string{"put": putAttribute, "rank": rankAttribute, "priority": priorityAttribute}[verb]
}

func (l lever) isLowered(instance *apitype.Queue) bool {
	switch l.attribute {
	case rankAttribute:
		return instance.ClwlRank != nil && *instance.ClwlRank < normalLevel
	case priorityAttribute:
		return instance.ClwlPrty != nil && *instance.ClwlPrty < normalLevel
	}
	return instance.Put != nil && *instance.Put == l.lowered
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
