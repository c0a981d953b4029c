package connect

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/ibmmq/mqi"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
)

// Tag is the application name (APPLTAG) of the daemon's connections to the embedded engine.
const Tag = "situationd"

// OwnerVariable is the environment variable, with its "=", that holds the owner token in
// every process that the daemon starts.
const OwnerVariable = "SITUATIOND_OWNER="

// OwnTag returns the application name of the daemon's connections and programs on IBM MQ. There,
// only this name distinguishes their handles from those of applications. It uses 19 of the
// 28 characters that IBM MQ allows.
func OwnTag(owner string) string { return Tag + "-" + owner[:min(8, len(owner))] }

// Options configure a Dialer.
type Options struct {
	// Data is the data folder. The embedded engine has its socket below it.
	Data string
	// Owner is the daemon's token, or "" for a tool that runs beside the daemon.
	Owner string
	// Tag replaces the default application name.
	Tag string
	// OwnsProcess reports whether the daemon started a process. It may be nil.
	OwnsProcess func(pid int) bool
	// ActiveAt returns the address of another daemon that reaches the same queue manager, or "". It may be nil.
	ActiveAt func(context.Context) string
	// OpenEngine connects to an embedded queue manager in this process. If it is nil, the
	// Dialer uses the queue manager's socket.
	OpenEngine func(context.Context, api.Appl) (local.Conn, error)
	// ConnectLibrary replaces the helper process, and OpenLibrary mqi.Open. Only tests set them.
	ConnectLibrary func(context.Context, api.Appl) (local.Port, error)
	OpenLibrary    func(context.Context, mqi.Options) (ibmmq.Runner, error)
}

// Dialer opens connections to the queue manager of one configuration file.
type Dialer struct {
	qmgr  *config.QueueManager
	opt   Options
	login ibmmq.Login
}

// NewDialer returns a Dialer. It opens nothing.
func NewDialer(qmgr *config.QueueManager, o Options) *Dialer {
	command := qmgr.RunMQSC.Command
	return &Dialer{qmgr: qmgr, opt: o, login: ibmmq.Login{
		PasswordFile: cmp.Or(qmgr.MQI.PasswordFile, qmgr.MQWeb.PasswordFile),
		Indirect:     len(command) > 0 && (command[0] != "runmqsc" || slices.Contains(command, "-u")), // a script may add a password
	}}
}

// Dial opens a connection for samples and commands.
func (d *Dialer) Dial(ctx context.Context) (backend.Conn, error) {
	if !d.qmgr.Connect.IBM() {
		return d.dialEngine(ctx)
	}
	var conn backend.Conn
	err := d.login.Try(func() (err error) {
		conn, err = d.dialIBM(ctx)
		return err
	})
	return conn, d.detectStandby(ctx, err)
}

// ErrNoMessages is returned by DialApplication for connect: runmqsc and connect: mqweb.
var ErrNoMessages = errors.New("this kind of connection cannot put or get messages")

// DialApplication opens a connection that puts and gets messages, as an application does.
func (d *Dialer) DialApplication(ctx context.Context) (local.Conn, error) {
	switch d.qmgr.Connect {
	case config.Hosted, config.Local:
		return d.dialEngine(ctx)
	case config.MQI:
		return d.DialHelper(ctx)
	case config.RunMQSC, config.MQWeb:
	}
	return nil, ErrNoMessages
}

// DialHelper is DialApplication for connect: mqi.
func (d *Dialer) DialHelper(ctx context.Context) (ibmmq.HelperConn, error) {
	conn, err := mqi.Dial(ctx, d.libraryOptions())
	if err != nil {
		return nil, err // a nil *mqi.Conn would make a non-nil HelperConn
	}
	return conn, nil
}

// KillHelper kills the process behind a connection from DialHelper.
func KillHelper(conn local.Conn) error { return conn.(*mqi.Conn).Kill() }

// Timeout returns the time limit for one attempt to connect.
func (d *Dialer) Timeout() time.Duration {
	const defaultTimeout = 5 * time.Second
	switch d.qmgr.Connect {
	case config.RunMQSC:
		return cmp.Or(d.qmgr.RunMQSC.Timeout, defaultTimeout) // the command may log in to another host
	case config.MQI, config.MQWeb:
		return 30 * time.Second // enough for a TLS handshake over a slow network
	case config.Hosted, config.Local:
	}
	return defaultTimeout
}

// EndedInOrder reports whether an embedded queue manager is quiescing or has ended normally.
func (d *Dialer) EndedInOrder() bool {
	if d.qmgr.Connect.IBM() {
		return false
	}
	info, err := mqengine.Look(d.opt.Data, d.qmgr.Name)
	return err == nil && (info.Status == mqengine.StatusQuiescing || info.Status == mqengine.StatusEnded)
}

func (d *Dialer) dialEngine(ctx context.Context) (local.Conn, error) {
	appl := d.appl()
	if d.opt.OpenEngine != nil {
		return d.opt.OpenEngine(ctx, appl)
	}
	return Embedded(ctx, d.opt.Data, d.qmgr.Name, appl)
}

func (d *Dialer) appl() api.Appl {
	appl := Appl()
	appl.Tag, appl.Owner = cmp.Or(d.opt.Tag, Tag), d.opt.Owner
	return appl
}

// Appl identifies this process to an embedded queue manager, without an owner token.
func Appl() api.Appl { return api.Appl{Tag: Tag, PID: os.Getpid()} }

// Embedded connects to the socket of an embedded queue manager under the data folder.
func Embedded(ctx context.Context, data, qmgr string, appl api.Appl) (local.Conn, error) {
	folder, err := mqengine.Folder(data, qmgr)
	if err != nil {
		return nil, err
	}
	return mqengine.Dial(ctx, folder, qmgr, appl)
}
