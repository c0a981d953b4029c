package rulefile

import (
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// wantForFormulas checks the warnings of some formulas, by their codes.
func wantForFormulas(t *testing.T, formulas map[string][]string) {
	t.Helper()
	for want, list := range formulas {
		for _, source := range list {
			wantWarnings(t, "lists: {pay: [PAY.IN, 'PAY.*', 'P*']}\n"+alertOn+"'"+source+"'", want)
		}
	}
}

// wantForRules checks the warnings of some situations in flow style, without their name and severity.
func wantForRules(t *testing.T, rules map[string][]string) {
	t.Helper()
	for want, list := range rules {
		for _, keys := range list {
			wantWarnings(t, "timezone: UTC\nsituations: [{name: R, severity: minor, "+keys+"}]", want)
		}
	}
}

func TestLint_SeesEverySubexpression(t *testing.T) {
	t.Parallel()
	wantForFormulas(t, map[string][]string{
		"constant!": {
			"CURDEPTH > (QUEUE in $pay ? 10 : 1000)", `CURDEPTH > 2 * (QUEUE == "P*" ? 1 : 9)`, `CURDEPTH > max("P*" == QUEUE ? 1 : 9, 2)`,
			"let names = $pay; QUEUE not in names", "any($pay, QUEUE startsWith #)", `upper(QUEUE) == "P*"`, `QUEUE in [QMGR, "P*"]`,
			`QUEUE in {"P*": 1}`, "CURDEPTH > (CLWLRANK > 9 ? 1 : 9)", "CURDEPTH > (IPPROCS > 5 and IPPROCS < 3 ? 1 : 9)",
			`CURDEPTH > [PUT contains "X" ? 1 : 9][0]`, "any([1, 2], IPPROCS < 0)", `CURDEPTH > ({"P*": 1}[QUEUE] ?? 9)`,
			"CURDEPTH / MAXDEPTH < 20", "CURDEPTH / MAXDEPTH > 80 or MSGAGE > 60", "CHANGE(GETS) < 0", `PUT == "DISABLED" and not (PUT != "ENABLED")`, "CURDEPTH > 1 and IPPROCS < 0 and CURDEPTH < 9",
		},
		"constant": {
			"CURDEPTH > MAXDEPTH", "percent(CURDEPTH, MAXDEPTH) > 100", "true", "false and CURDEPTH > 5", "CURDEPTH >= 0 and IPPROCS == 0",
			"percent(CURDEPTH, MAXDEPTH) >= 80 and percent(CURDEPTH, MAXDEPTH) <= 100",
		},
		"remainder!": {"IPPROCS > (CURDEPTH > 80 % MAXDEPTH ? 1 : 9)"},
		"": {
			`CURDEPTH > (QUEUE startsWith "PAY." ? 10 : 1000)`, `DESCR == "a*"`, `READERS("a*") == 0`, "CURDEPTH > 2 * IPPROCS",
			`CURDEPTH > ({"a*": 1}[DESCR] ?? 9)`, "PUTS > 2_000_000_000_000", "READERS_ELSEWHERE > 150",
		},
	})
}

func TestLint_GenericNameAfterMatches(t *testing.T) {
	t.Parallel()
	for want, patterns := range map[string][]string{
		"generic-name!": {"DL*", "PAY.*", "QM?", "DLQ|BO*", "DLQ|PAY.*", "A*.IN"},
		"generic-name":  {"^DL*", "^(DL*|BO)", "^PAY[.]*", "^PAY0*1$"},
		"":              {"^DL", "^PAY.*", ".*DLQ.*", "^Q[0-9]*$", "^Q\\\\d*$", "DEADQ?$", "^A.*IN$", "^(A|PAY.*|B)$", "DL"},
	} {
		for _, pattern := range patterns {
			wantWarnings(t, alertOn+`QUEUE not matches "`+pattern+`"`, want)
		}
	}
}

func TestLint_LimitInMicroseconds(t *testing.T) {
	t.Parallel()
	wantForFormulas(t, map[string][]string{
		"unit!": {
			"QTIME > 2", "0.5 < QTIME", "QTIME > 5000", "QTIME > 2 * 60", "(QTIME ?? 0) > 2", `AVG(QTIME, "5m") > 2`, "QTIME in 2..5",
			"let limit = 2; QTIME > limit", "QTIME > ({A: 2}[QUEUE] ?? 2000000)", "QTIME > (IPPROCS > 1 ? 2000000 : 2)",
		},
		"": {"QTIME > 2000000", "QTIME > 0", "QTIME / 1e6 > 2", "(QTIME ?? 1) > 2e6", "PCTCHANGE(QTIME) > 50", "MSGAGE > 2"},
	})
	const channel = "watch: {channel: A}, formula: NETTIME > "
	wantForRules(t, map[string][]string{"unit!": {channel + "2"}, "unit": {channel + "800"}, "": {channel + "5000"}})
}

func TestTraps_PatternForASystemQueue(t *testing.T) {
	t.Parallel()
	for want, watches := range map[string][]string{
		"system-pattern!": {"'*DEAD.LETTER*'", "[A, '*DEAD*']", "'SYSTEM.DEAD.*'", "'*.TRANSMIT.*'", "['*LETTER.QUEUE'], type: local"},
		"": {
			"['*DEAD.LETTER*', SYSTEM.DEAD.LETTER.QUEUE]", "['*DEAD*', '!SYSTEM.*']", "'APP.DEAD.*'", "'*'", "'*.QUEUE'",
			"'*.TRANSMIT.*', type: transmission", "'*DEAD*', cluster: C1", "'*DEAD*', type: alias",
		},
	} {
		for _, watch := range watches {
			keys := "formula: CURDEPTH > 0, watch: {queue: " + watch + "}"
			wantForRules(t, map[string][]string{want: {"actions: [event: x], " + keys}})
			wantForRules(t, map[string][]string{"": {keys}})
		}
	}
}

func TestTraps_CureFitsTheMistake(t *testing.T) {
	t.Parallel()
	const (
		acts    = "formula: CURDEPTH > 100, actions: [event: x], watch: "
		rounded = "the value is rounded up to 0.1 s, so the lowest useful limit is 100000"
	)
	for keys, want := range map[string]string{
		acts + "{queue: 'SYSTEM.CLUSTER.TRANSMIT.*'}":  "write in watch: type: transmission",
		acts + "{queue: '*.TRANSMIT.*'}":               "write in watch: type: transmission",
		acts + "{queue: [A, 'SYSTEM.CLUSTER.TRANS*']}": "move the pattern to a rule of its own, and write in its watch: type: transmission",
		acts + "{queue: 'SYSTEM.DEAD.*'}":              "name each queue exactly",
		"watch: {queue: A}, formula: QTIME > 0.05":     rounded,
		"watch: {queue: A}, formula: QTIME > 2":        rounded + "; for 2 s, write 2000000",
		"watch: {queue: A}, formula: QTIME > 50000":    rounded + "; for 50000 ms, write 50000000",
		"watch: {channel: A}, formula: NETTIME > 2":    "for 2 s, write 2000000",
	} {
		_, problems := loadOne(keys)
		if text := string(yamlfile.FormatText(problems)); !strings.Contains(text, "= "+want+"\n") {
			t.Errorf("%s: want the cure %q, got\n%s", keys, want, text)
		}
	}
}

func TestTraps_TrendOverManySamples(t *testing.T) {
	t.Parallel()
	const long = "watch: {queue: A}, for: 10m, formula: "
	wantForRules(t, map[string][]string{
		"period!":       {`watch: {queue: A}, sample: 5m, formula: 'CHANGE(CURDEPTH, "1m") > 0'`},
		"steady-change": {long + "CHANGE(CURDEPTH) > 0, sample: 1m"},
		"steady-change!": {
			long + "CURDEPTH + CHANGE(CURDEPTH) * 180 > MAXDEPTH", long + "PUTRATE - GETRATE > 0", long + "abs(CHANGE(CURDEPTH)) > 5",
			long + "CHANGE(CURDEPTH) > 0", long + "CURDEPTH > 9 and 0 > CHANGE(CURDEPTH)", long + "PCTCHANGE(CURDEPTH) >= 5",
			long + "PUTRATE > GETRATE", long + "'let grows = CHANGE(CURDEPTH) > 0; grows'", long + "'(CHANGE(CURDEPTH) ?? 0) != 0'",
			"watch: {queue: A}, for: 30 samples, formula: CHANGE(CURDEPTH) > 0",
			"watch: {queue: A}, formula: CURDEPTH > 9, recovery: CHANGE(CURDEPTH) < 0, clear_for: 10m",
		},
		"": {
			long + "CHANGE(CURDEPTH) >= 0", long + "CHANGE(GETS) == 0", long + "CHANGE(CURDEPTH) > 0 or CURDEPTH > 9", long + "PUTRATE > 100",
			long + "CHANGE(PUTS) > 500", long + "PUTRATE > 0 and GETRATE == 0", long + `'CHANGE(CURDEPTH, "1m") > 0'`,
			long + "CHANGE(CURDEPTH) > 0, sample: 5m", "watch: {queue: A}, for: 3 samples, formula: CHANGE(CURDEPTH) > 0",
		},
	})
}

func TestLint_RulesThatCannotWork(t *testing.T) {
	t.Parallel()
	const (
		deep  = "watch: {queue: A}, formula: CURDEPTH > 100, "
		full  = "watch: {queue: A}, formula: 'percent(CURDEPTH, MAXDEPTH) > 80', "
		other = "}, {name: O, severity: minor, formula: CURDEPTH > 9, "
		room  = "watch: {queue: A}, formula: '(MAXDEPTH - CURDEPTH) / "
		start = `watch: {channel: A}, formula: STATUS == "STOPPED", actions: [{mqsc: 'START CHANNEL(${CHANNEL})'`
		moves = "actions: [{redistribute: true}]"
	)
	wantForRules(t, map[string][]string{
		"negative!":           {room + `CHANGE(CURDEPTH, "5m") * 5 < 30'`, room + `(CHANGE(CURDEPTH, "5m") / 5) < 30'`, room + "(PUTRATE - GETRATE) <= 900'"},
		"period!":             {deep + "sample: '0 6 * * *', for: 5m"},
		"never-true!":         {deep + "during: '23:58-00:03', for: 10m", deep + "served: 'Mon-Fri 08:00-18:00', sample: '0 9 * * SUN'"},
		"situation-any":       {`watch: {queue: "*"}, formula: not SITUATION("O")}, {name: O, watch: {channel: "TO.*"}, formula: MSGS > 0`},
		"attempts!":           {start + ", attempts: 3}]"},
		"constant!":           {deep + "recovery: CURDEPTH > 200", full + "recovery: 'percent(CURDEPTH, MAXDEPTH) > 90'"},
		"constant":            {deep + "recovery: false, until: {after: 1h}", deep + "recovery: CURDEPTH > 200, enabled: false"},
		"useq!":               {deep + "actions: [{priority: 0}], on_clear: [{priority: 5}]"},
		"no-way-back":         {deep + "actions: [{rank: 0}]", deep + "actions: [{priority: 0, useq: keep}]"},
		"redistribute-alone!": {deep + moves, deep + moves + other + "watch: {queue: B}, actions: [{rank: 0}], on_clear: revert"},
		"redistribute-alone":  {deep + moves + other + "watch: {queue: 'A*'}, actions: [{rank: 0}], on_clear: revert", deep + `recovery: PUT == "ENABLED", ` + moves},
		"until-never!":        {deep + "until: {situation: O}" + other + "watch: {queue: B}"},
		"until-never":         {deep + "until: {situation: O}" + other + "watch: {queue: A}, enabled: false"},
		"on-change!":          {"watch: {listener: A}, formula: PORT > 1, sample: {every: 5m, on_change: true}"},
		"max-wait!":           {deep + "sample: 5m, max_wait: 1m"},
		"": {
			deep + "recovery: CURDEPTH < 50", full + "recovery: 'percent(CURDEPTH, MAXDEPTH) < 90'", start + "}]",
			room + "CHANGE(CURDEPTH) < 30 and CHANGE(CURDEPTH) > 0'", room + "max(CHANGE(CURDEPTH), 1) < 30'", room + "PUTRATE < 30'",
			`watch: {queue: "*"}, formula: not SITUATION("O")}, {name: O, watch: {channel: TO.A}, formula: MSGS > 0`,
			"watch: {channel: A}, formula: RETRIES > 3, actions: [{stop_channel: true}, {start_channel: true}]",
			deep + "during: 'Mon-Fri 00:00-24:00', for: 2d", deep + "during: 'Sun 08:00-18:00', sample: '0 9 1 1 *'", deep + "sample: '@daily', for: 2d",
			deep + "on_clear: revert, actions: [{priority: 1}, {redistribute: true}]",
		},
	})
	wantWarnings(t, "defaults: {max_wait: 1m}\n"+alertOn+"CURDEPTH > 1\n    for: 10m", "max-wait")
}

// Each level of the formula asks twice about the next, so the check would never end without its memory.
func TestLint_NestedChoicesAreDecidedOnce(t *testing.T) {
	t.Parallel()
	source := "CHANGE(CURDEPTH) > 0"
	for range 100 {
		source = "(" + source + " ? true : false)"
	}
	wantWarnings(t, alertOn+"'"+source+"'", "")
}

func TestLoad_OneErrorHidesNoOtherFinding(t *testing.T) {
	t.Parallel()
	_, problems := loadOne("watch: {queue: A}, formula: QTIME > 2, colour: red, sample: '0 6 1 * MON'")
	if got := codesOfProblems(problems); got != "unit! unknown-key cron-days" {
		t.Errorf("got %s", got)
	}
}

func TestLoad_DerivedDefaults(t *testing.T) {
	t.Parallel()
	const (
		queue = "watch: {queue: A}, formula: "
		job   = queue + "CURDEPTH > 0, actions: [{event: x}], sample: "
		lower = queue + "IPPROCS == 0, on_clear: revert, actions: "
	)
	for keys, want := range map[string]string{
		queue + "CHANGE(CURDEPTH) > 0":                     "for: 1 sample",
		queue + "CHANGE(GETS) != 0 and IPPROCS > 0":        "for: 1 sample",
		queue + `'CHANGE(CURDEPTH, "5m") > 0', sample: 5m`: "for: 1 sample",
		queue + `'CHANGE(CURDEPTH, "5m") > 0'`:             "for: 2 samples",
		queue + "CHANGE(GETS) == 0":                        "for: 2 samples",
		queue + "CHANGE(CURDEPTH) > 0, for: 3 samples":     "for: 3 samples",
		job + "'0 2 * * SUN'":                              "act_again: every_sample",
		job + "'0 2 * * SUN', act_again: after_false":      "act_again: after_false",
		job + "'@hourly'":                                  "act_again: after_false",
		lower + "[{priority: 0}]":                          "useq: any",
		lower + "[{priority: 2}]":                          "useq: any",
		lower + "[{priority: 0, useq: keep}]":              "useq: keep",
	} {
		rules, _ := Load(yamlfile.File{Data: []byte("version: 3\nsituations: [{name: R, severity: minor, " + keys + "}]")})
		if got := rules.Settings()["R"]; !slices.Contains(got, want) {
			t.Errorf("%s lacks %s: %q", keys, want, got)
		}
	}
}

func TestTraps_ActionClearsItsOwnRule(t *testing.T) {
	t.Parallel()
	const (
		queue   = "watch: {queue: A}, formula: "
		dead    = queue + "IPPROCS == 0 and CURDEPTH > 0"
		move    = ", actions: [{priority: 0}, {redistribute: true}], on_clear: revert"
		lower   = ", actions: [{put: DISABLED}], on_clear: revert"
		full    = "watch: {queue: A}, formula: 'percent(CURDEPTH, MAXDEPTH) > 90', "
		enlarge = "actions: [{mqsc: 'ALTER QLOCAL(A) MAXDEPTH(50000)'}]"
		shrink  = ", on_clear: [{mqsc: 'ALTER QLOCAL(A) MAXDEPTH(5000)'}]"
	)
	other := func(old, replacement string) string {
		return full + strings.ReplaceAll(enlarge+shrink, old, replacement)
	}
	wantForRules(t, map[string][]string{
		"self-clearing!": {
			queue + `'IPPROCS == 0 and CURDEPTH > ({A: 5}[QUEUE] ?? (OPPROCS > 1 ? 9 : 20))'` + move, queue + "IPPROCS == 0 and CURDEPTH in 1..500" + move,
			queue + "IPPROCS == 0 and CURDEPTH >= MAXDEPTH" + move, dead + move + ", recovery: CURDEPTH < MAXDEPTH / 2",
			queue + "IPPROCS == 0 and CHANGE(CURDEPTH) > 0" + lower, queue + "PUTRATE > 0 and GETRATE == 0" + lower, queue + "IPPROCS == 0 and LPUTAGE < 60" + lower,
			dead + move, dead + move + ", recovery: CURDEPTH == 0", dead + move + ", recovery: IPPROCS > 0 or CURDEPTH < 5",
			dead + ` or GET == "DISABLED"` + move, queue + "MSGAGE > 60" + move, queue + `'READERS("a*") == 0 and (MSGAGE ?? 0) > 9'` + move,
			queue + `'PROCESSES("a") == 0 and percent(CURDEPTH, MAXDEPTH) > 5'` + move,
			dead + ", actions: [{put: DISABLED}, {redistribute: true}], on_clear: [{put: ENABLED}]",
			dead + ", actions: [{put: DISABLED}, {mqsc: CLEAR QLOCAL(A)}], on_clear: revert",
			queue + "IPPROCS > 0 and LGETAGE > 60, actions: [{rank: 0}, {stop_connection: {idle: 1m}}], on_clear: revert",
			`watch: {channel: A}, formula: STATUS == "RETRYING", actions: [{stop_channel: true}], on_clear: revert`,
			full + enlarge + shrink, other("ALTER QLOCAL(A) MAXDEPTH", "alt ql (a) maxdepth "), other("(A)", "(${QUEUE})"),
			full + enlarge + shrink + ", recovery: 'percent(CURDEPTH, MAXDEPTH) < 50'",
			`watch: {queue: A}, formula: TRIGGER == "YES", actions: [{mqsc: ALTER QLOCAL(A) NOTRIGGER}], on_clear: [{mqsc: ALTER QLOCAL(A) TRIGGER}]`,
			`watch: {queue: A}, formula: PUT == "ENABLED" and IPPROCS == 0, actions: [{put: DISABLED}], on_clear: revert`,
			`watch: {channel: A}, formula: STATUS == "RETRYING", actions: [{mqsc: STOP CHANNEL(A)}], on_clear: [{start_channel: true}]`,
		},
		"": {
			dead + move + ", recovery: IPPROCS > 0", dead + move + ", recovery: IPPROCS > 0 and CURDEPTH == 0", queue + "IPPROCS == 0" + move,
			queue + "IPPROCS == 0 or MSGAGE > 60" + move, queue + "CURDEPTH > 1000" + move, queue + `PROCESSES("a") == 0 or CURDEPTH > 1000` + move,
			dead + lower, queue + "PUTRATE > 1000" + lower, queue + "IPPROCS == 0 and PUTRATE > 0, recovery: IPPROCS > 0" + lower,
			queue + "CURDEPTH > 0 and CHANGE(CURDEPTH) >= 0 and IPPROCS == 0" + lower,
			queue + `IPPROCS == 0 and (CURDEPTH > 0 or PUT == "DISABLED"), actions: [{put: DISABLED}, {redistribute: true}], on_clear: revert`,
			queue + `IPPROCS == 0, recovery: IPPROCS > 0 and PUT == "DISABLED", actions: [{put: DISABLED}], on_clear: revert`,
			full + enlarge, full + enlarge + shrink + ", recovery: CURDEPTH < 2500", other("(A)", "(B)"),
			other("MAXDEPTH(", "DESCR(''MAXDEPTH(1)'') BOTHRESH("),
			`watch: {queue: A}, formula: PUT == "ENABLED" and IPPROCS == 0, recovery: IPPROCS > 0, actions: [{put: DISABLED}], on_clear: revert`,
			`watch: {channel: A}, formula: STATUS == "STOPPED", actions: [{start_channel: true}]`,
		},
	})
}

func TestTraps_RevertLeavesACommand(t *testing.T) {
	t.Parallel()
	for want, commands := range map[string][]string{
		"no-way-back!": {"ALTER QLOCAL(A) NOTRIGGER", "STOP CHANNEL(B)", "SUSPEND QMGR CLUSTER(C)"},
		"":             {"CLEAR QLOCAL(B)", "START CHANNEL(B)", "RESET CHANNEL(B)"},
	} {
		for _, command := range commands {
			wantForRules(t, map[string][]string{want: {"watch: {queue: A}, formula: CURDEPTH > 9, on_clear: revert, actions: [{rank: 0}, {mqsc: " + command + "}]"}})
		}
	}
}

func TestMessages_LeadToTheirCure(t *testing.T) {
	t.Parallel()
	const deep = "watch: {queue: A}, formula: CURDEPTH > 9, "
	for keys, want := range map[string]string{
		deep + "sample: '0 22 L * *'":                                           `cannot name the last day of a month`,
		deep + "maintenance: [{cron: '0 22 L * *', for: 1h}]":                   `"0 0 1 * *"`,
		deep + "sample: '0 22 * * FRI#2'":                                       "is the second Friday",
		deep + "actions: [{get: DISABLED}]":                                     `mqsc: "ALTER QLOCAL(${QUEUE}) GET(DISABLED)"`,
		deep + "actions: [{trigger: off}]":                                      `mqsc: "ALTER QLOCAL(${QUEUE}) NOTRIGGER"`,
		deep + "actions: [{clwlrank: 0}], on_clear: revert":                     "write: rank: 0",
		deep + "actions: [{mqsc: CLEAR QLOCAL(A)}], on_clear: revert":           "list the opposite command in on_clear",
		`watch: {qmgr: A}, formula: 'HOST.DISK("/var/mqm") > 90'`:               "test QMFSUSE",
		`watch: {qmgr: A}, formula: 'HOST.DISK["/var/mqm"] > 90'`:               "test QMFSUSE",
		`watch: {host: A}, formula: 'DISK("/var/mqm") > 90'`:                    "test QMFSUSE",
		`watch: {queue: A}, formula: UNCOM == "YES"`:                            "write: UNCOM > 0",
		`watch: {queue: A}, formula: UNCOM == NO and CURDEPTH > 0`:              "write: UNCOM == 0 and CURDEPTH > 0",
		`watch: {queue: A}, formula: QUEUE matches "*.DLQ"`:                     `write "[.]DLQ$"`,
		`watch: {queue: A}, formula: QUEUE matches "DL*"`:                       `write "^DL"`,
		`watch: {queue: A}, formula: PUTRATE / GETRATE > 2, for: 5m`:            `CHANGE(PUTS, "5m") > 2 * CHANGE(GETS, "5m"), and write for: 2`,
		`watch: {queue: A}, formula: 'AVG(PUTRATE, "5m") > 2'`:                  `CHANGE(PUTS, "5m")`,
		deep + "actions: [{redistribute: {to: B}}]":                             "run a program with exec",
		deep + "actions: [{event: '${MAXDEPTH * 2}'}]":                          "a text cannot contain a calculation",
		deep + "on_clear: revert":                                               "remove on_clear too",
		`watch: {queue: A}, formula: QTIME > 2`:                                 "write 2000000",
		`watch: {queue: A}, formula: CHANGE(CURDEPTH) > 0, for: 10m`:            `CHANGE(CURDEPTH, "10m") > 0`,
		`watch: {channel: A}, formula: 'COUNT(STATUS != "RUNNING", "15m") > 3'`: "cannot count events over time",
		"watch: {channel: '*', type: SVRCONN}, formula: INSTANCES > 9":          `CHLTYPE == "SVRCONN"`,
		"watch: {channel: '*', chltype: sdr}, formula: INSTANCES > 9":           `CHLTYPE == "SDR"`,
		`watch: {queue: '*'}, formula: QUEUE == "PAY.*"`:                        `QUEUE startsWith "PAY."`,
	} {
		_, problems := Load(yamlfile.File{Name: "r.yaml", Data: []byte("version: 3\nsituations: [{name: R, severity: minor, " + keys + "}]\n")})
		if len(problems) != 1 || !strings.Contains(problems[0].Message+strings.Join(problems[0].Help, "\n"), want) {
			t.Errorf("%s\nwant one finding with %s, got\n%s", keys, want, yamlfile.FormatText(problems))
		}
	}
}
