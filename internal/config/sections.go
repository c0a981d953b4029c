package config

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/filework"
)

func (l *loader) alertmanagers(n *yaml.Node) {
	l.list(n, "alertmanagers", func(item *yaml.Node) {
		if e := l.endpoint(item, placeAlertmanager); e.URL != "" {
			l.cfg.Alertmanagers = append(l.cfg.Alertmanagers, e)
		} else if !l.failed() {
			l.errorf(item, "missing", "", "an alertmanager has no url")
		}
	})
}

func hasURL(list []Endpoint, address string) bool {
	return slices.ContainsFunc(list, func(e Endpoint) bool { return e.URL == address })
}

// webhooks reads the HTTP settings for webhook actions.
func (l *loader) webhooks(n *yaml.Node) {
	l.cfg.Webhooks = []Endpoint{}
	l.list(n, "webhooks", func(item *yaml.Node) {
		e := l.endpoint(item, placeWebhook)
		switch {
		case e.URL == "":
			if !l.failed() {
				l.errorf(item, "missing", `write - url: "https://hooks.example.com/"`, "a webhook has no url")
			}
		case hasURL(l.cfg.Webhooks, e.URL):
			l.errorf(item, "twice", "", "%s is listed twice", e.URL)
		default:
			l.cfg.Webhooks = append(l.cfg.Webhooks, e)
		}
	})
}

func (l *loader) journal(n *yaml.Node) {
	l.mapping(n, placeJournal,
		key{"path", func(v *yaml.Node) {
			if path, ok := l.text(v, "path"); ok {
				l.cfg.Journal.Path = filepath.Clean(path)
			}
		}},
		key{"on_failure", func(v *yaml.Node) { l.choice(v, "on_failure", &l.cfg.Journal.OnFailure, "refuse", "warn") }},
		key{"log", l.boolean("log", &l.cfg.Journal.Log)},
	)
}

func (l *loader) samples(n *yaml.Node) {
	l.mapping(n, placeSamples,
		key{"keep", func(v *yaml.Node) { l.duration(v, "keep", time.Second, &l.cfg.Samples.Keep) }},
		key{"size", func(v *yaml.Node) {
			word, ok := l.text(v, "size")
			if !ok {
				return
			}
			size, ok := parseSize(word)
			if !ok {
				l.errorf(v, "range", "write for example 500MB or 2GB", "size must be off, or a whole number of MB or GB from 1MB to 9999GB, not %s", word)
				return
			}
			l.cfg.Samples.Size = size
		}},
	)
}

// sizeUnits lists the units of a size, largest first.
var sizeUnits = []struct {
	name  string
	bytes int64
}{{"GB", 1e9}, {"MB", 1e6}}

func parseSize(word string) (int64, bool) {
	if strings.EqualFold(word, "off") {
		return 0, true
	}
	for _, unit := range sizeUnits {
		if digits, ok := strings.CutSuffix(word, unit.name); ok {
			n, err := strconv.Atoi(digits)
			return int64(n) * unit.bytes, err == nil && n > 0 && n <= 9999 && digits[0] != '+'
		}
	}
	return 0, false
}

func formatSize(size int64) string {
	for _, unit := range sizeUnits {
		if size > 0 && size%unit.bytes == 0 {
			return strconv.FormatInt(size/unit.bytes, 10) + unit.name
		}
	}
	return "off"
}

// allowedPaths checks the entries of exec.allow. One that hangs must not keep the daemon from starting.
var allowedPaths filework.Group[error]

func (l *loader) exec(n *yaml.Node) {
	l.mapping(n, placeExec, key{"allow", func(v *yaml.Node) {
		l.list(v, "allow", func(item *yaml.Node) {
			text, ok := l.text(item, "a program or folder")
			if !ok {
				return
			}
			path := l.abs(text)
			err, hasEnded := allowedPaths.Read(context.Background(), path, time.Second, func() error { _, err := os.Stat(path); return err })
			if !hasEnded {
				l.warnf(item, "file", "", "the file system of %s does not answer, so its programs cannot run; check that storage", path)
			} else if err != nil {
				l.warnf(item, "file", "", "there is no file or folder %s", path)
			}
			l.cfg.ExecAllow = append(l.cfg.ExecAllow, path)
		})
	}})
}

func (l *loader) mqsc(n *yaml.Node) {
	l.mapping(n, placeMQSC, key{"allow", func(v *yaml.Node) {
		l.list(v, "allow", func(item *yaml.Node) {
			if entry, ok := l.text(item, "an MQSC verb"); ok {
				l.allowed = append(l.allowed, item)
				l.cfg.MQSCAllow = append(l.cfg.MQSCAllow, normalizeAllow(entry))
			}
		})
	}})
}

// normalizeAllow converts the verb and type in an entry of mqsc.allow to upper case. Names are case-sensitive.
func normalizeAllow(entry string) string {
	words := strings.Fields(entry)
	for i := range words[:min(2, len(words))] {
		words[i] = strings.ToUpper(words[i])
	}
	return strings.Join(words, " ")
}

// nameless lists the object types whose commands take no name.
var nameless = []string{"QMGR", "SECURITY", "CMDSERV", "CHINIT"}

// checkAllowed rejects entries of mqsc.allow that are only a verb, on IBM MQ. There, a rule may change
// only the objects that the file names.
func (l *loader) checkAllowed() {
	if !l.cfg.QueueManager.Features().Careful {
		return
	}
	for i, entry := range l.cfg.MQSCAllow {
		words := strings.Fields(entry)
		needsNoName := len(words) == 2 && slices.Contains(nameless, words[1])
		named := len(words) == 3 || needsNoName || entry == "SUSPEND" || entry == "RESUME"
		if !named {
			l.errorf(l.allowed[i], "mqsc", "write for example ALTER QLOCAL APP.*", "on IBM MQ an entry must have a verb, a type and a name or pattern, not %s", entry)
		}
	}
}

func (l *loader) connections(n *yaml.Node) {
	l.stopNode = n
	l.mapping(n, placeConnections, key{"stop", l.boolean("stop", &l.cfg.StopConnections)})
}

// checkConnections rejects connections.stop on IBM MQ, where no rule may end a connection.
func (l *loader) checkConnections() {
	if l.cfg.StopConnections && !l.cfg.QueueManager.Features().RulesStopConnections {
		l.errorf(l.stopNode, "connection", "to end a connection by hand, run: situationd stop-connection QUEUE",
			"rules cannot end connections on IBM MQ, because the application may already have committed its work outside MQ")
	}
}

func (l *loader) protect(n *yaml.Node) {
	l.mapping(n, placeProtect, key{"allow", l.boolean("allow", &l.cfg.AllowProtect)})
}

func (l *loader) limits(n *yaml.Node) {
	l.mapping(n, placeLimits,
		key{"budget", func(v *yaml.Node) { l.number(v, "budget", 1, 100000, &l.cfg.Limits.Budget) }},
		key{"breaker", func(v *yaml.Node) {
			if word, ok := l.text(v, "breaker"); ok {
				l.breaker(v, word)
			}
		}},
		key{"ledger_ttl", func(v *yaml.Node) { l.duration(v, "ledger_ttl", time.Second, &l.cfg.Limits.LedgerTTL) }},
	)
}

// breaker reads a percentage of a situation's items, or off.
func (l *loader) breaker(n *yaml.Node, word string) {
	if strings.EqualFold(word, "off") {
		l.cfg.Limits.Breaker = 0
		return
	}
	digits, percent := strings.CutSuffix(word, "%")
	share, err := strconv.Atoi(digits)
	if err != nil || !percent || share < 1 || share > 100 {
		l.errorf(n, "value", "write breaker: off, or breaker: 30%", "breaker must be off, or a share of a situation's items from 1%% to 100%%, not %s", word)
		return
	}
	l.cfg.Limits.Breaker = share
}

func (l *loader) log(n *yaml.Node) {
	l.mapping(n, placeLog,
		key{"level", func(v *yaml.Node) {
			l.choice(v, "level", &l.cfg.Log.Level, "trace", "debug", "info", "warn", "error")
		}},
		key{"format", func(v *yaml.Node) { l.choice(v, "format", &l.cfg.Log.Format, "text", "json") }},
	)
}
