package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// stranded starts a cluster of two queue managers, A and B, each with an instance of one queue. Messages are
// put on A's instance and moved to B's as an operator would do it: with `situationd redistribute`, without
// a daemon, and including the ledger and the journal.
func (s *suite) stranded(ctx context.Context, dir string) (*transfer, error) {
	c := &strandedCluster{suite: s, dir: dir, conns: map[string]local.Conn{}}
	if err := c.start(ctx); err != nil {
		c.end()
		return nil, err
	}
	m := &transfer{window: 4 * 50, receiver: &server{process: c.processes["B"]}, end: c.end}
	m.fill = func(n int) error { return c.fill(ctx, n) }
	m.move = func() error { return c.move(ctx) }
	m.finish = c.finish
	m.more = func(n int) error {
		if err := c.command(ctx, "ALTER QLOCAL(BENCH.Q) PUT(ENABLED)"); err != nil {
			return err
		}
		if err := c.fill(ctx, n); err != nil {
			return err
		}
		if err := c.move(ctx); err != nil {
			return err
		}
		return c.finish()
	}
	m.depth = func() (int, error) { return curDepth(ctx, c.conns["B"], "BENCH.Q") }
	m.left = func() (int, error) {
		here, err := curDepth(ctx, c.conns["A"], "BENCH.Q")
		if err != nil {
			return 0, err
		}
		waiting, err := curDepth(ctx, c.conns["A"], "SYSTEM.CLUSTER.TRANSMIT.QUEUE")
		return here + waiting, err
	}
	return m, nil
}

// strandedCluster holds the two queue managers and the running redistribute command.
type strandedCluster struct {
	*suite
	dir          string
	processes    map[string]*process
	conns        map[string]local.Conn
	redistribute *exec.Cmd
	output       bytes.Buffer
}

func (c *strandedCluster) start(ctx context.Context) error {
	c.processes = map[string]*process{}
	ports := map[string]int{}
	for _, name := range []string{"A", "B"} {
		var err error
		if ports[name], err = freePort(); err != nil {
			return err
		}
	}
	for name, other := range map[string]string{"A": "B", "B": "A"} {
		text := "ALTER QMGR REPOS(C1)\n" +
			fmt.Sprintf("DEFINE CHANNEL(C1.%s) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1(%d)') CLUSTER(C1)\n", name, ports[name]) +
			fmt.Sprintf("DEFINE CHANNEL(C1.%s) CHLTYPE(CLUSSDR) CONNAME('127.0.0.1(%d)') CLUSTER(C1)\n", other, ports[other]) +
			"DEFINE QLOCAL(BENCH.Q) CLUSTER(C1) DEFBIND(NOTFIXED) MAXDEPTH(99999999)\n"
		script := filepath.Join(c.dir, name+".mqsc")
		if err := os.WriteFile(script, []byte(text), 0o600); err != nil {
			return err
		}
		p, err := startProcess(nil, c.situationd, "strmqm", name, "--data", c.dir, "--create", "--mqsc", script,
			"--listen", fmt.Sprintf("127.0.0.1:%d", ports[name]))
		if err != nil {
			return err
		}
		c.processes[name] = p
		if err := p.until(ctx, "situationd", func() bool { return p.out.contains("ready " + name) }); err != nil {
			return err
		}
		if c.conns[name], err = mqengine.Dial(ctx, filepath.Join(c.dir, "qmgrs", name), "", api.Appl{Tag: "bench"}); err != nil {
			return err
		}
	}
	return c.awaitInstance(ctx)
}

// awaitInstance waits until A knows B's instance.
func (c *strandedCluster) awaitInstance(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		all, err := c.conns["A"].Instances(ctx, api.InstancesReq{Queues: []string{"BENCH.Q"}, Subscribe: true})
		if err != nil {
			return err
		}
		for i := range all.Instances {
			if all.Instances[i].QMgr == "B" && all.Instances[i].Usable {
				return nil
			}
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("A does not know B's instance: %w", ctx.Err())
		case <-time.After(pollStep):
		}
	}
}

func (c *strandedCluster) fill(ctx context.Context, n int) error {
	_, err := runClient(ctx, 10*time.Minute, "-socket", filepath.Join(c.dir, "qmgrs", "A"), "-queue", "BENCH.Q", "-window", "64", "-count", strconv.Itoa(n), "fill")
	return err
}

func (c *strandedCluster) command(ctx context.Context, text string) error {
	cmd, bad := mqsc.Parse(text)
	if bad != nil {
		return bad
	}
	res, err := c.conns["A"].Command(ctx, cmd)
	if err == nil && res.Failed {
		err = fmt.Errorf("%s: %v", text, res.Responses)
	}
	return err
}

// move takes A's instance out of workload balancing and starts the redistribute command.
func (c *strandedCluster) move(ctx context.Context) error {
	if err := c.command(ctx, "ALTER QLOCAL(BENCH.Q) PUT(DISABLED)"); err != nil {
		return err
	}
	c.output.Reset()
	c.redistribute = exec.CommandContext(ctx, c.situationd, "redistribute", "BENCH.Q", "--qmgr", "A", "--data", c.dir)
	c.redistribute.Stdout, c.redistribute.Stderr = &c.output, &c.output
	return c.redistribute.Start()
}

// finish waits for the redistribute command to exit. It returns an error if any message was left.
func (c *strandedCluster) finish() error {
	err := c.redistribute.Wait()
	c.redistribute = nil
	if err != nil {
		return fmt.Errorf("redistribute: %w: %s", err, c.output.String())
	}
	if !bytes.Contains(c.output.Bytes(), []byte(" 0 there now")) {
		return errors.New("redistribute left messages: " + c.output.String())
	}
	return nil
}

func (c *strandedCluster) end() {
	if c.redistribute != nil {
		_ = c.redistribute.Process.Kill() // the process may have exited already
		_ = c.redistribute.Wait()
	}
	for _, p := range c.processes {
		p.kill()
	}
}
