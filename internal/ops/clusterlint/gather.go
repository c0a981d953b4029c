package clusterlint

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/ops/rulecheck"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// Gather asks the queue manager of a configuration file, and the full repository that the
// file names, for the objects that Judge needs. Nothing is changed.
func Gather(ctx context.Context, cfg *config.Config, data string) ([]*View, error) {
	q := &cfg.QueueManager
	files, err := rulecheck.FilesUnder(cfg, data)
	if err != nil {
		return nil, err
	}
	rules, problems, err := rulecheck.Load(cfg, files)
	if err != nil {
		return nil, err
	}
	if rules == nil {
		return nil, fmt.Errorf("the rules of %s have errors: %s", cfg.Path, rulecheck.FirstError(problems))
	}
	dialer := connect.NewDialer(q, connect.Options{Data: data})
	own, err := dialAndAsk(ctx, dialer.Dial, dialer.Timeout())
	if err != nil {
		return nil, err
	}
	own.Rules = rules
	if q.Repository == "" {
		return []*View{own}, nil
	}
	repository, err := dialAndAsk(ctx, dialer.DialRepository, dialer.Timeout())
	return []*View{own, repository}, err
}

// GatherEmbedded asks an embedded queue manager through its socket.
func GatherEmbedded(ctx context.Context, data, name string) (*View, error) {
	conn, err := connect.Embedded(ctx, data, name, connect.Appl())
	if err != nil {
		return nil, err
	}
	return askView(ctx, conn)
}

func dialAndAsk(ctx context.Context, dial func(context.Context) (backend.Conn, error), timeout time.Duration) (*View, error) {
	dialing, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := dial(dialing)
	if err != nil {
		return nil, err
	}
	return askView(ctx, conn)
}

// askView queries the attributes that the checks need, and disconnects.
func askView(ctx context.Context, conn backend.Conn) (view *View, err error) {
	defer func() { err = errors.Join(err, conn.Disconnect(context.WithoutCancel(ctx))) }()
	view = &View{}
	view.QMgr, _ = conn.QMgr()
	var self []Row
	for _, question := range []struct {
		noun, name, show string
		into             *[]Row
	}{
		{"QMGR", "", "", &self},
		{"QLOCAL", "*", "CLUSTER CLUSNL MAXDEPTH MAXMSGL BOTHRESH BOQNAME USAGE CURDEPTH IPPROCS OPPROCS SHARE CLWLUSEQ PUT GET", &view.Queues},
		{"QREMOTE", "*", "CLUSTER CLUSNL RQMNAME XMITQ", &view.Remotes},
		{"QALIAS", "*", "CLUSTER CLUSNL TARGET TARGTYPE", &view.Aliases},
		{"QMODEL", "*", "DEFTYPE", &view.Models},
		{"NAMELIST", "*", "NAMES", &view.Namelists},
		{"CHANNEL", "*", "CHLTYPE XMITQ CLUSTER CLUSNL MAXMSGL USEDLQ", &view.Channels},
		{"CLUSQMGR", "*", "CLUSTER CONNAME DEFTYPE QMID QMTYPE", &view.Members},
		{"QCLUSTER", "*", "CLUSTER CLUSQMGR QMID DEFBIND DEFPRTY DEFPSIST DEFPRESP", &view.Instances},
	} {
		*question.into, err = displayed(ctx, conn, question.noun, question.name, strings.Fields(question.show))
		var refusal *ibmmq.Refusal
		switch {
		case errors.As(err, &refusal) && question.noun != "QMGR" && question.noun != "CLUSQMGR": // no check works without these two
			view.Refused = append(view.Refused, refusal.Error())
			view.QueuesHidden = view.QueuesHidden || strings.HasPrefix(question.noun, "Q")
			view.NamelistsHidden = view.NamelistsHidden || question.noun == "NAMELIST"
		case err != nil:
			return nil, err
		}
	}
	if len(self) != 1 {
		return nil, mqi.Errorf("DISPLAY QMGR", view.QMgr, mqi.MQRC_NOT_AUTHORIZED, "the queue manager does not show its own attributes")
	}
	view.Self = self[0]
	return view, nil
}

// displayed runs one DISPLAY and returns its rows. An empty result is not an error.
func displayed(ctx context.Context, conn backend.Conn, noun, name string, show []string) ([]Row, error) {
	cmd := &mqsc.Command{Verb: "DISPLAY", Noun: noun, Name: name, Show: show, All: len(show) == 0}
	cmd.Text = cmd.String()
	result, err := conn.Command(ctx, cmd)
	if err != nil {
		return nil, err
	}
	qmgr, _ := conn.QMgr()
	return ibmmq.Read(qmgr, cmd, result)
}
