package apitype

import (
	"net/url"
	"strings"
)

// moveOption is an option that lets a run move messages that would otherwise stay.
type moveOption struct {
	name  string // of the parameter; the flag has hyphens instead of underscores
	isSet *bool
}

func (r *RedistributeRequest) options() []moveOption {
	return []moveOption{{"even_if_bound", &r.EvenIfBound}, {"nonpersistent", &r.Nonpersistent}, {"address", &r.Address}, {"backed_out", &r.BackedOut}}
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
	return r, nil
}

// Query is the inverse of MoveOfQuery.
func (r *RedistributeRequest) Query() url.Values {
	query := url.Values{"queue": {r.Queue}}
	for _, option := range r.options() {
		if *option.isSet {
			query.Set(option.name, "true")
		}
	}
	return query
}

// Flags returns the options that are set, as flags of situationd redistribute.
func (r *RedistributeRequest) Flags() []string {
	var flags []string
	for _, option := range r.options() {
		if *option.isSet {
			flags = append(flags, "--"+strings.ReplaceAll(option.name, "_", "-"))
		}
	}
	return flags
}

// Command returns the arguments of situationd for a run with the queue and the options of r.
func (r *RedistributeRequest) Command() []string {
	return append([]string{"redistribute", r.Queue}, r.Flags()...)
}
