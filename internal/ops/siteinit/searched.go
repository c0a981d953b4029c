package siteinit

import (
	"fmt"
	"strings"
)

// Searched has the places where init has looked for queue managers. A blank field is a place that it did not try.
type Searched struct {
	Installation       string // a folder without IBM MQ
	Dspmq              string // IBM's program
	DataFolder         string
	ClusterFile        string
	MissingClusterFile string
}

// noQueueManager returns the error for a host on which none of these places has a queue manager.
func (s Searched) noQueueManager() error {
	var results []string
	add := func(place, format string) {
		if place != "" {
			results = append(results, fmt.Sprintf(format, place))
		}
	}
	add(s.Installation, "IBM MQ is not in %s")
	add(s.Dspmq, "%s lists none")
	add(s.DataFolder, "and %s has no embedded one")
	add(s.MissingClusterFile, "nor is there %s")
	add(s.ClusterFile, "nor does a member in %s listen on an address of this host")
	return fmt.Errorf("this host has no queue manager: %s; run init on the host of a queue manager, or set MQ_INSTALLATION_PATH; %s",
		strings.Join(results, ", "), ClientsHint)
}
