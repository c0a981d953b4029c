package peers

import (
	"maps"
	"slices"
	"sync"

	"github.com/situationd/situationd/situations/sample"
)

// Neighbours finds the queue managers that have an instance of a local queue. It takes only their names from the
// samples. Trusting an address from the cluster could send the daemon's credentials to any host.
type Neighbours struct {
	// Rows returns the sorted rows of the latest sample.
	Rows func() []sample.Row

	mu        sync.Mutex
	instances map[string][]sample.Instance // by queue, as last known
}

// Of returns the sorted names of the other queue managers with an instance of a queue, or of any queue if
// queue is "". While the repository does not answer, the last known instances count.
func (n *Neighbours) Of(queue string) []string {
	rows, names := n.Rows(), map[string]bool{}
	n.mu.Lock()
	defer n.mu.Unlock()
	add := func(row *sample.Row) []sample.Instance {
		instances := row.WithNamesakes().Instances
		if !row.InstancesKnown {
			instances = n.instances[row.Queue]
		}
		for i := range instances {
			if !instances[i].Local {
				names[instances[i].QMgr] = true
			}
		}
		return instances
	}
	if queue == "" {
		known := make(map[string][]sample.Instance, len(n.instances))
		for i := range rows {
			if instances := add(&rows[i]); len(instances) > 0 {
				known[rows[i].Queue] = instances
			}
		}
		n.instances = known
	} else if row := RowNamed(rows, queue); row != nil {
		add(row)
	}
	return slices.Sorted(maps.Keys(names))
}
