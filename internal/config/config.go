package config

import (
	"net/netip"
	"net/url"
	"time"
)

// Connect is the kind of connection to the queue manager.
type Connect string

// The kinds of connection. The last three are for IBM MQ.
const (
	Hosted  Connect = "hosted"  // the embedded engine in the daemon's process
	Local   Connect = "local"   // the embedded engine in another process, through qm.sock
	MQI     Connect = "mqi"     // IBM MQ through its client library
	MQWeb   Connect = "mqweb"   // IBM MQ through its REST API
	RunMQSC Connect = "runmqsc" // IBM MQ through its command runmqsc
)

// Config is a validated configuration file, with all defaults filled in and all paths absolute.
type Config struct {
	Path          string
	QueueManager  QueueManager
	Observe       bool              // decide and journal everything, change nothing
	Automation    []string          // users whose changes come from scripts, not from a person
	RulePatterns  []string          // as written, but absolute
	Rules         []string          // the files that matched at load time, sorted within each pattern
	Data          string            // "" if the environment decides
	HTTP          *HTTP             // nil: no port is opened
	Alertmanagers []Endpoint        // each one receives every alert
	AlertLabels   map[string]string // added to every alert
	Peers         []Endpoint        // the other daemons of the cluster
	// Webhooks holds HTTP settings for webhook actions, matched by URL prefix. It is nil if the file
	// lacks the key. Webhooks then fall back to the environment's proxy, for compatibility with the first release.
	Webhooks  []Endpoint
	Journal   Journal
	Samples   Samples
	ExecAllow []string // absolute files or folders
	MQSCAllow []string // entries with verb and type in upper case
	// StopConnections allows rules to end the connections of hung readers.
	StopConnections bool
	// AllowProtect allows operators to prepare queues and store rules with situationd protect.
	AllowProtect bool
	Limits       Limits
	StartupGrace time.Duration
	GraceSet     bool // the file sets startup_grace; otherwise the grace follows from each rule's interval
	Log          Log
}

// QueueManager is the queue manager that the daemon acts on.
type QueueManager struct {
	Name    string
	Connect Connect
	Hosted  HostedOptions
	MQI     MQIOptions
	RunMQSC RunMQSCOptions
	MQWeb   MQWebOptions
	// Repository is the full repository to ask for remote instances. If it is "", the daemon uses the
	// queue manager's own data.
	Repository string
	// TimeZone names the zone of the times that IBM MQ displays. If it is "", the daemon detects the zone.
	TimeZone string
}

// HostedOptions configure a queue manager in the daemon's own process.
type HostedOptions struct {
	Listen   string
	MQSC     []string // absolute paths; they run once, when the queue manager is created
	Workload string   // modern or v6
	// REST is the listen address of the queue manager's REST API, or "" for none. WebConfig is the
	// file with its users and certificates.
	REST, WebConfig string
	AMQP            AMQP
	TLSOff          bool // other hosts need no TLS on the three ports, and channels no certificate
}

// HTTP is the daemon's port.
type HTTP struct {
	Listen    string
	WebConfig string // absolute path of an exporter-toolkit web configuration, "" for none
	// Operators lists the users, and groups as group:NAME, that may make changes.
	Operators []string
	// TLSOff admits other hosts without TLS or a login, unless WebConfig asks for them.
	TLSOff bool
	// ExternalURL is the address that browsers use if the console is behind a proxy. It may be nil.
	ExternalURL *url.URL
	Proxy       *Proxy // nil for none
	// NoClientMetrics leaves the series of client connections out of the metrics.
	NoClientMetrics bool
}

// OmitsClientMetrics reports whether the metrics have no series of client connections.
func (c *Config) OmitsClientMetrics() bool { return c.HTTP != nil && c.HTTP.NoClientMetrics }

// Proxy is a reverse proxy that authenticates users and passes their names in headers.
type Proxy struct {
	From         []netip.Prefix
	UserHeader   string
	GroupsHeader string
}

// Journal configures the journal of actions.
type Journal struct {
	Path      string // relative to daemon/NAME
	OnFailure string // refuse or warn
	Log       bool   // repeat each line in the log
}

// Samples limits the recorded samples that replay reads.
type Samples struct {
	Keep time.Duration
	Size int64 // in bytes; 0 turns recording off
}

// Limits restricts the daemon's actions.
type Limits struct {
	Budget    int // lowerings per minute; 0 selects the default of each rule's version
	LedgerTTL time.Duration
	// Breaker is the percentage of a situation's items that may open within one interval. If more open, the
	// situation's actions are blocked. 0 turns the check off.
	Breaker int
}

// Log configures the daemon's log on stderr.
type Log struct {
	Level  string
	Format string // text or json
}

// Default returns the values for all optional keys.
func Default() Config {
	return Config{
		QueueManager: QueueManager{Connect: Local, Hosted: HostedOptions{Workload: "modern"}},
		Journal:      Journal{Path: "actions.jsonl", OnFailure: "refuse"},
		Samples:      Samples{Keep: 7 * 24 * time.Hour, Size: 1e9},
		MQSCAllow:    []string{},
		Limits:       Limits{LedgerTTL: 10 * time.Minute},
		Log:          Log{Level: "info", Format: "text"},
	}
}
