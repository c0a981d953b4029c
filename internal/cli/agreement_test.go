package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"html"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/ops/doctor"
)

// Every page and command prints the same words and numbers for each queue, on every member. The site has a queue for
// each kind of rule with no, one and two dead readers, so each phase crosses all of them.
func TestSurfaces_AgreeOnEveryMember(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	s := newClusterSite(t)
	outages := map[string]string{
		"PLAIN.0": "ok, protected", "PLAIN.1": "warning, unprotected (no spare reader)", "PLAIN.2": "critical, unprotected (no reader)",
		"BOTH.0": "ok, protected", "BOTH.1": "warning, unprotected (no spare reader)", "BOTH.2": "critical, unprotected (no reader)",
		"HELD.0": "ok, unprotected (on hold)", "HELD.1": "critical, unprotected (on hold)", "HELD.2": "critical, unprotected (on hold)",
		"SEEN.0": "ok, unprotected (only observed)", "SEEN.1": "critical, unprotected (only observed)",
		"FORMULA.0": "ok, protected (by a formula)", "FORMULA.1": "warning, unprotected (no spare reader)",
		"LONE": "ok, unprotected (no rule)", "BARE": "not watched, unprotected (no rule)",
	}
	seen := s.awaitAgreement(outages)
	s.followReleases(seen.commands("release"))

	limited, cancel := context.WithTimeout(t.Context(), 5*time.Second) // the unread messages keep the drain from ending
	defer cancel()
	_, output := s.execute(limited, "", "situationd", "drain", "--qmgr", "QM3", "--yes", "--force")
	t.Log(output)
	undo := s.awaitAgreement(map[string]string{"PLAIN.0": "ok, unprotected (no spare reader)"}).commands("drain")
	if len(undo) != 1 {
		t.Fatalf("the commands that end the drain are %q", undo)
	}
	s.succeed(undo[0] + " --yes")
	s.awaitAgreement(map[string]string{"PLAIN.0": "ok, protected", "HELD.0": "ok, protected"})

	s.silence("QM3")
	s.awaitAgreement(map[string]string{"SEEN.0": "unknown, unprotected (only observed)", "PLAIN.0": "unknown, unknown (no answer)", "LONE": "unknown, unprotected (no rule)"})
}

// followReleases runs each printed command on a held site. No member may keep the hold.
func (s *clusterSite) followReleases(commands []string) {
	isHeld := map[string]bool{"HELD.0": true, "HELD.1": true, "HELD.2": true}
	for _, command := range commands {
		queue := strings.Fields(command)[1]
		if !isHeld[queue] {
			s.hold(queue)
		}
		if strings.Contains(command, "--site") {
			command += " --timeout 1m" // as in confirmed, but the printed command must have its own --yes
		}
		s.succeed(command)
		isHeld[queue] = false
		for qmgr := range s.relays {
			if strings.Contains(s.print("status --all --qmgr "+qmgr), "\non hold: "+queue) {
				s.t.Fatalf("after %s, %s still has the hold", command, qmgr)
			}
		}
	}
	if slices.Contains(slices.Collect(maps.Values(isHeld)), true) {
		s.t.Fatalf("some queue has no command among %q", commands)
	}
}

// awaitAgreement reads all surfaces until they agree with each other, and with the wanted status and protection. The
// members learn of a change one after the other.
func (s *clusterSite) awaitAgreement(want map[string]string) *reading {
	s.t.Helper()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for deadline := time.Now().Add(2 * time.Minute); ; <-tick.C {
		r := &reading{site: s, table: tableOf(s.page("QM1", "/queues")), texts: map[string]string{}}
		for queue, words := range want {
			r.expect("the queues page of QM1", queue, r.table[queue]["Status"]+", "+r.table[queue]["Protection"], words)
		}
		isLate := time.Now().After(deadline)
		if len(r.faults) == 0 || isLate {
			r.readAll()
		}
		if len(r.faults) == 0 {
			return r
		}
		s.t.Logf("%d differences, such as %.300s", len(r.faults), r.faults[0])
		if isLate {
			slices.Sort(r.faults)
			s.t.Fatalf("%s\n%s", strings.Join(r.faults, "\n"), r.texts["status --all --site"])
		}
	}
}

// reading compares all surfaces with the queues page of QM1.
type reading struct {
	site   *clusterSite
	table  map[string]map[string]string // by queue and column
	texts  map[string]string            // the words of each surface
	faults []string
}

func (r *reading) expect(surface, subject, got, want string) {
	if got != want {
		r.faults = append(r.faults, fmt.Sprintf("%s: %s is %q, want %q", surface, subject, got, want))
	}
}

var (
	tagPattern   = regexp.MustCompile(`<[^>]*>`)
	rowPattern   = regexp.MustCompile(`(?s)<tr>\s*<th scope="row">.*?</tr>`)
	cellPattern  = regexp.MustCompile(`(?s)<t[hd][ >].*?</t[hd]>`)
	smallPattern = regexp.MustCompile(`(?s)<small.*?</small>| for <time.*?</time>`)
	countPattern = regexp.MustCompile(`href="(queues\?(?:status|protection)=\w+)"[^>]*><span[^>]*>(\d+) ([^<]*)`)
)

func wordsOf(markup string) string {
	text := tagPattern.ReplaceAllString(strings.ReplaceAll(markup, "<wbr>", ""), " ")
	return strings.Join(strings.Fields(html.UnescapeString(text)), " ")
}

// tableOf reads the queues page, without the remarks and the ages.
func tableOf(page string) map[string]map[string]string {
	table := map[string]map[string]string{}
	for _, row := range rowPattern.FindAllString(smallPattern.ReplaceAllString(page, ""), -1) {
		cells, values := cellPattern.FindAllString(row, -1), map[string]string{}
		for i, column := range []string{"Queue", "Cluster", "Status", "Messages", "Oldest", "Readers", "Protection", "Instances"} {
			values[column] = wordsOf(cells[i])
		}
		delete(values, "Oldest")
		table[values["Queue"]] = values
	}
	return table
}

func (r *reading) page(qmgr, path string) string {
	page := r.site.page(qmgr, path)
	r.texts[qmgr+path] = wordsOf(page)
	return page
}

func (r *reading) print(command string) string {
	r.texts[command] = r.site.print(command)
	return r.texts[command]
}

// guardedQueues lists the queues that every surface must show.
func guardedQueues() (queues []string) {
	for _, kind := range queueKinds {
		queues = append(queues, kind+".0", kind+".1", kind+".2")
	}
	return queues
}

// protection returns the word of a queue without its reason.
func (r *reading) protection(queue string) string {
	word, _, _ := strings.Cut(r.table[queue]["Protection"], " (")
	return word
}

func (r *reading) readAll() {
	for qmgr := range r.site.relays {
		r.readTable(qmgr)
		r.readQueuePages(qmgr)
		r.readClusterPage(qmgr)
		r.readStatus("status --all --qmgr " + qmgr)
		r.readCoverage("status --qmgr "+qmgr, r.print("status --qmgr "+qmgr))
		r.readCoverage("the overview of "+qmgr, wordsOf(r.page(qmgr, "/")))
		if qmgr != "QM1" {
			r.readDoctor(qmgr)
		}
	}
	r.readStatus("status --all --site")
	r.readProtect()
	if len(r.site.relays) == 3 { // only a console remembers the queues of a silent member, and its metrics are unknown
		r.readCoverage("status --site", r.print("status --site"))
		r.readMetrics()
		r.readReports()
	}
}

// readTable also follows each count to its rows.
func (r *reading) readTable(qmgr string) {
	surface, page := "the queues page of "+qmgr, r.page(qmgr, "/queues")
	table := tableOf(page)
	r.expect(surface, "the number of rows", fmt.Sprint(len(table)), fmt.Sprint(len(r.table)))
	for queue, row := range r.table {
		r.expect(surface, queue, fmt.Sprint(table[queue]), fmt.Sprint(row))
	}
	counts := countPattern.FindAllStringSubmatch(page, -1)
	r.expect("the overview of "+qmgr, "the counts", fmt.Sprint(countPattern.FindAllStringSubmatch(r.page(qmgr, "/"), -1)), fmt.Sprint(counts))
	filtered := map[string]int{}
	for _, count := range counts {
		rows := tableOf(r.page(qmgr, "/"+count[1]))
		r.expect(surface, "the number of rows of "+count[1], fmt.Sprint(len(rows)), count[2])
		for queue := range rows {
			isRight := count[1] == "queues?status="+r.table[queue]["Status"] || count[1] == "queues?protection="+r.protection(queue)
			r.expect(surface, queue+" in "+count[1], fmt.Sprint(isRight), "true")
			filtered[queue]++
		}
	}
	for _, queue := range guardedQueues() {
		r.expect(surface, "the number of filters with "+queue, fmt.Sprint(filtered[queue]), "2")
	}
}

func (r *reading) readQueuePages(qmgr string) {
	record := regexp.MustCompile(`(?s)<ul class="record".*?</ul>`)
	oldest := regexp.MustCompile(` Oldest \S+`)
	for _, queue := range append(guardedQueues(), "LONE", "BARE") {
		row := r.table[queue]
		got := oldest.ReplaceAllString(wordsOf(record.FindString(r.page(qmgr, "/queue/"+queue))), "")
		r.expect("the page of "+queue+" on "+qmgr, "the record", got,
			fmt.Sprintf("Status %s Messages %s Readers %s Protection %s", row["Status"], row["Messages"], row["Readers"], row["Protection"]))
		if qmgr != "QM1" && strings.HasPrefix(queue, "HELD.") {
			r.page(qmgr, "/item/"+qmgr+"/"+queue) // for its commands
		}
	}
}

// readClusterPage checks that each cluster has every member once, and that the page counts the lowered instances of the table.
func (r *reading) readClusterPage(qmgr string) {
	surface, text := "the cluster page of "+qmgr, wordsOf(r.page(qmgr, "/cluster"))
	r.expect(surface, "the number of clusters with 3 members", fmt.Sprint(strings.Count(text, "3 members.")), "2")
	r.expect(surface, "the silence of QM3", fmt.Sprint(strings.Contains(text, "No answer from QM3.")), fmt.Sprint(r.site.relays["QM3"] == nil))
	lowered := 0
	for _, row := range r.table {
		lowered += strings.Count(row["Instances"], "lowered")
	}
	counted := regexp.MustCompile(`(\d+) instances? (?:is|are) lowered|\z`).FindStringSubmatch(text)[1]
	r.expect(surface, "the number of lowered instances", cmp.Or(counted, "0"), fmt.Sprint(lowered))
}

// readReports checks the protection of the queues that have an acting rule, since the site was ready.
func (r *reading) readReports() {
	period := "--since " + r.site.readyAt.Format(time.RFC3339) + " --until " + time.Now().Add(-3*time.Second).Format(time.RFC3339)
	text := r.print("report --site " + period)
	for _, queue := range guardedQueues() {
		if !strings.HasPrefix(queue, "SEEN.") {
			got := regexp.MustCompile(`(?m)^` + queue + ` .*protection: (\w+)|\z`).FindStringSubmatch(text)[1]
			r.expect("the report", queue, got, r.protection(queue))
		}
	}
}

func (r *reading) readStatus(command string) {
	_, text, _ := strings.Cut(r.print(command), "INSTANCES (DEPTH)")
	lastDepth := regexp.MustCompile(`\d+\?`)
	for _, queue := range guardedQueues() {
		got, row := "missing", r.table[queue]
		if m := regexp.MustCompile(`(?m)^` + queue + ` +(\S+) +(\S+) +\S+ +\S+ +(.*)`).FindStringSubmatch(text); m != nil {
			got = m[1] + " " + m[2] + " " + strings.NewReplacer("(-)", "–", "(", "", ")", "", ";", "").Replace(m[3])
		}
		r.expect(command, queue, got, row["Status"]+" "+r.protection(queue)+" "+lastDepth.ReplaceAllString(row["Instances"], "–"))
	}
}

// readCoverage checks the line that counts the queues by their protection.
func (r *reading) readCoverage(surface, text string) {
	_, line, _ := strings.Cut(strings.Join(strings.Fields(text), " "), "3 queue managers, ")
	line, _, _ = strings.Cut(line, ".")
	for word, phrase := range map[string]string{"protected": "protected", "partly": "partly protected", "unknown": "of unknown protection", "unprotected": "unprotected"} {
		got, want := "0", 0
		if m := regexp.MustCompile(`(\d+) (?:queues? )?` + phrase).FindStringSubmatch(line); m != nil {
			got = m[1]
		}
		for queue := range r.table {
			if r.protection(queue) == word {
				want++
			}
		}
		r.expect(surface, "the count of "+word, got, strconv.Itoa(want))
	}
}

func (r *reading) readProtect() {
	text := r.print("protect --each")
	for _, queue := range guardedQueues() {
		want := r.protection(queue)
		if strings.HasPrefix(queue, "SEEN.") { // it lists no rule that is written by hand and observes
			want = ""
		}
		r.expect("protect", queue, regexp.MustCompile(`(?m)^` + queue + ` +(\S+)|\z`).FindStringSubmatch(text)[1], want)
	}
}

// readDoctor reads JSON, because a line names only the first of its queues.
func (r *reading) readDoctor(qmgr string) {
	var report doctor.Report
	text := r.site.print("doctor -o json --config " + filepath.Join(r.site.dir, qmgr+".yaml"))
	r.expect("doctor on "+qmgr, "the error", fmt.Sprint(json.NewDecoder(strings.NewReader(text)).Decode(&report)), "<nil>")
	verdict := regexp.MustCompile(`^[^:]*: ((?:partly |un)?protected|of unknown protection)( \(.*\))?$`)
	words := strings.NewReplacer("partly protected", "partly", "of unknown protection", "unknown")
	printed := map[string]string{}
	for _, f := range report.Findings {
		if m := verdict.FindStringSubmatch(f.Text); m != nil {
			for _, queue := range f.Queues {
				printed[queue] += words.Replace(m[1]) + m[2]
			}
		}
	}
	for _, queue := range guardedQueues() {
		r.expect("doctor on "+qmgr, queue, printed[queue], r.table[queue]["Protection"])
	}
}

// readMetrics checks that the least situationd_queue_protected is 1 exactly for a protected queue.
func (r *reading) readMetrics() {
	text := r.site.page("QM2", "/metrics") + r.site.page("QM3", "/metrics")
	for _, queue := range guardedQueues() {
		ones := regexp.MustCompile(`(?m)^situationd_queue_protected\{.*queue="`+queue+`".*\} 1$`).FindAllString(text, -1)
		r.expect("the metrics", queue+" protected", fmt.Sprint(len(ones) == 2), fmt.Sprint(r.protection(queue) == "protected"))
	}
}

// commands lists the different commands with a verb that the surfaces print, without the program's name.
func (r *reading) commands(verb string) []string {
	pattern, found := regexp.MustCompile(`situationd (`+verb+`(?: (?:--reason \w+|--qmgr \w+|--[a-z]+|[A-Z]+\.\d))+)`), map[string]bool{}
	for _, text := range r.texts {
		for _, m := range pattern.FindAllStringSubmatch(strings.Join(strings.Fields(text), " "), -1) {
			found[m[1]] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}
