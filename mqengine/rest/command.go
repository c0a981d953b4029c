package rest

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// commandRequest is the body of a POST to the mqsc resource.
type commandRequest struct {
	Type       string         `json:"type"`
	Command    string         `json:"command"`
	Qualifier  string         `json:"qualifier"`
	Name       string         `json:"name"`
	Parameters map[string]any `json:"parameters"`
	Show       []string       `json:"responseParameters"`
}

// bareWords are the MQSC keywords that take no value and are not attributes. JSON sets them to "yes".
var bareWords = []string{"REPLACE", "NOREPLACE", "PURGE", "NOPURGE", "FORCE", "NOFORCE", "ALL", "CLUSINFO", "CURRENT", "SAVED", "SHORT", "MONITOR"}

// text converts a runCommandJSON request to MQSC. Names and values are quoted, so they keep their case.
func (r *commandRequest) text() (string, *fault) {
	if r.Command == "" || r.Qualifier == "" {
		return "", badRequest("MQWB0119E", "A runCommandJSON request needs command and qualifier.", `Example: {"type":"runCommandJSON","command":"display","qualifier":"qlocal","name":"APP.*"}.`)
	}
	var b strings.Builder
	b.WriteString(strings.ToUpper(r.Command) + " " + strings.ToUpper(r.Qualifier))
	if r.Name != "" {
		b.WriteString("(" + mqsc.Quote(r.Name) + ")")
	}
	for _, key := range slices.Sorted(maps.Keys(r.Parameters)) {
		word, err := parameter(strings.ToUpper(key), r.Parameters[key])
		if err != nil {
			return "", badRequest("MQWB0120E", fmt.Sprintf("Parameter %s: %v.", key, err), "Give a string, a number or a list of strings.")
		}
		b.WriteString(word)
	}
	for _, s := range r.Show {
		b.WriteString(" " + strings.ToUpper(s))
	}
	return b.String(), nil
}

// parameter formats one keyword and its value as MQSC, with a leading space.
func parameter(keyword string, value any) (string, error) {
	if keyword == "WHERE" {
		words := strings.Fields(fmt.Sprint(value))
		if len(words) < 3 {
			return "", fmt.Errorf("%q is no condition such as \"curdepth gt 0\"", value)
		}
		operand := strings.Join(words[2:], " ")
		if operand != mqsc.Quote("") { // a blank value arrives already quoted
			operand = mqsc.Quote(operand)
		}
		return fmt.Sprintf(" WHERE(%s %s %s)", strings.ToUpper(words[0]), strings.ToUpper(words[1]), operand), nil
	}
	if slices.Contains(bareWords, keyword) || isFlag(keyword) {
		switch strings.ToUpper(fmt.Sprint(value)) {
		case "YES", "TRUE", keyword:
			return " " + keyword, nil
		case "NO", "FALSE", "NO" + keyword:
			if isFlag(keyword) {
				return " " + noForm(keyword), nil
			}
			return "", nil
		}
		return "", fmt.Errorf("%v is neither yes nor no", value)
	}
	values, err := texts(value)
	if err != nil {
		return "", err
	}
	for i, v := range values {
		values[i] = mqsc.Quote(v)
	}
	return " " + keyword + "(" + strings.Join(values, ",") + ")", nil
}

func isFlag(keyword string) bool {
	a := object.Lookup(keyword)
	return a != nil && a.Type == object.Flag
}

// noForm returns the opposite of a flag keyword, such as NOTRIGGER for TRIGGER and the reverse.
func noForm(keyword string) string {
	if a := object.Lookup(keyword); keyword != a.Keyword {
		return a.Keyword
	}
	return "NO" + keyword
}

func texts(value any) ([]string, error) {
	switch v := value.(type) {
	case string:
		return []string{v}, nil
	case json.Number:
		return []string{v.String()}, nil
	case bool:
		return []string{map[bool]string{true: "YES", false: "NO"}[v]}, nil
	case []any:
		var out []string
		for _, item := range v {
			one, err := texts(item)
			if err != nil || len(one) != 1 {
				return nil, fmt.Errorf("%v is no list of strings", value)
			}
			out = append(out, one[0])
		}
		return out, nil
	}
	return nil, fmt.Errorf("%v is no value of an attribute", value)
}
