//go:build ibmjava

package ibmtest

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/pcf"
)

// IBM's classes, and the plugin with which Maven fetches them.
const (
	javaArtifact = "com.ibm.mq:com.ibm.mq.allclient:9.4.3.0"
	javaSum      = "1b8eb93dbcb168f34a4a7d954b77f9187370ab376827a061a32f819338a3e218"
	mavenCopy    = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy"
)

func fetchClasses(t *testing.T) (jar string) {
	t.Helper()
	dir := t.TempDir()
	mvn := exec.CommandContext(t.Context(), "mvn", "-B", "-q", "-U", mavenCopy, "-Dartifact="+javaArtifact, "-DoutputDirectory="+dir, "-Dmdep.stripVersion")
	mvn.Dir = dir
	if out, err := mvn.CombinedOutput(); err != nil {
		t.Fatalf("fetch %s with Maven: %v\n%s", javaArtifact, err, out)
	}
	jar = filepath.Join(dir, "com.ibm.mq.allclient.jar")
	packed, err := os.ReadFile(jar)
	if sum := fmt.Sprintf("%x", sha256.Sum256(packed)); err != nil || sum != javaSum {
		t.Fatalf("%s has the checksum %s, want %s: %v", javaArtifact, sum, javaSum, err)
	}
	return jar
}

// recorder is a fake queue manager with one clustered alias. It records all commands.
type recorder struct{ commands []*mqsc.Command }

func (r *recorder) Close(context.Context) error { return nil }

func (*recorder) Abilities() ibmmq.Abilities { return ibmmq.Abilities{} }

func (r *recorder) Run(_ context.Context, cmds []*mqsc.Command) ([]mqsc.Result, error) {
	r.commands = append(r.commands, cmds...)
	results := make([]mqsc.Result, len(cmds))
	for i, cmd := range cmds {
		switch cmd.Noun {
		case "QMGR":
			results[i].Responses = mqsc.ParseResponses("AMQ8408I: Details.\n   QMNAME(QM1)  QMID(QM1_2026-03-01_12.00.00)  CMDLEVEL(940)")
		case "QALIAS":
			results[i].Responses = mqsc.ParseResponses("AMQ8409I: Details.\n   QUEUE(APP.PAY)  TYPE(QALIAS)  TARGET(BASE)  CLUSNL(CLUSTERS)")
		}
	}
	return results, nil
}

// sampleCommands returns the commands of a sample that asks for everything.
func sampleCommands(t *testing.T) []*mqsc.Command {
	t.Helper()
	run := &recorder{}
	conn, err := ibmmq.Open(t.Context(), run, ibmmq.Options{Here: true, Ours: func(int) bool { return false }})
	if err != nil {
		t.Fatal(err)
	}
	_, err = conn.Sample(t.Context(), ibmmq.Need{
		Queues: []string{"APP.*", "lower.case"}, Status: true, Measures: true, Handles: true, Cluster: true,
		Attributes: strings.Fields("DESCR GET DEFBIND DEFPRTY DEFPSIST MAXDEPTH MAXMSGL BOTHRESH QDEPTHHI QDEPTHLO SHARE MONQ"),
		Displays: []ibmmq.Display{
			ibmmq.Records, {Noun: "CHSTATUS", Name: "*"}, {Noun: "CHANNEL", Name: "*"}, {Noun: "CLUSQMGR", Name: "*"},
			{Noun: "LISTENER", Name: "*"}, {Noun: "LSSTATUS", Name: "*"},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := conn.ListClusterQueues(t.Context(), []string{"*"}); err != nil {
		t.Fatal(err)
	}
	return run.commands
}

// otherCommands are examples of the commands that the daemon sends apart from sampling.
var otherCommands = []string{
	"DISPLAY CONN(*) TYPE(HANDLE) WHERE(OBJNAME EQ APP.ORDERS) ALL",
	"DISPLAY CONN(3C0A1B6520000101) EXTCONN(414D5143514D31202020202020202020) TYPE(CONN) ALL",
	"DISPLAY QLOCAL(SITD.REPLY.*) WHERE(IPPROCS EQ 0) CRDATE CRTIME DEFTYPE IPPROCS",
	"DISPLAY QUEUE(APP.ORDERS) CLUSTER",
	"DISPLAY QSTATUS(APP.*) WHERE(IPPROCS EQ 0) CURDEPTH LPUTTIME LGETTIME",
	"DISPLAY QSTATUS(APP.ORDERS) TYPE(HANDLE) INPUT BROWSE HSTATE ASTATE APPLTAG",
	"DISPLAY QALIAS(*) WHERE(TARGET EQ APP.FAILED) TARGET",
	"DISPLAY QLOCAL(*) WHERE(BOQNAME LK APP.*) BOQNAME",
	"DISPLAY CONN(*) WHERE(UOWSTATE NE NONE) APPLTAG CONNAME UOWSTDA UOWSTTI",
	"DISPLAY CONN(*) WHERE(UOWSTATE NE NONE) APPLTAG UOWSTDA UOWSTTI UOWLOGDA UOWLOGTI",
	"DISPLAY CONN(*) TYPE(HANDLE) WHERE(OBJNAME LK APP.*) OBJNAME OPENOPTS HSTATE",
	"DISPLAY CLUSQMGR(*) DEFTYPE STATUS XMITQ",
	"DISPLAY QSTATUS(SYSTEM.CLUSTER.TRANSMIT.*) CURDEPTH UNCOM MSGAGE",
	"DISPLAY CHSTATUS(*) WHERE(CHLTYPE EQ CLUSSDR) XMITQ CURMSGS INDOUBT LSTSEQNO",
	"DISPLAY CHSTATUS(*) WHERE(CHLTYPE EQ CLUSRCVR) RQMNAME MSGS",
	"DISPLAY QSTATUS(*) LPUTDATE LPUTTIME",
	"DISPLAY QCLUSTER(APP.ORDERS) CLUSQMGR CLUSTER QMID PUT CLWLRANK CLWLPRTY",
	"ALTER QLOCAL(APP.ORDERS) PUT(DISABLED)",
	"ALTER QLOCAL(APP.ORDERS) CLWLPRTY(0) CLWLUSEQ(ANY)",
	"DEFINE NAMELIST(SITD.DAEMON) DESCR('Zürich') REPLACE",
}

func TestRequests_AreThoseOfIBMsJavaClasses(t *testing.T) {
	cmds := sampleCommands(t)
	for _, text := range otherCommands {
		cmd, err := mqsc.ParseCommand(text)
		if err != nil {
			t.Fatal(err)
		}
		cmds = append(cmds, cmd)
	}
	texts, requests := []string{"DISPLAY POLICY(APP.ORDERS)"}, []*pcf.Message{pcf.InquirePolicy("APP.ORDERS")}
	for _, cmd := range cmds {
		m, err := pcf.Inquiry(cmd)
		if err != nil {
			m = pcf.Escape(cmd.Text)
		}
		texts, requests = append(texts, cmd.Text), append(requests, m)
	}
	java := exec.CommandContext(t.Context(), "java", "-cp", fetchClasses(t), "testdata/Requests.java", "testdata/tables.txt")
	java.Stdin, java.Stderr = strings.NewReader(strings.Join(texts, "\n")), t.Output()
	out, err := java.Output()
	theirs := strings.Fields(string(out))
	if err != nil || len(theirs) != len(requests) {
		t.Fatalf("Java built %d of %d requests: %v", len(theirs), len(requests), err)
	}
	for i, m := range requests {
		if ours := hex.EncodeToString(m.Append(nil)); ours != theirs[i] {
			t.Errorf("%s\nours  %s\nIBM's %s", texts[i], ours, theirs[i])
		}
	}
	t.Logf("%d requests compared", len(requests))
}
