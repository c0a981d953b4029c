package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/situationd/situationd/internal/apitype"
)

// closingCommand waits until the site is in order: closing [REGEXP...]. Each numbered message has arrived once, none
// is a dead letter, nothing is lowered, held or drained, no alert or incident is open, and doctor exits with 0.
// A procedure that should leave something else states it: each REGEXP must match a fault, and those are allowed.
// The check covers every host that the script sees, so "rm mqN" takes a member out.
func closingCommand(ts *testscript.TestScript, neg bool, args []string) {
	if neg {
		ts.Fatalf("usage: closing [regexp...]")
	}
	var stated []*regexp.Regexp
	for _, arg := range args {
		pattern, err := regexp.Compile(arg)
		ts.Check(err)
		stated = append(stated, pattern)
	}
	isStated := func(fault string) bool {
		return slices.ContainsFunc(stated, func(r *regexp.Regexp) bool { return r.MatchString(fault) })
	}
	hosts, err := filepath.Glob(ts.MkAbs("mq[0-9]"))
	ts.Check(err)
	var members []string
	for _, host := range hosts {
		members = append(members, host[len(host)-1:])
	}
	if len(members) == 0 {
		ts.Fatalf("the script has no host")
	}
	// The cheap parts come first, because a round ends at the first part that has a fault.
	parts := []func(*testscript.TestScript, []string) []string{
		func(ts *testscript.TestScript, _ []string) []string { return messageFaults(ts) },
		alertFaults, queueFaults, daemonFaults, doctorFaults,
	}
	awaitNoFaults(ts, func() []string {
		var found []string
		for _, part := range parts {
			found = append(found, part(ts, members)...)
			if others := slices.DeleteFunc(slices.Clone(found), isStated); len(others) > 0 {
				return others
			}
		}
		var absent []string
		for _, pattern := range stated {
			if !slices.ContainsFunc(found, pattern.MatchString) {
				absent = append(absent, fmt.Sprintf("no fault matches %s, of %q", pattern, found))
			}
		}
		return absent
	})
}

func awaitNoFaults(ts *testscript.TestScript, find func() []string) {
	for end := time.Now().Add(*procedureLimit); ; <-time.After(500 * time.Millisecond) {
		faults := find()
		if len(faults) == 0 {
			return
		}
		if time.Now().After(end) {
			ts.Fatalf("after %v:\n%s", *procedureLimit, strings.Join(faults, "\n"))
		}
	}
}

func alertFaults(ts *testscript.TestScript, _ []string) []string {
	var faults []string
	for _, alerts := range processSetOf(ts).pagers {
		for _, labels := range alerts.open() {
			if !strings.Contains(labels, "alertname=SituationdTest ") { // init's test expires by itself, after minutes
				faults = append(faults, "alert: "+labels)
			}
		}
	}
	return faults
}

var (
	mqscAttribute = regexp.MustCompile(`\b(QUEUE|CLUSTER|CURDEPTH|PUT|CLWLPRTY|CLWLRANK)\(([^)]*)\)`)
	mqscResponse  = regexp.MustCompile(`AMQ8409I`)
)

// queueFaults asks the queue managers, because a daemon does not know a person's changes, and may have lost its own.
// An instance counts as lowered if its puts are disabled, or if another has a higher priority or rank.
func queueFaults(ts *testscript.TestScript, members []string) []string {
	var faults []string
	var instances []map[string]string
	for _, n := range members {
		qmgr := "QM" + n
		queues := localQueues(ts, qmgr)
		if len(queues) == 0 {
			faults = append(faults, qmgr+": the queue manager does not answer")
		}
		for _, q := range queues {
			if q["QUEUE"] == "SYSTEM.DEAD.LETTER.QUEUE" && q["CURDEPTH"] != "0" {
				faults = append(faults, qmgr+": dead letters: "+q["CURDEPTH"])
			}
			if q["CLUSTER"] != "" {
				instances = append(instances, q)
			}
		}
	}
	for _, q := range instances {
		lowered := q["QMGR"] + ": lowered: " + q["QUEUE"] + " has "
		if q["PUT"] != "ENABLED" {
			faults = append(faults, lowered+"PUT("+q["PUT"]+")")
		}
		for _, name := range []string{"CLWLPRTY", "CLWLRANK"} {
			isHigher := func(other map[string]string) bool { return other["QUEUE"] == q["QUEUE"] && other[name] > q[name] } // one digit
			if slices.ContainsFunc(instances, isHigher) {
				faults = append(faults, lowered+name+"("+q[name]+")")
			}
		}
	}
	return faults
}

func localQueues(ts *testscript.TestScript, qmgr string) []map[string]string {
	out := observe(ts, []string{"sh", "-c", "echo 'DISPLAY QLOCAL(*) CLUSTER CURDEPTH PUT CLWLPRTY CLWLRANK' | runmqsc " + qmgr})
	var queues []map[string]string
	for _, response := range mqscResponse.Split(string(out), -1)[1:] {
		q := map[string]string{"QMGR": qmgr}
		for _, attribute := range mqscAttribute.FindAllStringSubmatch(response, -1) {
			q[attribute[1]] = strings.TrimSpace(attribute[2])
		}
		queues = append(queues, q)
	}
	return queues
}

var incidentLine = regexp.MustCompile(`(?m)^(NEEDS YOU|WARNING|PENDING|HANDLED)  .*`)

func daemonFaults(ts *testscript.TestScript, members []string) []string {
	var faults []string
	for _, n := range members {
		add := func(text string) { faults = append(faults, "QM"+n+": "+text) }
		ask := func(args ...string) []byte { return observe(ts, append([]string{"on", n, "situationd"}, args...)) }
		var status apitype.Status
		if json.Unmarshal(ask("status", "-o", "json"), &status) != nil || !status.Ready {
			add("the daemon is not ready")
			continue
		}
		for _, hold := range status.Holds {
			add("held: " + hold.Queue)
		}
		if status.Drained != nil {
			add("drained")
		}
		if lowered := string(ask("lowered")); !strings.Contains(lowered, "nothing is lowered") {
			add("lowered: the daemon lists " + strings.Join(strings.Fields(lowered), " "))
		}
		for _, incident := range incidentLine.FindAll(ask("status", "--all"), -1) {
			add("status: " + string(incident))
		}
	}
	return faults
}

func doctorFaults(ts *testscript.TestScript, members []string) []string {
	var faults []string
	for _, n := range members {
		file := filepath.Join(procedureOf(ts).root(n), "etc/situationd/situationd.yaml")
		if _, err := os.Stat(file); err != nil {
			faults = append(faults, "QM"+n+": doctor: the host has no configuration file")
			continue
		}
		out, err := scriptCommand(ts, []string{"on", n, "situationd", "doctor", "--config", file}).CombinedOutput()
		if err != nil {
			findings := slices.DeleteFunc(strings.Split(string(out), "\n"), func(line string) bool { return strings.HasPrefix(line, "ok: ") })
			faults = append(faults, "QM"+n+": doctor: "+err.Error()+": "+strconv.Quote(strings.Join(findings, "\n")))
		}
	}
	return faults
}
