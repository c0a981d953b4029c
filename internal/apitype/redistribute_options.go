package apitype

import (
	"net/url"
	"strconv"
	"strings"
)

// moveOption is an option that lets a run move messages that would otherwise stay.
type moveOption struct {
	name  string // of the parameter; the flag has hyphens instead of underscores
	isSet *bool
}

func (r *RedistributeRequest) options() []moveOption {
	return []moveOption{{"even_if_bound", &r.EvenIfBound}, {"address", &r.Address}, {"backed_out", &r.BackedOut}}
}

// nonpersistentOption is the one option that is true by default.
const nonpersistentOption = "nonpersistent"

// KeepsNonpersistent reports whether the run must leave the messages that are not persistent.
func (r *RedistributeRequest) KeepsNonpersistent() bool {
	return r.Nonpersistent != nil && !*r.Nonpersistent
}

// MoveOfQuery reads the queue and the options of a run from a query or a form.
func MoveOfQuery(query url.Values) (RedistributeRequest, error) {
	r := RedistributeRequest{Queue: query.Get("queue")}
	for _, option := range r.options() {
		isSet, err := QueryFlag(query, option.name)
		if err != nil {
			return r, err
		}
		*option.isSet = isSet
	}
	moves, err := QueryFlag(query, nonpersistentOption)
	if query.Get(nonpersistentOption) != "" {
		r.Nonpersistent = &moves
	}
	return r, err
}

// Query is the inverse of MoveOfQuery.
func (r *RedistributeRequest) Query() url.Values {
	query := url.Values{"queue": {r.Queue}}
	for _, option := range r.options() {
		if *option.isSet {
			query.Set(option.name, "true")
		}
	}
	if r.Nonpersistent != nil {
		query.Set(nonpersistentOption, strconv.FormatBool(*r.Nonpersistent))
	}
	return query
}

// Flags returns the options that differ from their defaults, as flags of situationd redistribute.
func (r *RedistributeRequest) Flags() []string {
	var flags []string
	for _, option := range r.options() {
		if *option.isSet {
			flags = append(flags, "--"+strings.ReplaceAll(option.name, "_", "-"))
		}
	}
	if r.KeepsNonpersistent() {
		flags = append(flags, "--"+nonpersistentOption+"=false")
	}
	return flags
}

// Command returns the arguments of situationd for a run with the queue and the options of r.
func (r *RedistributeRequest) Command() []string {
	return append([]string{"redistribute", r.Queue}, r.Flags()...)
}
