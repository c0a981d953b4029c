package q

import (
	"fmt"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
)

// qOptions are the options of one run of q.
type qOptions struct {
	data    string
	qmgrs   []string // -m: the queue manager; a second one is for the output
	input   string   // -I or -i
	browse  bool     // -i, or -b
	lock    bool     // -k: each browsed message is locked
	outputs []string // -o or -O
	bind    int32    // 0, or MQOO_BIND_ON_OPEN for -O
	text    string   // -M: one message instead of the lines of standard input
	hasText bool
	file    string // -f: lines of this file instead
	whole   string // -F: put this file as one message, or write the got messages to it
	hexFile string // -X: this file has one message in hexadecimal
	newline bool   // -N: keep the line ends

	wait     int32 // in milliseconds, or MQWI_UNLIMITED
	sleep    int   // -W: milliseconds before each get
	commit   int   // -p: commit after this many messages; 0 for no syncpoint
	ifPers   bool  // -p negative: syncpoint for persistent messages only
	limit    int   // -L; 0: none
	priority int32 // -P; -1 for the queue's default, or the original value in a move
	expiry   int32 // -y; 0 for unlimited, or the original value in a move
	quiet    bool
	show     bool // -s: also print the messages that are put
	timings  bool // -t
	progress bool // --progress: show the progress even without a terminal
	verbose  int
	detail   qDetail // -d

	replyTo   string // -r
	waitReply bool   // -r+: wait for the reply to each message
	echo      bool   // -e: put each got message to its reply queue
	echoQMgr  bool   // -E: like -e, with this queue manager as ReplyToQMgr
	filter    string // -h: only messages with this text in them
	selector  string // -H

	persistence int32  // -ap, -an, -aq; -1 for the queue's default, or the original value in a move
	msgType     int32  // 0 for a datagram, a request with -r, or the original value in a move
	format      string // -j
	hasFormat   bool
	report      int32 // -n
	zeroMsgID   bool  // -z
	exclusive   bool  // -aX
	noCommands  bool  // -ax: a line that begins with # is a message
	complete    bool  // -ac: reassemble segmented messages
	segment     bool  // -as: allow segmentation
	close       int32 // -aD, -aP: the MQCO_* option for closing the queue
	context     byte  // -C: a i A I n; 0: default
	user        string
	hasUser     bool   // -U
	identity    string // -Ai
	origin      string // -Ao
	accounting  string // -Aa
	get, put    qIdentifiers
	put1        bool
	maxLength   int32 // -=: -1 for any
	truncate    bool
	separators  string
	exit        byte // -V: z, c; 0: the reason code
	goOn        bool // -xq: omit FAIL_IF_QUIESCING
	noDisc      bool // -xN: end without MQDISC

	help bool
}

// qIdentifiers holds the identifiers of -g for gets or puts. nil matches any message on a get, and
// leaves the choice to the queue manager on a put.
type qIdentifiers struct{ msg, correl, group *mqi.MsgId }

// qDetail holds the letters of -d, which select the printed parts of a message.
type qDetail struct {
	md         bool // d
	formats    bool // f
	hex        bool // h
	noBody     bool // n
	properties bool // a
	length     bool // l
	level      int  // 1 to 3
}

const qUsage = `Usage: q [options]; a value may follow its letter directly or after a blank
Input and output
  -m QM       queue manager (optional if only one runs). A second -m, or QM1,QM2, names the queue
              manager of the output; each has its own unit of work
  -I Q        get from this queue          -i Q  browse this queue (the same as -b -I Q)
  -o Q        put to this queue, or to QM/Q at that queue manager; may be repeated
  -O Q        the same, bound on open      -$ C  character between QM and Q
  -M TEXT     put one message              -f F  put each line of a file as a message
  -F F        put a file as one message, or write the messages of -I or -i to a new or empty file
  -X F        put a file of hexadecimal digits as one message
  -N          keep the line ends           -1    use MQPUT1
Amount and pace
  -w SEC      wait for messages; a negative number waits without a limit      -W MS  pause before each get
  -p N        commit after N messages; -N: only persistent ones under syncpoint
  -L N        stop after N messages        -=N   cut longer messages; -=nN: refuse them
  -h TEXT     only messages that contain the text; others stay on the queue
  -H COND     only messages that match the selection string
  -g xmID     get by message identifier, -g c by correlation, -g g by group identifier; x: ID is hexadecimal
  -g pxmID    put with that identifier; -g pC: with that of a new CICS session
  -k          lock each browsed message
Requests and replies
  -r Q        put requests with this reply queue         -r +Q   wait for each reply, a minute without -w
  -e          echo each message to its reply queue       -E      the same, with this queue manager in the reply address
  -n WORDS    reports: ca cad cafd cd cdd cdfd e ed efd x xd xfd pan nan newm passm copym passc disc passd
Message attributes
  -a LETTERS  p n q persistence, d R r t type, s may be segmented, c complete messages from segments, x no # commands,
              X exclusive, D delete the queue at the end, P purge and delete it, i o f F a A C as in MA01
  -P N        priority                     -y N  expiry in tenths of a second
  -j FORMAT   format name                  -z    new MsgId for each put
  -C LETTER   context: a pass all, i pass identity, A set all, I set identity, n none
  -U USER     user identifier              -A iTEXT  identity data, aTEXT accounting token, oTEXT origin data
Printed output
  -q          do not print messages        -s    also print messages that are put
  -d LETTERS  d MQMD, f formatted (dead letters, triggers, PCF), h hexadecimal, n no body,
              l length, a properties, 1 2 3 level of detail
  -v1 to -v5  more messages about the run; -v2 prints each MsgId              -t  print the time taken
  -V z        exit 0, -V c exit 0 4 8      --progress  show the progress of a long run
  -x LETTERS  q continue while the queue manager ends, N no MQDISC; f s i b n as in MA01
  --data DIR  data directory
-I with -o moves messages, -i with -o copies them. A move keeps their context, unless -C, -U or -A
changes it. If both name the same queue, a move ends at the depth seen at the start, or when a
message comes back. Moves, echoes and puts to several queues are under syncpoint; -p sets the size
of a unit of work (default 1).
A get is committed only after its message is written, and for a regular file after a sync of up to
100 messages. After a failed write, these are backed out, which counts towards BOTHRESH, and some may
be in the file too. A negative -p protects only persistent messages. A pipe takes more messages than
head prints, so browse with -i there.
Lines: #100 puts 100 messages "#100"; #100/1024 of that size, #100/-1024 of up to that size; #100/0/2 one every
2 seconds; #100/0/0/10 commits every 10; #!100 TEXT puts TEXT; #c100/1024 has random content and a
checksum; #p NAME=VALUE sets a property of the following messages, #p alone edits them; #end ends; ? shows help.
`

const qExample = `  situationd q -m QM1 -o ORDERS -M 'first order'
  situationd q -m QM1 -i ORDERS
  situationd q -m QM1 -I ORDERS -o ORDERS.SAVED`

func (o *qOptions) check() error {
	if o.help {
		return nil
	}
	if o.input == "" && len(o.outputs) == 0 {
		return fmt.Errorf("name a queue with -I, -i or -o; see q -?")
	}
	if len(o.qmgrs) > 1 && (o.input == "" || len(o.outputs) == 0) {
		return fmt.Errorf("a second queue manager is only for the output queue of a move or copy; use it with -o and either -I or -i")
	}
	if err := o.checkSource(); err != nil {
		return err
	}
	return o.checkInput()
}

// checkSource validates the options that supply the messages to put.
func (o *qOptions) checkSource() error {
	var given []string
	for _, s := range []struct {
		letter string
		there  bool
	}{{"-M", o.hasText}, {"-f", o.file != ""}, {"-F", o.whole != "" && o.input == ""}, {"-X", o.hexFile != ""}} {
		if s.there {
			given = append(given, s.letter)
		}
	}
	switch {
	case len(given) > 1:
		return fmt.Errorf("%s cannot be combined", strings.Join(given, " and "))
	case len(given) == 1 && o.input != "":
		return fmt.Errorf("%s creates new messages, so it cannot be combined with the input queue of -%s", given[0], o.inputLetter())
	case o.whole != "" && o.input != "" && len(o.outputs) > 0:
		return fmt.Errorf("-F writes the input queue's messages to a file; leave out -o")
	case o.waitReply && o.input != "":
		return fmt.Errorf("-r+ waits only for replies to messages that q creates; leave out -%s", o.inputLetter())
	case o.input == "" && (o.context == 'a' || o.context == 'i'):
		return fmt.Errorf("-C%c passes the context of an input queue's messages; use it with -I", o.context)
	}
	return nil
}

// checkInput validates the options that need an input or an output queue.
func (o *qOptions) checkInput() error {
	gets := o.input != "" && !o.browse
	switch {
	case o.browse && o.put.any() && len(o.outputs) == 0:
		return fmt.Errorf("-gp sets an identifier for a put, but -i only browses; add -o, or leave out -gp")
	case o.selector != "" && o.input == "":
		return fmt.Errorf("-H selects messages of an input queue; use it with -I or -i")
	case o.get.any() && o.input == "":
		return fmt.Errorf("-g selects messages by identifier, so it needs -I or -i; to set the identifier of a put, use -gp")
	case o.echo && !gets:
		return fmt.Errorf("-e and -E echo the messages that q gets; use them with -I")
	case o.lock && !o.browse:
		return fmt.Errorf("-k locks messages that are browsed; use it with -i")
	case o.filter != "" && o.complete:
		return fmt.Errorf("-h cannot search messages that -ac assembles from segments; use only one of them")
	}
	return nil
}

func (o *qOptions) inputLetter() string {
	if o.browse {
		return "i"
	}
	return "I"
}

func (g *qIdentifiers) any() bool { return g.msg != nil || g.correl != nil || g.group != nil }

// target splits QM/Q.
func (o *qOptions) target(name string) mqi.OD {
	for _, sep := range o.separators {
		if qm, q, ok := strings.Cut(name, string(sep)); ok {
			return mqi.OD{ObjectName: q, ObjectQMgrName: qm}
		}
	}
	return mqi.OD{ObjectName: name}
}
