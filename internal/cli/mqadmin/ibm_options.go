package mqadmin

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// ibmOption is an option of one of IBM's control commands. These have one dash and often two letters,
// which pflag cannot parse. flag names the equivalent flag of this program. If there is none, why
// explains that the option has no effect.
type ibmOption struct {
	word  string
	value bool // the option takes a value
	flag  string
	why   string
}

const (
	noLog       = "an embedded queue manager has no log extents"
	noInstances = "a queue manager has one instance"
	noInstalls  = "there is one installation"
	noClients   = "applications are on the same host"
)

// ibmOptions lists, for each command, IBM's options that need translating.
var ibmOptions = map[string][]ibmOption{
	"crtmqm": {
		{"-c", true, "descr", ""}, {"-d", true, "defxmitq", ""}, {"-h", true, "maxhands", ""}, {"-t", true, "trigint", ""},
		{"-u", true, "deadq", ""}, {"-x", true, "maxumsgs", ""}, {"-p", true, "port", ""},
		{"-ic", true, "mqsc", ""}, {"-iv", true, "insert", ""}, {"-ii", true, "ini", ""},
		{"-z", false, "quiet", ""},
		{"-q", false, "", "there is no default queue manager; commands use the only one that is running"},
		{"-lc", false, "", noLog}, {"-ll", false, "", noLog}, {"-lla", false, "", noLog}, {"-lln", false, "", noLog},
		{"-lf", true, "", noLog}, {"-lp", true, "", noLog}, {"-ls", true, "", noLog}, {"-ld", true, "", noLog},
		{"-md", true, "", "everything is in the folder of --data"},
		{"-g", true, "", "the permissions of the folder control access"}, {"-oa", true, "", "there are no authority records"},
		{"-a", true, "", "it is for Windows"}, {"-ar", true, "", "it is for Windows"}, {"-r", false, "", "it is for Windows"},
		{"-sa", false, "", "it is for services of the system"}, {"-sax", false, "", "it is for services of the system"},
		{"-si", false, "", "it is for services of the system"}, {"-ss", false, "", "it is for services of the system"},
		{"-sx", false, "", noInstances}, {"-lr", true, "", noInstances},
		{"-fe", false, "", "it is for the appliance"}, {"-fp", true, "", "it is for the appliance"}, {"-fs", true, "", "it is for the appliance"},
	},
	"strmqm": {
		{"-c", false, "system-objects", ""}, {"-z", false, "quiet", ""}, {"-ns", false, "no-listeners", ""},
		{"-x", false, "", noInstances}, {"-a", false, "", "there are no backup queue managers"}, {"-r", false, "", "there are no backup queue managers"},
		{"-d", true, "", "nothing is printed about the recovery"}, {"-e", true, "", "there is one command level"}, {"-t", true, "", "nothing has to be migrated"},
		{"-f", false, "", "a queue manager has no separate data path"}, {"-si", false, "", "it is for Windows"}, {"-ss", false, "", "it is for Windows"},
	},
	"endmqm": {
		{"-z", false, "quiet", ""}, {"-tp", true, "target", ""},
		{"-r", false, "", noClients}, {"-s", false, "", noInstances}, {"-x", false, "", noInstances},
	},
	"dltmqm": {{"-z", false, "quiet", ""}},
	"dspmq":  {{"-i", true, "", noInstalls}, {"-f", false, "", noInstalls}},
	"dmpmqcfg": {
		{"-c", false, "", noClients}, {"-u", true, "", "the socket identifies the user"}, {"-s", true, "", "the queue manager answers at once"},
		{"-r", true, "", "only local queue managers can be dumped; for a remote one, use mqsc -w"}, {"-q", true, "", "there is no reply queue"},
	},
	"runmqdlq": {{"-u", true, "", "the socket identifies the user"}, {"-c", false, "", noClients}},
	"mqsc": {
		{"-c", false, "", noClients}, {"-u", true, "", "the socket identifies the user"}, {"-x", false, "", "it is for z/OS"},
		{"-n", false, "verify", ""},
	},
}

// Translate converts IBM's options in a command line to this program's flags. It returns a remark for
// each option that has no effect, and leaves unknown words unchanged.
func Translate(words []string) (out, remarks []string) {
	if len(words) == 0 {
		return words, nil
	}
	verb := words[0]
	table := ibmOptions[verb]
	out = append(out, verb)
	defer func() {
		if slices.Contains(out, "--quiet") {
			remarks = nil
		}
	}()
	for i := 1; i < len(words); i++ {
		w := words[i]
		if w == "--" || len(table) == 0 {
			return append(out, words[i:]...), remarks
		}
		at := slices.IndexFunc(table, func(o ibmOption) bool { return o.word == w })
		if at < 0 || !isUsable(table[at], words[i+1:]) {
			out = append(out, w)
			if takesValue(verb, w) && i+1 < len(words) {
				i++
				out = append(out, words[i])
			}
			continue
		}
		o, value := table[at], ""
		if o.value {
			i++
			value = words[i]
		}
		switch {
		case o.flag != "" && o.value:
			out = append(out, "--"+o.flag+"="+value)
		case o.flag != "":
			out = append(out, "--"+o.flag)
		case o.why != "":
			remarks = append(remarks, fmt.Sprintf("%s has no meaning here: %s", strings.TrimSpace(w+" "+value), o.why))
		}
	}
	return out, remarks
}

// isUsable reports whether an option has the value that it needs. For crtmqm, -h with a number sets
// the handles, and -h alone asks for help.
func isUsable(o ibmOption, next []string) bool {
	if !o.value {
		return true
	}
	if len(next) == 0 {
		return false
	}
	if o.word == "-h" {
		_, err := strconv.Atoi(next[0])
		return err == nil
	}
	return true
}

// takesValue reports whether a flag of this program consumes the next word. In "crtmqm --mqsc -c", -c
// is a file name.
func takesValue(verb, word string) bool {
	switch {
	case strings.HasPrefix(word, "--"):
		return slices.Contains([]string{
			"--data", "--mqsc", "--listen", "--workload", "--log", "--timeout", "--rest", "--web-config", "--output", "--qmgr", "--file",
			"--amqp", "--amqp-config", "--amqp-idle-timeout",
		}, word)
	case verb == "mqsc":
		return slices.Contains([]string{"-f", "-w", "-m"}, word)
	case verb == "runmqdlq":
		return word == "-f"
	case verb == "dmpmqcfg":
		return slices.Contains([]string{"-m", "-n", "-t", "-x", "-o"}, word)
	case verb == "dspmq":
		return word == "-m" || word == "-o"
	case verb == "endmqm":
		return word == "-t"
	}
	return false
}
