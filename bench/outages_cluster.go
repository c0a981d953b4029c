package main

import (
	"context"
	"fmt"
	"os"
	"strings"
)

// The members of a cluster, by the client that connects there.
const (
	senderMember = iota
	failingMember
	healthyMember
	memberCount
)

// The roles of the clients in the event log.
const (
	senderRole      = "sender"
	failingRole     = "failing"
	healthyRole     = "healthy"
	replacementRole = "replacement"
)

// The files in a cluster's folder.
const (
	eventsFile  = "events"
	clusterFile = "cluster.yaml"
	queuesFile  = "queues.mqsc"
)

// outageCluster is one contender's three brokers with their clients.
type outageCluster struct {
	*site
	contender outageContender
	faults    []fault
	round     int
	// The addresses by member. Artemis needs only the first kind.
	amqp, channels, daemons []string
	hosts                   [memberCount][]*process // the processes that would share a member's host
	sender                  *jvm
	failing                 map[string]*jvm // by fault
}

// lightJVM returns options with which dozens of mostly idle JVMs fit on two cores.
func lightJVM() []string { return []string{"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xms32m"} }

func memberName(member int) string { return fmt.Sprintf("QM%d", member+1) }

func (c *outageCluster) queues() (names []string) {
	for _, f := range c.faults {
		names = append(names, f.queue())
	}
	return names
}

func (c *outageCluster) start(ctx context.Context) error {
	if err := c.startBrokers(ctx); err != nil {
		return err
	}
	if _, err := c.startReader(ctx, healthyRole, healthyMember, c.faults...); err != nil {
		return err
	}
	if err := c.startFailing(ctx); err != nil {
		return err
	}
	if len(c.contender.protect) > 0 {
		if err := c.startWatchdog(ctx); err != nil {
			return err
		}
	}
	return c.startSender(ctx)
}

// startFailing starts a JVM for each fault, and one for all rows without a fault. Each queue has its own connection.
func (c *outageCluster) startFailing(ctx context.Context) (err error) {
	c.failing = make(map[string]*jvm)
	var faultless []fault
	for _, f := range c.faults {
		if f.begin == nil {
			faultless = append(faultless, f)
		} else if c.failing[f.name], err = c.startReader(ctx, failingRole, failingMember, f); err != nil {
			return err
		}
	}
	if len(faultless) > 0 {
		_, err = c.startReader(ctx, failingRole, failingMember, faultless...)
	}
	return err
}

func (c *outageCluster) startSender(ctx context.Context) (err error) {
	regular, bursts := planTraffic(c.faults, c.round)
	var files []string
	for i, plan := range [][]planned{regular, bursts} {
		file := c.path(fmt.Sprintf("plan%d", i+1))
		if err := os.WriteFile(file, []byte(formatPlan(plan)), 0o600); err != nil {
			return err
		}
		files = append(files, file)
	}
	args := append(lightJVM(), "bench.Sender", "amqp://"+c.amqp[senderMember], c.path(eventsFile), senderRole, strings.Join(files, ","))
	c.sender, err = c.startJVM(ctx, senderRole, "clients", args...)
	return err
}

// startReader uses the URL of docs/applications.md.
func (c *outageCluster) startReader(ctx context.Context, role string, member int, rows ...fault) (*jvm, error) {
	name := role
	if len(rows) == 1 {
		name += "-" + rows[0].queue()
	}
	var listeners []string
	for _, f := range rows {
		listeners = append(listeners, f.listener())
	}
	url := "failover:(amqp://" + c.amqp[member] + ")"
	args := append(lightJVM(), "bench.Reader", url, c.path(eventsFile), role, strings.Join(listeners, ","))
	client, err := c.startJVM(ctx, name, "clients", args...)
	if err != nil {
		return nil, err
	}
	c.hosts[member] = append(c.hosts[member], client.process)
	return client, nil
}

func (c *outageCluster) startBrokers(ctx context.Context) error {
	if c.contender.isArtemis {
		return c.startArtemisCluster(ctx)
	}
	return c.startMembers(ctx)
}

func (c *outageCluster) startArtemisCluster(ctx context.Context) error {
	options := append(lightJVM(), fmt.Sprintf("-Dbench.checkSeconds=%.0f", c.contender.slowCheck.Seconds()))
	var brokers []*jvm
	for m := range memberCount {
		broker, err := c.startArtemis(ctx, m, c.queues(), c.amqp, options)
		if err != nil {
			return err
		}
		brokers = append(brokers, broker)
		c.hosts[m] = append(c.hosts[m], broker.process)
	}
	for _, broker := range brokers {
		if err := broker.do(ctx, "await-bridges"); err != nil {
			return err
		}
	}
	return nil
}

// startMembers starts each queue manager in its own process. A cluster file turns on the detection of silent partners.
func (c *outageCluster) startMembers(ctx context.Context) error {
	if err := os.WriteFile(c.path(queuesFile), []byte(c.queueDefinitions()), 0o600); err != nil {
		return err
	}
	if err := os.WriteFile(c.path(clusterFile), []byte(c.clusterDefinition()), 0o600); err != nil {
		return err
	}
	for m := range memberCount {
		name := memberName(m)
		p, err := c.startVerb(name, "cluster", "start", "--file", c.path(clusterFile), name)
		if err != nil {
			return err
		}
		c.hosts[m] = append(c.hosts[m], p)
		if err := p.until(ctx, name, func() bool { return p.out.contains("ready " + name) }); err != nil {
			return err
		}
	}
	return nil
}

// clusterDefinition returns the cluster file. The sender's member is the full repository, and has no queues.
func (c *outageCluster) clusterDefinition() string {
	text := "version: 1\ncluster: C1\nmembers:\n"
	for m := range memberCount {
		role := "mqsc: [" + queuesFile + "]"
		if m == senderMember {
			role = "repository: full"
		}
		text += fmt.Sprintf("  - {name: %s, listen: %q, amqp: %q, %s}\n", memberName(m), c.channels[m], c.amqp[m], role)
	}
	return text
}

func (c *outageCluster) queueDefinitions() (mqsc string) {
	for _, queue := range c.queues() {
		mqsc += fmt.Sprintf("DEFINE QLOCAL(%s) CLUSTER(C1) DEFPSIST(YES) DEFBIND(NOTFIXED)\n", queue)
	}
	return mqsc
}

// startWatchdog takes an operator's steps: init, a daemon for each member, and protect.
func (c *outageCluster) startWatchdog(ctx context.Context) error {
	args := []string{"init", "--yes"}
	for m, address := range c.daemons {
		args = append(args, "--member", memberName(m)+"="+address)
	}
	if err := c.runVerb(ctx, args...); err != nil {
		return err
	}
	for m := range memberCount {
		daemon, err := c.startVerb("daemon-"+memberName(m), "run", "--config", c.configFile(m))
		if err != nil {
			return err
		}
		c.hosts[m] = append(c.hosts[m], daemon)
	}
	args = append([]string{"protect", "--yes"}, c.contender.protect...)
	return c.retryVerb(ctx, append(args, c.queues()...)...) // it fails until all daemons answer
}

func (c *outageCluster) configFile(member int) string {
	return c.path("etc/" + memberName(member) + ".yaml")
}
