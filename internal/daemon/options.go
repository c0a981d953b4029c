package daemon

import (
	"context"
	"net/http"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/ibmmq/mqi"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations"
)

// Version identifies the build of the program.
type Version struct{ Version, Commit, Go string }

// Options configure a Daemon. Config and Data are required.
type Options struct {
	Config *config.Config
	Data   string // the data folder
	// Folder is the daemon's own folder. If it is "", the folder is below Data.
	Folder string
	// Trial allows actions on platforms where situationd accept has not passed yet. Only accept sets it.
	Trial bool
	// Observe makes the daemon decide and write the journal as usual, but change nothing.
	Observe bool
	Logger  hclog.Logger // nil: no log
	Version Version
	// Speed divides every duration of the rules and the daemon, for the demo. 0 means 1.
	Speed float64
	// Systemd receives the daemon's status. It is nil unless systemd started the daemon.
	Systemd *Systemd
	// Outside replaces the daemon's environment in tests. It is nil in production.
	Outside *Outside
}

// Outside replaces the network, the programs and the disk of a daemon. Tests use it to run whole
// clusters with their daemons in one process, on virtual time. Virtual time cannot wait for sockets,
// so such a daemon opens none, and the test calls its methods directly.
type Outside struct {
	// Dial connects to an embedded queue manager.
	Dial func(context.Context, api.Appl) (local.Conn, error)
	// ConnectLibrary replaces the helper program of connect: mqi. OpenLibrary replaces mqi.Open, and may be nil.
	ConnectLibrary func(context.Context, api.Appl) (local.Port, error)
	OpenLibrary    func(context.Context, mqi.Options) (ibmmq.Runner, error)
	// HTTP carries the requests to peers and Alertmanagers.
	HTTP http.RoundTripper
	// Programs runs the programs of rules.
	Programs actions.Programs
	// Disk wraps the state and the journal, for example to inject faults. It may be nil.
	Disk func(State, actions.Recorder) (State, actions.Recorder)
	// Samples is the folder of the sample log. If it is "", no samples are recorded.
	Samples string
}

// State is the data that a daemon keeps across restarts.
type State interface {
	actions.Store
	notify.Store
	situations.StateStore
	redistribute.LedgerStore
	// Check returns the reason why the state cannot be written, or nil. It waits for a running write.
	Check() error
}

func (o *Options) setDefaults() {
	if o.Logger == nil {
		o.Logger = hclog.NewNullLogger()
	}
	if o.Speed <= 0 {
		o.Speed = 1
	}
}

// NewLogger returns a logger with the settings of the configuration file.
func NewLogger(c config.Log, options hclog.LoggerOptions) hclog.Logger {
	options.Level = hclog.LevelFromString(c.Level)
	options.JSONFormat = c.Format == "json"
	options.IndependentLevels = true // see logJournal
	return hclog.New(&options)
}
