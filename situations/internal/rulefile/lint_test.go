package rulefile

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/situations/yamlfile"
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
		"constant": {
			"CURDEPTH > (QUEUE in $pay ? 10 : 1000)", `CURDEPTH > 2 * (QUEUE == "P*" ? 1 : 9)`, `CURDEPTH > max("P*" == QUEUE ? 1 : 9, 2)`,
			"let names = $pay; QUEUE not in names", "any($pay, QUEUE startsWith #)", `upper(QUEUE) == "P*"`, `QUEUE in [QMGR, "P*"]`,
			`QUEUE in {"P*": 1}`, "CURDEPTH > (CLWLRANK > 9 ? 1 : 9)", "CURDEPTH > (IPPROCS > 5 and IPPROCS < 3 ? 1 : 9)",
			`CURDEPTH > [PUT contains "X" ? 1 : 9][0]`, "any([1, 2], IPPROCS < 0)", "CURDEPTH > 1 and IPPROCS < 0 and CURDEPTH < 9",
		},
		"remainder": {"IPPROCS > (CURDEPTH > 80 % MAXDEPTH ? 1 : 9)"},
		"":          {`CURDEPTH > (QUEUE startsWith "PAY." ? 10 : 1000)`, `DESCR == "a*"`, `READERS("a*") == 0`, "CURDEPTH > 2 * IPPROCS"},
	})
}

func TestLint_GenericNameAfterMatches(t *testing.T) {
	t.Parallel()
	for want, patterns := range map[string][]string{
		"generic-name": {"DL*", "^DL*", "PAY.*", "QM?", "DLQ|BO*", "DLQ|PAY.*", "^(DL*|BO)", "^PAY[.]*", "A*.IN"},
		"":             {"^DL", "^PAY.*", ".*DLQ.*", "^Q[0-9]*$", "^Q\\\\d*$", "DEADQ?$", "^A.*IN$", "^(A|PAY.*|B)$", "DL"},
	} {
		for _, pattern := range patterns {
			wantWarnings(t, alertOn+`QUEUE not matches "`+pattern+`"`, want)
		}
	}
}

func TestLint_LimitInMicroseconds(t *testing.T) {
	t.Parallel()
	wantForFormulas(t, map[string][]string{
		"unit": {
			"QTIME > 2", "0.5 < QTIME", "QTIME > 5000", "QTIME > 2 * 60", "(QTIME ?? 0) > 2", `AVG(QTIME, "5m") > 2`, "QTIME in 2..5",
			"let limit = 2; QTIME > limit", "QTIME > ({A: 2}[QUEUE] ?? 2000000)", "QTIME > (IPPROCS > 1 ? 2000000 : 2)",
		},
		"": {"QTIME > 2000000", "QTIME > 0", "QTIME / 1e6 > 2", "(QTIME ?? 1) > 2e6", "PCTCHANGE(QTIME) > 50", "MSGAGE > 2"},
	})
	wantForRules(t, map[string][]string{"unit": {"watch: {channel: A}, formula: NETTIME > 2"}, "": {"watch: {channel: A}, formula: NETTIME > 5000"}})
}

func TestTraps_PatternForASystemQueue(t *testing.T) {
	t.Parallel()
	for want, watches := range map[string][]string{
		"system-pattern": {"'*DEAD.LETTER*'", "[A, '*DEAD*']", "'SYSTEM.DEAD.*'", "'*.TRANSMIT.*'", "['*LETTER.QUEUE'], type: local"},
		"": {
			"['*DEAD.LETTER*', SYSTEM.DEAD.LETTER.QUEUE]", "['*DEAD*', '!SYSTEM.*']", "'APP.DEAD.*'", "'*'", "'*.QUEUE'",
			"'*.TRANSMIT.*', type: transmission", "'*DEAD*', cluster: C1", "'*DEAD*', type: alias",
		},
	} {
		for _, watch := range watches {
			wantForRules(t, map[string][]string{want: {"formula: CURDEPTH > 0, watch: {queue: " + watch + "}"}})
		}
	}
}

func TestTraps_TrendOverManySamples(t *testing.T) {
	t.Parallel()
	const long = "watch: {queue: A}, for: 10m, formula: "
	wantForRules(t, map[string][]string{
		"steady-change": {
			long + "CHANGE(CURDEPTH) > 0", long + "CURDEPTH > 9 and 0 > CHANGE(CURDEPTH)", long + "PCTCHANGE(CURDEPTH) >= 5",
			long + "PUTRATE > GETRATE", long + "'let grows = CHANGE(CURDEPTH) > 0; grows'", long + "'(CHANGE(CURDEPTH) ?? 0) != 0'",
			"watch: {queue: A}, for: 30 samples, formula: CHANGE(CURDEPTH) > 0",
			"watch: {queue: A}, formula: CURDEPTH > 9, recovery: CHANGE(CURDEPTH) < 0, clear_for: 10m",
		},
		"": {
			long + "CHANGE(CURDEPTH) >= 0", long + "CHANGE(GETS) == 0", long + "CHANGE(CURDEPTH) > 0 or CURDEPTH > 9", long + "PUTRATE > 100",
			long + "CHANGE(CURDEPTH) > 0, sample: 5m", "watch: {queue: A}, for: 3 samples, formula: CHANGE(CURDEPTH) > 0",
		},
	})
}

func TestTraps_CronRuleStaysOpen(t *testing.T) {
	t.Parallel()
	const at = "watch: {queue: A}, formula: CURDEPTH > 0, sample: "
	wantForRules(t, map[string][]string{
		"cron-end": {at + "'0 22 31 * *', recovery: CURDEPTH == 0", at + "'*/5 8-17 * * 1-5'", at + "'0 8-17 * * *'", at + "'* * * * 1-5'"},
		"": {
			at + "'0 6 * * *'", at + "'0 6,18 * * *'", at + "'*/5 * * * *', recovery: CURDEPTH == 0", at + "'@hourly', recovery: CURDEPTH == 0",
			at + "'0 22 31 * *', recovery: CURDEPTH == 0, until: {after: 3h}", at + "5m, during: 'Mon-Fri 08:00-18:00'",
		},
	})
}

func TestTraps_WindowEndsAfterHours(t *testing.T) {
	t.Parallel()
	const (
		hours   = "'Mon-Fri 08:00-18:00', watch: {queue: A}, formula: IPPROCS == 0, maintenance: [{suppress: notify, "
		holiday = hours + "cron: '0 0 24 12 *', for: 24h}]"
	)
	wantForRules(t, map[string][]string{
		"after-hours": {"served: " + holiday, "served: " + hours + "cron: '0 17 * * FRI', for: 2h}]"},
		"":            {"during: " + holiday, "served: " + hours + "cron: '0 3 * * SUN', for: 2h}]", "served: " + hours + "cron: '0 12 * * *', for: 1h}]"},
	})
}

func TestTraps_ActionClearsItsOwnRule(t *testing.T) {
	t.Parallel()
	const (
		full    = "watch: {queue: A}, formula: 'percent(CURDEPTH, MAXDEPTH) > 90', "
		enlarge = "actions: [{mqsc: 'ALTER QLOCAL(A) MAXDEPTH(50000)'}]"
		shrink  = ", on_clear: [{mqsc: 'ALTER QLOCAL(A) MAXDEPTH(5000)'}]"
	)
	other := func(old, replacement string) string {
		return full + strings.ReplaceAll(enlarge+shrink, old, replacement)
	}
	wantForRules(t, map[string][]string{
		"self-clearing": {
			full + enlarge + shrink, other("ALTER QLOCAL(A) MAXDEPTH", "alt ql (a) maxdepth "), other("(A)", "(${QUEUE})"),
			full + enlarge + shrink + ", recovery: 'percent(CURDEPTH, MAXDEPTH) < 50'",
			`watch: {queue: A}, formula: TRIGGER == "YES", actions: [{mqsc: ALTER QLOCAL(A) NOTRIGGER}], on_clear: [{mqsc: ALTER QLOCAL(A) TRIGGER}]`,
			`watch: {queue: A}, formula: PUT == "ENABLED" and IPPROCS == 0, actions: [{put: DISABLED}], on_clear: revert`,
			`watch: {channel: A}, formula: STATUS == "RETRYING", actions: [{mqsc: STOP CHANNEL(A)}], on_clear: [{start_channel: true}]`,
		},
		"": {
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
		"no-way-back": {"ALTER QLOCAL(A) NOTRIGGER", "STOP CHANNEL(B)", "SUSPEND QMGR CLUSTER(C)"},
		"":            {"CLEAR QLOCAL(B)", "START CHANNEL(B)", "RESET CHANNEL(B)"},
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
		deep + "sample: '0 22 * * FRI#2'":                                       "or each such weekday",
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
		`watch: {queue: A}, formula: QTIME > 2`:                                 "write 2000000",
		`watch: {queue: A}, formula: CHANGE(CURDEPTH) > 0, for: 10m`:            "sample: 5m, and for: 2 samples",
		`watch: {channel: A}, formula: 'COUNT(STATUS != "RUNNING", "15m") > 3'`: "cannot count events over time",
		"watch: {channel: '*', type: SVRCONN}, formula: INSTANCES > 9":          `CHLTYPE == "SVRCONN"`,
		"watch: {channel: '*', chltype: sdr}, formula: INSTANCES > 9":           `CHLTYPE == "SDR"`,
		`watch: {queue: '*'}, formula: PUT == "DISABLED" or CURDEPTH > 900`:     "type: [local, alias, transmission]",
	} {
		_, problems := Load(yamlfile.File{Name: "r.yaml", Data: []byte("version: 3\nsituations: [{name: R, severity: minor, " + keys + "}]\n")})
		if len(problems) != 1 || !strings.Contains(problems[0].Message+strings.Join(problems[0].Help, "\n"), want) {
			t.Errorf("%s\nwant one finding with %s, got\n%s", keys, want, yamlfile.FormatText(problems))
		}
	}
}
