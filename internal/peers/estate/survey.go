package estate

import (
	"context"
	"errors"
	"slices"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/incident"
)

// Facts holds the data that the table needs from a daemon in addition to its status. A nil field is unknown.
type Facts struct {
	// Attention lists the problems that need a person.
	Attention *httpapi.Attention
	Lowered   []httpapi.LoweredItem
	// Instances is the daemon's share of the table of the site. Earlier is set if its release reports none, so that the
	// share is derived from other answers.
	Instances []httpapi.GuardedInstance
	Earlier   bool
	Senders   httpapi.Senders
	Symptoms  []incident.Symptom
	Timeline  []incident.Event
}

// ReadFacts is a Request that fetches a daemon's Facts, for NewTable.
func ReadFacts(ctx context.Context, d *Daemon) (f Facts, err error) {
	if d.Role() == StandsBy {
		return f, nil
	}
	if f.Lowered, err = ReadLowered(ctx, d); err != nil && !d.LacksRoute(err) && !errors.Is(err, errNoList) {
		return f, err
	}
	f.Attention = d.Status.Attention
	if f.Attention == nil {
		if f.Attention, err = attentionFromOverview(ctx, d); err != nil {
			return f, err
		}
	}
	if err = readInstances(ctx, d, &f); err == nil && !f.Earlier {
		f.Symptoms, f.Timeline = readSymptoms(ctx, d)
	}
	return f, err
}

// readSymptoms returns nil for a release up to 0.6.0, and for a list that is too long. The site then quotes the
// daemon's problems.
func readSymptoms(ctx context.Context, d *Daemon) ([]incident.Symptom, []incident.Event) {
	var answer httpapi.Symptoms
	if err := d.Get(ctx, httpapi.SymptomsPath, &answer); err != nil {
		return nil, nil
	}
	return answer.Symptoms, incident.Latest(answer.Timeline)
}

var errNoList = errors.New("the answer is not that of a daemon: it has no list of lowered instances")

// ReadLowered is a Request that fetches the values that a daemon has lowered. It returns nil for a standby.
func ReadLowered(ctx context.Context, d *Daemon) ([]httpapi.LoweredItem, error) {
	if d.Role() == StandsBy {
		return nil, nil
	}
	var answer httpapi.Lowered
	if err := d.Get(ctx, "/api/v1/lowered", &answer); err != nil {
		return nil, err
	}
	if answer.Lowered == nil {
		return nil, errNoList
	}
	return answer.Lowered, nil
}

// attentionFromOverview builds an Attention from /api/v1/overview, for earlier releases, whose status lacks one.
// It returns nil for a daemon without a console.
func attentionFromOverview(ctx context.Context, d *Daemon) (*httpapi.Attention, error) {
	type count struct {
		Group string `json:"group"`
		Items int    `json:"items"`
	}
	var overview struct {
		Counts   []count `json:"counts"`
		Problems []struct {
			Item      string `json:"item"`
			Situation string `json:"situation"`
			State     string `json:"state"`
		} `json:"problems"`
	}
	if err := d.Get(ctx, "/api/v1/overview", &overview); err != nil && !d.LacksRoute(err) {
		return nil, err
	}
	i := slices.IndexFunc(overview.Counts, func(c count) bool { return c.Group == "need-you" })
	if i < 0 {
		return nil, nil
	}
	a := &httpapi.Attention{NeedYou: overview.Counts[i].Items}
	for _, p := range overview.Problems {
		if p.State == "held" {
			p.State = "blocked"
		}
		a.Problems = append(a.Problems, httpapi.Concern{QMgr: d.Status.QMgr, Item: p.Item, Note: p.Situation + " is " + p.State})
	}
	return a, nil
}
