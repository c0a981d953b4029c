package connect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	promconfig "github.com/prometheus/common/config"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/ibmmq/mqi"
	"github.com/situationd/situationd/ibmmq/mqweb"
	"github.com/situationd/situationd/ibmmq/runmqsc"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/util/account"
	"github.com/situationd/situationd/mqengine/api"
	mq "github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// dialIBM connects to IBM MQ, and to the full repository if the configuration file names one.
func (d *Dialer) dialIBM(ctx context.Context) (backend.Conn, error) {
	// IBM's client needs this folder for its error logs, and a new volume of a container lacks it.
	if dir := os.Getenv("MQ_OVERRIDE_DATA_PATH"); dir != "" {
		_ = os.MkdirAll(dir, 0o770) // the client reports a folder that it cannot use
	}
	var zone *time.Location
	if name := d.qmgr.TimeZone; name != "" {
		var err error
		if zone, err = time.LoadLocation(name); err != nil {
			return nil, fmt.Errorf("time_zone: %w", err)
		}
	}
	runner, err := d.newRunner(ctx, d.qmgr.Name)
	if err != nil {
		return nil, err
	}
	o := ibmmq.Options{
		QMgr: d.qmgr.Name, RepositoryName: d.qmgr.Repository, User: cmp.Or(d.qmgr.MQI.GrantTo, User(d.qmgr)),
		Owner: d.opt.Owner, Tag: d.ibmTag(), Here: OnThisHost(d.qmgr), Zone: zone, Ours: d.opt.OwnsProcess,
	}
	if d.qmgr.Repository != "" {
		repository, err := d.newRunner(ctx, d.qmgr.Repository)
		if err != nil {
			return nil, errors.Join(err, runner.Close(ctx))
		}
		o.Repository = repository
	}
	return openOrClose(ctx, runner, o)
}

// DialRepository connects to the full repository that the configuration file names.
func (d *Dialer) DialRepository(ctx context.Context) (backend.Conn, error) {
	runner, err := d.newRunner(ctx, d.qmgr.Repository)
	if err != nil {
		return nil, err
	}
	return openOrClose(ctx, runner, ibmmq.Options{QMgr: d.qmgr.Repository, Tag: d.ibmTag()})
}

// openOrClose calls ibmmq.Open and closes the runners if that fails.
func openOrClose(ctx context.Context, runner ibmmq.Runner, o ibmmq.Options) (backend.Conn, error) {
	conn, err := ibmmq.Open(ctx, runner, o)
	if err == nil {
		return conn, nil
	}
	err = errors.Join(err, runner.Close(ctx))
	if o.Repository != nil {
		err = errors.Join(err, o.Repository.Close(ctx))
	}
	return nil, err
}

// ErrNoRemoteCommands explains why connect: mqi cannot reach other members of the cluster.
var ErrNoRemoteCommands = errors.New("with connect: mqi, commands reach only the daemon's own queue manager; give the other queue manager's configuration file as well")

// newRunner returns a Runner for the named queue manager. Commands for another member of the cluster
// travel through the queue manager of the configuration file, or through its mqweb gateway.
func (d *Dialer) newRunner(ctx context.Context, name string) (ibmmq.Runner, error) {
	q, via := d.qmgr, ""
	if name != q.Name {
		via = q.Name
	}
	switch {
	case q.Connect == config.RunMQSC:
		return runmqsc.New(runmqsc.Options{Command: q.RunMQSC.Command, QMgr: name, Via: via, Timeout: q.RunMQSC.Timeout}), nil
	case q.Connect == config.MQWeb:
		return mqweb.New(webOptions(&q.MQWeb, name, via))
	case via != "":
		return nil, mq.Errorf("MQCONN", name, mq.MQRC_Q_MGR_NOT_AVAILABLE, "%v", ErrNoRemoteCommands)
	case d.opt.OpenLibrary != nil:
		return d.opt.OpenLibrary(ctx, d.libraryOptions())
	}
	return mqi.Open(ctx, d.libraryOptions())
}

// PingHangs reports whether a channel's ping gets no answer until ctx ends. A local runmqsc pings in its own process,
// so the command server stays free for the samples. Any answer counts as false, because runmqsc may lack the
// queue manager's TLS keys. So does a connection for which no runmqsc runs as the same user.
func (d *Dialer) PingHangs(ctx context.Context, channel string) bool {
	folder := CommandFolder(d.qmgr)
	isSameUser := OnThisHost(d.qmgr) && d.qmgr.MQI.User == ""
	if folder == "" || !isSameUser {
		return false
	}
	cmd := &mqsc.Command{Verb: "PING", Noun: "CHANNEL", Name: channel}
	cmd.Text = cmd.String()
	runner := runmqsc.New(runmqsc.Options{Command: []string{filepath.Join(folder, "runmqsc"), "-e"}, QMgr: d.qmgr.Name})
	_, err := runner.Run(ctx, []*mqsc.Command{cmd})
	return err != nil && ctx.Err() != nil
}

func (d *Dialer) ibmTag() string { return cmp.Or(d.opt.Tag, OwnTag(d.opt.Owner)) }

func webOptions(w *config.MQWebOptions, qmgr, via string) mqweb.Options {
	o := mqweb.Options{URL: w.URL, QMgr: qmgr, Gateway: cmp.Or(w.Gateway, via), HTTP: promconfig.DefaultHTTPClientConfig}
	o.HTTP.TLSConfig, o.HTTP.ProxyConfig = w.TLS, w.Proxy
	if w.User != "" {
		o.HTTP.BasicAuth = &promconfig.BasicAuth{Username: w.User, PasswordFile: w.PasswordFile}
	}
	return o
}

func (d *Dialer) libraryOptions() mqi.Options {
	o := &d.qmgr.MQI
	return mqi.Options{
		QMgr: d.qmgr.Name, Helper: o.Helper, Library: o.Library, Channel: o.Channel, Host: o.Host, CCDT: o.CCDT,
		User: o.User, PasswordFile: o.PasswordFile, KeyRepository: o.KeyRepository, CertificateLabel: o.CertificateLabel,
		KeyRepositoryPasswordFile: o.KeyPasswordFile,
		ModelQueue:                o.ModelQueue, Appl: api.Appl{Tag: d.ibmTag(), Owner: d.opt.Owner}, Environ: append(os.Environ(), OwnerVariable+d.opt.Owner),
		Connect: d.opt.ConnectLibrary,
	}
}

// OnThisHost reports whether an IBM MQ queue manager certainly runs on this host, and so in this
// time zone. A command that starts with a program other than runmqsc, such as ssh, may run anywhere.
func OnThisHost(q *config.QueueManager) bool {
	runsLocalProgram := q.Connect == config.RunMQSC && filepath.Base(q.RunMQSC.Command[0]) == "runmqsc"
	bindsLocally := q.Connect == config.MQI && q.MQI.Binding == "local"
	return runsLocalProgram || bindsLocally
}

// User returns the user whose authorities apply at an IBM MQ queue manager. It returns "" if that
// is unknown, because a wrapper command or a channel may switch users.
func User(q *config.QueueManager) string {
	switch {
	case q.Connect == config.MQWeb:
		return q.MQWeb.User
	case q.Connect == config.MQI && q.MQI.User != "":
		return q.MQI.User
	case OnThisHost(q):
		return account.OwnName()
	}
	return ""
}

// Grantee returns the entity that an advised SET AUTHREC names. connectedUser is "" if it is unknown.
func Grantee(q *config.QueueManager, connectedUser string) string {
	return ibmmq.GroupOf(cmp.Or(q.MQI.GrantTo, connectedUser, User(q)))
}

// CommandFolder returns the folder with the commands of the IBM MQ installation that the configuration
// file uses, or "" if this host has no such folder.
func CommandFolder(q *config.QueueManager) string {
	if q.Connect == config.RunMQSC && filepath.IsAbs(q.RunMQSC.Command[0]) && OnThisHost(q) {
		return filepath.Dir(q.RunMQSC.Command[0])
	}
	library := mqi.DefaultLibrary
	if q.Connect == config.MQI && q.MQI.Library != "" {
		library = q.MQI.Library
	}
	commands := filepath.Join(filepath.Dir(filepath.Dir(library)), "bin")
	if _, err := os.Stat(commands); err != nil {
		return ""
	}
	return commands
}
