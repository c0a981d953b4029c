package wording

import (
	"slices"
	"strings"
)

// AnyQueue stands for the queue's name in a text that holds for several queues. No name contains its brackets.
const AnyQueue = "<queue>"

// Alike groups the queues whose texts differ only in the queue's name. The zero value is empty.
type Alike struct {
	// Groups are in the order of their first texts.
	Groups []Group
	index  map[string]int
}

// Group is one text with the queues for which it holds.
type Group struct {
	Template string // the text, with AnyQueue for the name
	Queues   []string
}

// Add records a text about a queue, and returns the index of its group.
func (a *Alike) Add(queue, text string) int {
	template := Template(text, queue)
	i, isKnown := a.index[template]
	if !isKnown {
		if a.index == nil {
			a.index = map[string]int{}
		}
		i = len(a.Groups)
		a.index[template] = i
		a.Groups = append(a.Groups, Group{Template: template})
	}
	a.Groups[i].Queues = append(a.Groups[i].Queues, queue)
	return i
}

// Text returns the original text of a single queue, and the template of several.
func (g Group) Text() string {
	if len(g.Queues) == 1 {
		return strings.ReplaceAll(g.Template, AnyQueue, g.Queues[0])
	}
	return g.Template
}

// Template replaces a queue's name with AnyQueue, except inside a longer word.
func Template(text, queue string) string {
	if queue == "" {
		return text
	}
	var b strings.Builder
	for i := 0; i < len(text); {
		if strings.HasPrefix(text[i:], queue) && !isWordAt(text, i-1) && !isWordAt(text, i+len(queue)) {
			b.WriteString(AnyQueue)
			i += len(queue)
		} else {
			b.WriteByte(text[i])
			i++
		}
	}
	return b.String()
}

func isWordAt(text string, i int) bool {
	const wordCharacters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"
	return i >= 0 && i < len(text) && strings.IndexByte(wordCharacters, text[i]) >= 0
}

// MaxExceptions is the number of queues that SomeQueues names after "except".
const MaxExceptions = 3

// SomeQueues describes a part of all queues: "all 30 queues", "29 queues (all except A)", "A, B", or with more than
// most names "12 queues (A, B and 10 more)".
func SomeQueues(some, all []string, most int) string {
	count := NumberOf(len(some), "queue")
	switch others := len(all) - len(some); {
	case len(some) <= MaxExceptions:
		return strings.Join(some, ", ")
	case others == 0:
		return "all " + count
	case others <= MaxExceptions:
		isAmong := map[string]bool{}
		for _, queue := range some {
			isAmong[queue] = true
		}
		exceptions := slices.DeleteFunc(slices.Clone(all), func(queue string) bool { return isAmong[queue] })
		return count + " (all except " + strings.Join(exceptions, ", ") + ")"
	}
	return count + " (" + List(some, most) + ")"
}
