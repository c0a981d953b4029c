package demo

import (
	"io"
	"time"

	"github.com/situationd/situationd/internal/daemon"
)

// Options of a demo. Out is required.
type Options struct {
	// Rules is a rule file, "" for examples/rules.yaml.
	Rules string
	// Speed divides every duration; 0 is 1.
	Speed float64
	// Hurry allows the demo to speed up rules with a long sample interval.
	Hurry bool
	// Keep runs the playground after the outages, until ctx ends.
	Keep bool
	// Data is the folder for the cluster, which must not exist; "" for a temporary
	// one. It is removed at the end.
	Data string
	// Audience makes the demo wait for someone to open the console, and pause so that they can read it.
	Audience bool
	// JSONL prints the timeline as JSON lines.
	JSONL   bool
	Out     io.Writer
	Version daemon.Version

	alertURL  string        // receives the daemons' alerts
	readLimit time.Duration // tests shorten the wait for a missing request; 0 for the default
}

// The queue managers and the queues of the demo.
const (
	mainQueue     = "DCQ1"
	putQueue      = "EXAMPLE.PUT"
	rankQueue     = "EXAMPLE.RANK"
	transmitQueue = "SYSTEM.CLUSTER.TRANSMIT.QUEUE"
	clusterName   = "C1"
	putterQM      = "QM1"
	deadQM        = "QM2" // whose reader stops
	servedQM      = "QM3"
)

// MaxSpeed is the highest Speed.
const MaxSpeed = 1000

// longWait is the longest sample interval that the demo runs without speeding up.
const longWait = 5 * time.Second

// patience is the timeout of a stage. It catches hangs and is not a performance requirement.
const patience = time.Minute

// idleSamples is how many samples the rules get to decide something: two of grace, two of
// dwell, one that sees the change, and one to spare.
const idleSamples = 6
