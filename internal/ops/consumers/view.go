package consumers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// Ask runs commands on a queue manager of the cluster and returns a result for each.
type Ask func(ctx context.Context, qmgr string, cmds ...*mqsc.Command) ([]mqsc.Result, error)

// View is a queue as the cluster sees it. Unknown numbers and texts are null.
type View struct {
	Queue     string     `json:"queue"`
	From      string     `json:"from"` // the queue manager that named the instances
	Instances []Instance `json:"instances"`
	// Free is the remaining capacity of the put-enabled instances. It is null if any instance did not answer.
	Free *int `json:"free"`
}

// Instance is the queue on one queue manager.
type Instance struct {
	QMgr         string        `json:"qmgr"`
	Clusters     []string      `json:"clusters"`
	Readers      *int          `json:"readers"` // handles open for input
	Applications []Application `json:"applications"`
	// LastGet is in the local time of the queue manager; it needs MONQ.
	LastGet  *string `json:"last_get"`
	Depth    *int    `json:"CURDEPTH"`
	MaxDepth *int    `json:"MAXDEPTH"`
	Put      *string `json:"PUT"`
	// Error is the reason why the queue manager did not answer, or "".
	Error string `json:"error"`
}

// Application is a program with the queue open for input.
type Application struct {
	Name    string `json:"name"` // APPLTAG
	User    string `json:"user"`
	Handles int    `json:"handles"`
	// Addresses are the hosts from which a client has connected.
	Addresses []string `json:"addresses,omitempty"`
}

func (a *Application) addHandle(address string) {
	a.Handles++
	if at, known := slices.BinarySearch(a.Addresses, address); !known && address != "" {
		a.Addresses = slices.Insert(a.Addresses, at, address)
	}
}

// ErrUnknown means that neither the queue manager nor its clusters have the queue.
var ErrUnknown = errors.New("there is no such queue, here or in a cluster of this queue manager")

// maxAsked is how many queue managers are asked at a time.
const maxAsked = 16

// Look gets the instances of a queue from the queue manager named by from, and then queries each instance.
func Look(ctx context.Context, ask Ask, from, queue string) (*View, error) {
	ask = strictly(ask)
	results, err := ask(ctx, from, display("QCLUSTER", queue), display("QUEUE", queue))
	if err != nil {
		return nil, err
	}
	view := &View{Queue: queue, From: from, Instances: []Instance{}}
	hosts := map[string]*Instance{}
	host := func(name string) *Instance {
		if hosts[name] == nil {
			hosts[name] = &Instance{QMgr: name, Clusters: []string{}, Applications: []Application{}}
		}
		return hosts[name]
	}
	for _, row := range rows(results, 0) {
		in := host(row["CLUSQMGR"])
		if c := row["CLUSTER"]; c != "" && !slices.Contains(in.Clusters, c) {
			in.Clusters = append(in.Clusters, c)
		}
		in.Put = text(row["PUT"]) // replaced later by the value from the instance's own queue manager
	}
	for _, row := range rows(results, 1) {
		if t := row["TYPE"]; t == "QLOCAL" || t == "QALIAS" || t == "" {
			host(from)
		}
	}
	delete(hosts, "")
	if len(hosts) == 0 {
		return nil, fmt.Errorf("%s: %w", queue, ErrUnknown)
	}
	var wait sync.WaitGroup
	places := make(chan struct{}, maxAsked)
	for _, in := range hosts {
		wait.Go(func() {
			places <- struct{}{}
			defer func() { <-places }()
			if err := in.look(ctx, ask, queue); err != nil {
				in.Error = err.Error()
			}
		})
	}
	wait.Wait()
	for _, in := range hosts {
		view.Instances = append(view.Instances, *in)
	}
	slices.SortFunc(view.Instances, func(a, b Instance) int { return strings.Compare(a.QMgr, b.QMgr) })
	view.Free = free(view.Instances)
	return view, nil
}

// strictly turns a refused inquiry into an error, so that it does not read as "no reader".
func strictly(ask Ask) Ask {
	return func(ctx context.Context, qmgr string, cmds ...*mqsc.Command) ([]mqsc.Result, error) {
		results, err := ask(ctx, qmgr, cmds...)
		for i := range min(len(results), len(cmds)) {
			if refusal := ibmmq.RefusalOf(qmgr, cmds[i], results[i]); refusal != nil && err == nil {
				err = refusal
			}
		}
		return results, err
	}
}

// Best returns the queue manager that knows the most instances of a queue. A partial repository may know only
// its own.
func Best(ctx context.Context, ask Ask, names []string, queue string) string {
	best, most := names[0], -1
	for _, name := range names {
		results, err := ask(ctx, name, display("QCLUSTER", queue), display("QUEUE", queue))
		if n := len(rows(results, 0))*2 + len(rows(results, 1)); err == nil && n > most {
			best, most = name, n
		}
	}
	return best
}

// free adds up the remaining capacity of the put-enabled instances.
func free(list []Instance) *int {
	sum := 0
	for i := range list {
		in := &list[i]
		switch {
		case in.Error != "" || in.Depth == nil || in.MaxDepth == nil || in.Put == nil:
			return nil
		case *in.Put == "ENABLED":
			sum += max(0, *in.MaxDepth-*in.Depth)
		}
	}
	return &sum
}

// look queries the queue manager of an instance. For a clustered alias, it reads the handles and the depth of
// the base queue.
func (in *Instance) look(ctx context.Context, ask Ask, queue string) error {
	results, err := ask(ctx, in.QMgr, display("QUEUE", queue))
	if err != nil {
		return err
	}
	own := rows(results, 0)
	if len(own) == 0 {
		return errors.New("the queue manager has no such queue any more")
	}
	in.Put = text(own[0]["PUT"])
	base := cmp.Or(own[0]["TARGET"], own[0]["TARGQ"], queue)
	if base != queue {
		queue = base
	}
	results, err = ask(ctx, in.QMgr, display("QLOCAL", queue),
		display("QSTATUS", queue, mqsc.Param{Keyword: "TYPE", Values: []string{"QUEUE"}}),
		display("QSTATUS", queue, mqsc.Param{Keyword: "TYPE", Values: []string{"HANDLE"}}))
	if err != nil {
		return err
	}
	for _, row := range rows(results, 0) {
		in.Depth, in.MaxDepth = number(row["CURDEPTH"]), number(row["MAXDEPTH"])
	}
	for _, row := range rows(results, 1) {
		if day := row["LGETDATE"]; day != "" {
			in.LastGet = text(day + " " + strings.ReplaceAll(row["LGETTIME"], ".", ":"))
		}
	}
	readers := 0
	for _, row := range rows(results, 2) {
		if row["INPUT"] != "SHARED" && row["INPUT"] != "EXCL" {
			continue
		}
		readers++
		name, user := cmp.Or(row["APPLTAG"], "unknown"), row["USERID"]
		at := slices.IndexFunc(in.Applications, func(a Application) bool { return a.Name == name && a.User == user })
		if at < 0 {
			in.Applications = append(in.Applications, Application{Name: name, User: user})
			at = len(in.Applications) - 1
		}
		in.Applications[at].addHandle(row["CONNAME"])
	}
	in.Readers = &readers
	slices.SortFunc(in.Applications, func(a, b Application) int { return strings.Compare(a.Name+" "+a.User, b.Name+" "+b.User) })
	return nil
}

func text(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}

func number(s string) *int {
	n, err := strconv.Atoi(s)
	if err != nil {
		return nil
	}
	return &n
}

func display(noun, name string, params ...mqsc.Param) *mqsc.Command {
	c := &mqsc.Command{Verb: "DISPLAY", Noun: noun, Name: name, Params: params, All: true}
	c.Text = c.String()
	return c
}

// rows returns the objects of the i-th result.
func rows(results []mqsc.Result, i int) []map[string]string {
	if i >= len(results) {
		return nil
	}
	var out []map[string]string
	for _, response := range results[i].Responses {
		if len(response.Fields) == 0 {
			continue
		}
		row := make(map[string]string, len(response.Fields))
		for _, f := range response.Fields {
			row[f.Key] = strings.TrimSpace(strings.Join(f.Values, ","))
		}
		out = append(out, row)
	}
	return out
}
