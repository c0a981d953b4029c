package incident

import (
	"cmp"
	"slices"
	"time"
)

// symptoms is a list of cleaned symptoms.
type symptoms []*Symptom

// prepare cleans symptoms, and sorts them by their objects.
func prepare(all []Symptom) symptoms {
	out := make(symptoms, len(all))
	for i := range all {
		out[i] = cleaned(all[i])
	}
	slices.SortStableFunc(out, func(x, y *Symptom) int {
		return cmp.Or(cmp.Compare(x.QMgr, y.QMgr), cmp.Compare(x.Item, y.Item), cmp.Compare(x.SeenFrom, y.SeenFrom))
	})
	return out
}

func (list symptoms) where(match func(*Symptom) bool) (out symptoms) {
	for _, s := range list {
		if match(s) {
			out = append(out, s)
		}
	}
	return out
}

func (list symptoms) has(match func(*Symptom) bool) bool { return slices.ContainsFunc(list, match) }

func (list symptoms) sum(of func(*Symptom) int) (n int) {
	for _, s := range list {
		n += of(s)
	}
	return n
}

// groupBy keeps the order in which the keys first appear. It leaves out the symptoms whose key is empty.
func (list symptoms) groupBy(keyOf func(*Symptom) string) (out []symptoms) {
	index := map[string]int{}
	for _, s := range list {
		key := keyOf(s)
		if key == "" {
			continue
		}
		if _, ok := index[key]; !ok {
			index[key] = len(out)
			out = append(out, nil)
		}
		out[index[key]] = append(out[index[key]], s)
	}
	return out
}

func (list symptoms) distinct(of func(*Symptom) string) []string {
	out, seen := []string{}, map[string]bool{"": true}
	for _, s := range list {
		if name := of(s); !seen[name] {
			seen[name] = true
			out = append(out, name)
		}
	}
	return out
}

func (list symptoms) items() []string {
	return list.distinct(func(s *Symptom) string { return s.Item })
}

func (list symptoms) qmgrs() []string {
	return list.distinct(func(s *Symptom) string { return s.QMgr })
}

// reporters lists the queue managers whose daemons have seen the symptoms.
func (list symptoms) reporters() []string {
	return list.distinct(func(s *Symptom) string { return cmp.Or(s.SeenFrom, s.QMgr) })
}

func (list symptoms) level() Level {
	return slices.MinFunc(list, func(x, y *Symptom) int { return cmp.Compare(x.Level.rank(), y.Level.rank()) }).Level
}

// since returns the earliest known onset, or zero.
func (list symptoms) since() (first time.Time) {
	for _, s := range list {
		if isEarlier := first.IsZero() || s.Since.Before(first); isEarlier && !s.Since.IsZero() {
			first = s.Since
		}
	}
	return first
}

// longestWait returns the longest known wait.
func (list symptoms) longestWait() (longest time.Duration) {
	for _, s := range list {
		if s.WaitS != nil {
			longest = max(longest, time.Duration(*s.WaitS*float64(time.Second)))
		}
	}
	return longest
}

func isLate(s *Symptom) bool         { return s.Late }
func hasUnknownWait(s *Symptom) bool { return s.WaitS == nil }
func isStanding(s *Symptom) bool     { return s.Level == Standing }
func isAcute(s *Symptom) bool        { return s.Level != Standing }
