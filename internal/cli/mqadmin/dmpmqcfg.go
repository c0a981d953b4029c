package mqadmin

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// dumpPart is one DISPLAY command of a dump. Objects that others refer to are dumped first.
type dumpPart struct {
	noun   string
	typ    string // the matching value of -t
	export string // the matching value of -x
}

var dumpParts = []dumpPart{
	{"QMGR", "qmgr", "object"},
	{"QLOCAL", "queue", "object"},
	{"QMODEL", "queue", "object"},
	{"QALIAS", "queue", "object"},
	{"QREMOTE", "queue", "object"},
	{"NAMELIST", "namelist", "object"},
	{"PROCESS", "process", "object"},
	{"LISTENER", "listener", "object"},
	{"AUTHINFO", "authinfo", "object"},
	{"COMMINFO", "comminfo", "object"},
	{"SERVICE", "service", "object"},
	{"TOPIC", "topic", "object"},
	{"SUB", "sub", "sub"},
	{"CHANNEL", "channel", "object"},
	{"CHLAUTH", "chlauth", "chlauth"},
	{"AUTHREC", "authrec", "authrec"},
	{"POLICY", "policy", "policy"},
}

// dmpmqcfgRun is one run of dmpmqcfg.
type dmpmqcfgRun struct {
	env  *cmdutil.Env
	qmgr string
	name string
	typ  string
	part string
	form string
	all  bool
}

// NewDmpmqcfgCommand returns the command that writes a queue manager's definitions as MQSC.
func NewDmpmqcfgCommand(env *cmdutil.Env) *cobra.Command {
	r := &dmpmqcfgRun{env: env}
	cmd := &cobra.Command{
		Use:   "dmpmqcfg [-m QM] [-a] [-n NAME] [-t TYPE] [-x PART] [-o mqsc|1line] [--data DIR]",
		Short: "Write the definitions of a queue manager as MQSC",
		Long: "dmpmqcfg writes MQSC commands that recreate the definitions of an embedded queue manager, with\n" +
			"crtmqm --mqsc or runmqsc, here or on IBM MQ. This includes definitions that have no effect here.\n" +
			"Without -a it leaves out attributes that have their default value.",
		Example: "  situationd dmpmqcfg -m QM1 > qm1.mqsc\n" +
			"  situationd dmpmqcfg -m QM1 -n 'APP.*' -o 1line",
		Args: cmdutil.Exactly(0),
	}
	data := cmdutil.DataFlag(cmd)
	flags := cmd.Flags()
	flags.StringVarP(&r.qmgr, "qmgr", "m", "", "queue manager (optional if only one runs)")
	flags.StringVarP(&r.name, "name", "n", "*", "only objects whose names match, such as APP.*")
	flags.StringVarP(&r.typ, "type", "t", "all", "only "+strings.Join(dumpWords(func(p dumpPart) string { return p.typ }), ", "))
	flags.StringVarP(&r.part, "export", "x", "all", "only "+strings.Join(dumpWords(func(p dumpPart) string { return p.export }), ", "))
	flags.StringVarP(&r.form, "output", "o", "mqsc", "mqsc, or 1line for one command a line")
	flags.BoolVarP(&r.all, "all", "a", false, "also attributes that have their default value")
	quiet := flags.BoolP("quiet", "z", false, "print no informational output")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if *quiet {
			env.Stderr = io.Discard
		}
		dir, err := env.DataDir(*data)
		if err != nil {
			return err
		}
		return r.run(cmd.Context(), dir)
	}
	return cmd
}

func dumpWords(of func(dumpPart) string) []string {
	var out []string
	for _, p := range dumpParts {
		if w := of(p); !slices.Contains(out, w) {
			out = append(out, w)
		}
	}
	return out
}

// parts returns the parts that -t and -x select.
func (r *dmpmqcfgRun) parts() ([]dumpPart, error) {
	if r.form != "mqsc" && r.form != "1line" {
		return nil, cmdutil.Usagef("dmpmqcfg: -o is mqsc or 1line, not %q", r.form)
	}
	types, exports := dumpWords(func(p dumpPart) string { return p.typ }), dumpWords(func(p dumpPart) string { return p.export })
	typ := strings.ToLower(r.typ)
	switch typ { // IBM's abbreviation, and a type that is dumped with the channels
	case "lstener":
		typ = "listener"
	case "clntconn":
		typ = "channel"
	}
	if typ != "all" && !slices.Contains(types, typ) {
		return nil, cmdutil.Usagef("dmpmqcfg: -t is all or one of %s, not %q", strings.Join(types, ", "), r.typ)
	}
	if r.part != "all" && !slices.Contains(exports, r.part) {
		return nil, cmdutil.Usagef("dmpmqcfg: -x is all or one of %s, not %q", strings.Join(exports, ", "), r.part)
	}
	return slices.DeleteFunc(slices.Clone(dumpParts), func(p dumpPart) bool {
		isOtherType := typ != "all" && p.typ != typ
		isOtherPart := r.part != "all" && p.export != r.part
		return isOtherType || isOtherPart
	}), nil
}

func (r *dmpmqcfgRun) run(ctx context.Context, data string) error {
	parts, err := r.parts()
	if err != nil {
		return err
	}
	conn, err := r.env.Connect(ctx, data, r.qmgr, "dmpmqcfg")
	if err != nil {
		return cmdutil.EngineExit(fmt.Errorf("dmpmqcfg: %w", err))
	}
	defer func() { _ = conn.Disconnect(ctx) }() // there is nothing to commit
	name, _ := conn.QMgr()
	out := &dumpWriter{w: r.env.Stdout, oneLine: r.form == "1line"}
	if !cmdutil.IsTerminalWriter(out.w) { // a backup must restore the same values
		out.w = cmdutil.Raw(out.w)
	}
	host, err := os.Hostname()
	if err != nil {
		host = "localhost"
	}
	out.printf("* Definitions of queue manager %s on %s, %s\n", name, host, time.Now().Format(time.DateTime))
	for _, p := range parts {
		if err := r.dump(ctx, conn, p, r.name, out); err != nil {
			return cmdutil.EngineExit(fmt.Errorf("dmpmqcfg: %w", err))
		}
	}
	if out.err != nil {
		return cmdutil.Failedf("dmpmqcfg: %w", out.err)
	}
	return nil
}

// dump writes the definitions of one type whose names match a pattern.
func (r *dmpmqcfgRun) dump(ctx context.Context, conn local.Conn, p dumpPart, pattern string, out *dumpWriter) error {
	text := "DISPLAY " + p.noun
	switch {
	case p.noun == "QMGR" && pattern != "*":
		return nil
	case p.noun == "QMGR", p.noun == "AUTHREC" && pattern == "*":
	case p.noun == "AUTHREC":
		text += " PROFILE(" + mqsc.Quote(pattern) + ")"
	default:
		text += "(" + mqsc.Quote(pattern) + ")"
	}
	cmd, bad := mqsc.Parse(text + " ALL")
	if bad != nil {
		return cmdutil.Usagef("-n %s: %w", pattern, bad)
	}
	res, err := conn.Command(ctx, cmd)
	switch {
	case err != nil:
		return err
	case !res.Failed:
		for _, rec := range res.Responses {
			if len(rec.Fields) > 0 {
				out.command(mqsc.Dump(p.noun, definition(rec), r.all))
			}
		}
		return nil
	case res.Responses[0].ID != "AMQ8404E": // no object matches
		return nil
	}
	// Too many objects match for one response, so split the pattern by its next letter.
	prefix, generic := strings.CutSuffix(pattern, "*")
	if !generic || (mqsc.Kept(p.noun) && p.noun != "CHANNEL") {
		return fmt.Errorf("%s: %s", text, res.Responses[0].Text)
	}
	if prefix != "" {
		if err := r.dump(ctx, conn, p, prefix, out); err != nil {
			return err
		}
	}
	for _, letter := range object.NameLetters {
		if err := r.dump(ctx, conn, p, prefix+string(letter)+"*", out); err != nil {
			return err
		}
	}
	return nil
}

// definition removes run-time values from a record. The queue manager's own listener shows the address
// from --listen, which is not part of its definition.
func definition(rec mqsc.Response) mqsc.Response {
	if slices.ContainsFunc(rec.Fields, func(f mqsc.Field) bool {
		return f.Key == "LISTENER" && slices.Equal(f.Values, []string{api.OwnListener})
	}) {
		rec.Fields = slices.DeleteFunc(rec.Fields, func(f mqsc.Field) bool { return f.Key == "IPADDR" || f.Key == "PORT" })
	}
	return rec
}

// dumpWriter writes commands, either on one line each or with one attribute per line.
type dumpWriter struct {
	w       io.Writer
	oneLine bool
	err     error
}

func (d *dumpWriter) printf(format string, args ...any) {
	if d.err == nil {
		_, d.err = fmt.Fprintf(d.w, format, args...)
	}
}

func (d *dumpWriter) command(lines []string) {
	switch {
	case len(lines) == 0:
	case d.oneLine:
		d.printf("%s\n", strings.Join(lines, " "))
	default:
		d.printf("%s\n", strings.Join(lines, " +\n   "))
	}
}
