package sampler

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/mqengine/api"
)

// observedReading is the last answer about one queue.
type observedReading struct {
	queue     ibmmq.Queue
	instances []api.Instance
	known     bool // see ibmmq.Sample.Known
	at        time.Time
	round     int
	// outdated is set once a sample of the acting rules has the queue, because they may have changed it since.
	outdated bool
}

// readingsOf splits a sample by queue.
func readingsOf(sample *ibmmq.Sample, at time.Time) map[string]*observedReading {
	read := make(map[string]*observedReading, len(sample.Queues))
	for i := range sample.Queues {
		q := &sample.Queues[i]
		read[q.Name] = &observedReading{queue: *q, known: sample.Known[q.Name], at: at}
	}
	for i := range sample.Instances {
		if r := read[sample.Instances[i].Queue]; r != nil {
			r.instances = append(r.instances, sample.Instances[i])
		}
	}
	return read
}

func (r *observedReading) addInstancesTo(sample *ibmmq.Sample) {
	if q := &r.queue; isInCluster(*q) {
		sample.Known[q.Name] = r.known
		sample.Instances = append(sample.Instances, r.instances...)
	}
}

func sortQueues(queues []ibmmq.Queue) {
	slices.SortFunc(queues, func(a, b ibmmq.Queue) int { return strings.Compare(a.Name, b.Name) })
}

// hasQueue looks for a name in the sorted queues of a sample.
func hasQueue(queues []ibmmq.Queue, name string) bool {
	_, found := slices.BinarySearchFunc(queues, name, func(q ibmmq.Queue, name string) int { return strings.Compare(q.Name, name) })
	return found
}

func anyCovers(generics []string, name string) bool {
	return slices.ContainsFunc(generics, func(generic string) bool { return ibmmq.Covers(generic, name) })
}

func isInCluster(q ibmmq.Queue) bool { return q.Attributes != nil && len(q.Attributes.Clusters) > 0 } //nolint:gocritic // for slices.ContainsFunc
