package situations

import "slices"

// OtherName is another name of the local queue behind a row: an alias, or the base queue of an alias.
type OtherName struct {
	Name     string
	Clusters []string `json:",omitempty"`
}

// Equal reports whether both have the same name and clusters.
func (o OtherName) Equal(p OtherName) bool {
	return o.Name == p.Name && slices.Equal(o.Clusters, p.Clusters)
}

// AnyName reports whether match is true for one of the names that lead to the row's messages: the row's own name,
// its base queue, or an alias of that queue.
func (r *Row) AnyName(match func(name string) bool) bool {
	return match(r.Queue) || r.Base != "" && r.Base != r.Queue && match(r.Base) ||
		slices.ContainsFunc(r.OtherNames, func(o OtherName) bool { return match(o.Name) })
}

// matchesAnyName is like Match, for all names of the row's local queue. A list that excludes the row's own name does
// not match, or `['*', '!PAY']` would cover PAY through its base queue.
func (w *Watch) matchesAnyName(row *Row) bool {
	if w.Match(row) {
		return true
	}
	if w.Queue.excludes(row.Queue) {
		return false
	}
	matches := func(o OtherName) bool { return w.Match(&Row{Queue: o.Name, Clusters: o.Clusters}) }
	return slices.ContainsFunc(row.OtherNames, matches) || row.Base != "" && row.Base != row.Queue && matches(OtherName{Name: row.Base})
}
