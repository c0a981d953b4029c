package gameday

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/largeqm"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
)

// driver is the code with which the daemons reach their queue managers.
type driver string

const (
	mqiDriver      driver = "mqi"      // connect: mqi, through library
	embeddedDriver driver = "embedded" // connect: local, through engineConn
	otherDriver    driver = "other"    // the one that an outage does not name
)

// on returns the outage for a driver. If that driver cannot play it, on returns nil and the obstacle.
func (o *outage) on(d driver) (_ *outage, obstacle string) {
	isEmbedded := d == embeddedDriver || d == otherDriver && !o.site.embedded
	if d == "" || isEmbedded == o.site.embedded {
		return o, ""
	}
	changed := *o
	changed.site.embedded, changed.chosenDriver = isEmbedded, mqiDriver
	if isEmbedded {
		changed.chosenDriver = embeddedDriver
	}
	if obstacle := changed.obstacle(); obstacle != "" {
		return nil, obstacle
	}
	return &changed, ""
}

// obstacle returns the part of an outage that its driver lacks, or "".
func (o *outage) obstacle() string {
	switch s := o.site; {
	case !s.embedded:
		return ""
	case o.needsOfIBM != "":
		return o.needsOfIBM
	case s.standby:
		return "a standby"
	case s.hstate != nil:
		return "IBM MQ's HSTATE"
	case s.noBrowse:
		return "IBM MQ's authorities"
	case s.shape != (largeqm.Shape{}):
		return "IBM MQ's command server"
	}
	return ""
}

// onChosenDriver returns the games as the driver of -driver plays them. It prints those that it leaves out.
func onChosenDriver(games []*game) (playable []*game, err error) {
	var leftOut []string
	for _, g := range games {
		o, obstacle := g.on(driver(*driverName))
		if o == nil {
			leftOut = append(leftOut, fmt.Sprintf("%s, which needs %s", g.id, obstacle))
			continue
		}
		g.outage = o
		for _, r := range g.rows {
			r.Driver = o.chosenDriver
		}
		playable = append(playable, g)
	}
	if len(playable) == 0 {
		return nil, fmt.Errorf("-driver %s cannot play %s", *driverName, strings.Join(leftOut, "; "))
	}
	if len(leftOut) > 0 && !isChild() {
		printLine("Left out: %s.", strings.Join(leftOut, "; "))
	}
	return playable, nil
}

// engineConn is the connection of a daemon to an embedded queue manager. Like library, it records the destinations
// of moved messages.
type engineConn struct {
	local.Conn
	host *host
}

func (h *host) connectEngine(ctx context.Context, appl api.Appl) (local.Conn, error) {
	conn, err := h.at.connect(ctx, appl)
	if err != nil {
		return nil, err
	}
	return engineConn{conn, h}, nil
}

func (c engineConn) Move(ctx context.Context, req api.MoveReq) (*api.MoveResult, error) {
	res, err := c.Conn.Move(ctx, req)
	if err == nil && !req.DryRun {
		c.host.ledger.movedTo(res.Moved)
	}
	return res, err
}

func TestDriver_ChangesOnlyTheOutagesThatItCanPlay(t *testing.T) {
	for _, c := range []struct {
		id     string
		driver driver
		want   string
	}{
		{"1a", "", "embedded false, "}, {"1a", mqiDriver, "embedded false, "},
		{"1a", embeddedDriver, "embedded true, embedded"}, {"1a", otherDriver, "embedded true, embedded"},
		{"44e", embeddedDriver, "embedded true, "}, {"44e", otherDriver, "embedded false, mqi"},
		{"9", otherDriver, "a standby"},
	} {
		o, got := outageOf(t, c.id).on(c.driver)
		if o != nil {
			got = fmt.Sprintf("embedded %v, %s", o.site.embedded, o.chosenDriver)
		}
		if got != c.want {
			t.Errorf("%s on %q: %q, want %q", c.id, c.driver, got, c.want)
		}
	}
	if slices.ContainsFunc(outages, func(o *outage) bool { return o.chosenDriver != "" }) {
		t.Error("the list of outages has changed")
	}
}
