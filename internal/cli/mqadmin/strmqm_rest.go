package mqadmin

import (
	"context"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/pflag"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/mqengine"
	mqrest "github.com/situationd/situationd/mqengine/rest"
)

// restPrefix starts the output line with the address of the REST API.
const restPrefix = "rest "

// restAPI is the optional REST API of a queue manager that strmqm hosts. It is off without an address.
type restAPI struct {
	config.REST
	endpoint *mqrest.Endpoint
}

func (a *restAPI) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&a.Address, "rest", "", "host:port of a REST API like that of IBM MQ; port 0 selects a free one")
	flags.StringVar(&a.UsersFile, "web-config", "", "with --rest: file with its users and certificates, in the format of Prometheus' web configuration")
}

func (a *restAPI) check() error {
	if a.Address == "" {
		if a.UsersFile != "" {
			return cmdutil.Usagef("strmqm: --web-config is for the REST API; add --rest HOST:PORT")
		}
		return nil
	}
	if err := mqrest.CheckAddress(a.Address, a.UsersFile); err != nil {
		return cmdutil.Usagef("strmqm: --rest %w", err)
	}
	return nil
}

// listen binds the address before the queue manager starts, so that a port in use fails early.
func (a *restAPI) listen(ctx context.Context) (err error) {
	if a.Address == "" {
		return nil
	}
	if a.endpoint, err = mqrest.Listen(ctx, a.Address, a.UsersFile); err != nil {
		return cmdutil.Failedf("strmqm: --rest: %w", err)
	}
	return nil
}

func (a *restAPI) close() error {
	if a.endpoint == nil {
		return nil
	}
	return a.endpoint.Close()
}

// line returns the output line with the API's address, or "".
func (a *restAPI) line() string {
	if a.endpoint == nil {
		return ""
	}
	return restPrefix + a.endpoint.URL() + "\n"
}

// serve starts the API, and returns the function that stops it.
func (a *restAPI) serve(ctx context.Context, qm *mqengine.QueueManager, principal string, logger hclog.Logger) (end func()) {
	if a.endpoint == nil {
		return func() {}
	}
	o := mqrest.Options{QueueManager: qm, Socket: qm.Socket(), TLSOff: a.TLSOff, Refusal: a.Refusal(nil), Principal: principal, Logger: logger}
	if o.Refusal != "" {
		logger.Warn(o.Refusal)
	} else if a.UsersFile != "" {
		users, _ := webconfig.Open(a.Users("")) // listen has reported an error
		if s := users.Shortfall(); s != nil {
			logger.Warn(s.String())
		}
	}
	return a.endpoint.Start(ctx, o)
}

// arguments returns the flags for the background process.
func (a *restAPI) arguments() []string {
	if a.Address == "" {
		return nil
	}
	return []string{"--rest", a.Address, "--web-config", a.UsersFile}
}
