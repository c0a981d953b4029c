package ibmmq

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// Records is the command that lists the namelists in which daemons store their state. Namelists
// stay with the queue manager when it fails over to a standby or another node, and when its data is
// copied.
var Records = Display{Noun: "NAMELIST", Name: "SITD.*"}

// ErrNotWritten is wrapped by the error for a namelist that the queue manager refused to change.
var ErrNotWritten = errors.New("refused")

const (
	loweredPrefix    = "SITD.LOWERED"
	maxNameLength    = 48 // MQ_NAMELIST_NAME_LENGTH
	maxDescrLength   = 64 // MQ_NAMELIST_DESC_LENGTH
	recordTimeLayout = "20060102.150405"
)

// Kept is the stored record of a queue, channel or queue manager that a rule took out of the balancing
// ("lowered"). It has the rule, and the attribute values before and after.
//
// It is stored as a human-readable namelist. DESCR has the rule. NAMES has the item, its kind, the
// time, and one name for each attribute:
//
//	ORDERS, ON.QUEUE, AT.20260314.060001, PUT.ENABLED.DISABLED
//
// Names cannot contain brackets, so SUSPEND(C1) is written SUSPEND%C1. If another rule than the one in DESCR
// changed an attribute, that rule's name follows the attribute, encoded as RULE.1.part, RULE.2.part and so
// on.
type Kept struct {
	// Kind is QUEUE, CHANNEL or QMGR.
	Kind, Name string
	Situation  string
	At         time.Time
	Changes    []KeptChange
	// Rules names the rule for each attribute that was changed by a rule other than Situation.
	Rules map[string]string
}

// KeptChange is the change of one attribute. Attr may have a cluster in brackets: SUSPEND(C1).
type KeptChange struct{ Attr, Before, After string }

// RuleOf returns the rule that changed an attribute.
func (k *Kept) RuleOf(attr string) string {
	if rule, ok := k.Rules[attr]; ok {
		return rule
	}
	return k.Situation
}

// Namelist returns the name of the record.
func (k *Kept) Namelist() string {
	name := loweredPrefix + "." + k.Name
	if k.Kind != "QUEUE" {
		name = loweredPrefix + "/" + k.Name
	}
	if len(name) > maxNameLength {
		return hashedName(loweredPrefix, k.Kind+" "+k.Name)
	}
	return name
}

func hashedName(prefix, key string) string {
	sum := sha256.Sum256([]byte(key))
	return prefix + "%" + hex.EncodeToString(sum[:12])
}

func (k *Kept) names() []string {
	names := []string{k.Name, "ON." + k.Kind, "AT." + k.At.UTC().Format(recordTimeLayout)}
	for _, c := range k.Changes {
		attr := strings.TrimSuffix(strings.ReplaceAll(c.Attr, "(", "%"), ")")
		names = append(names, attr+"."+c.Before+"."+c.After)
		if rule := k.RuleOf(c.Attr); rule != toDescr(k.Situation) {
			names = append(names, encodeText("RULE", rule)...)
		}
	}
	return names
}

// parseKept parses a record. It rejects any content that a daemon would not have written.
func parseKept(row map[string]string) (Kept, bool) {
	names := strings.Split(row["NAMES"], ",")
	if len(names) < 4 {
		return Kept{}, false
	}
	kind, isKind := strings.CutPrefix(names[1], "ON.")
	at, err := time.Parse("AT."+recordTimeLayout, names[2])
	k := Kept{Kind: kind, Name: names[0], Situation: strings.TrimSpace(row["DESCR"]), At: at}
	if !isKind || err != nil || k.Namelist() != row["NAMELIST"] {
		return Kept{}, false
	}
	rules := map[string]string{}
	for rest := names[3:]; len(rest) > 0; {
		c, ok := parseChange(kind, rest[0])
		if _, duplicate := rules[c.Attr]; !ok || duplicate {
			return Kept{}, false
		}
		k.Changes = append(k.Changes, c)
		rules[c.Attr], rest = decodeText("RULE", rest[1:])
		if rules[c.Attr] == "" {
			rules[c.Attr] = k.Situation
		}
	}
	k.Situation = rules[k.Changes[0].Attr]
	for attr, rule := range rules {
		if rule != k.Situation {
			if k.Rules == nil {
				k.Rules = map[string]string{}
			}
			k.Rules[attr] = rule
		}
	}
	return k, true
}

func parseChange(kind, name string) (KeptChange, bool) {
	parts := strings.Split(name, ".") // the name of a cluster may contain dots
	n := len(parts)
	if n < 3 {
		return KeptChange{}, false
	}
	attr, cluster, inCluster := strings.Cut(strings.Join(parts[:n-2], "."), "%")
	c := KeptChange{Attr: attr, Before: parts[n-2], After: parts[n-1]}
	if inCluster {
		c.Attr += "(" + cluster + ")"
	}
	valid := attributeValidators[kind+" "+attr]
	return c, valid != nil && valid(c.Before) && valid(c.After) && c.Before != c.After && inCluster == (kind == "QMGR")
}

// attributeValidators has a validator for each attribute that a daemon changes. The key is the kind and the attribute.
var attributeValidators = map[string]func(string) bool{
	"QUEUE PUT": oneOf("ENABLED", "DISABLED"), "QUEUE CLWLUSEQ": oneOf("ANY", "LOCAL", "QMGR"),
	"QUEUE CLWLRANK": between(0, 9), "QUEUE CLWLPRTY": between(0, 9),
	"CHANNEL CLWLRANK": between(0, 9), "CHANNEL CLWLPRTY": between(0, 9), "CHANNEL CLWLWGHT": between(1, 99),
	"CHANNEL STATUS": func(v string) bool { return v != "" }, "QMGR SUSPEND": oneOf("YES", "NO"),
}

func oneOf(values ...string) func(string) bool {
	return func(v string) bool { return slices.Contains(values, v) }
}

func between(minValue, maxValue int) func(string) bool {
	return func(v string) bool {
		n, err := strconv.Atoi(v)
		return err == nil && minValue <= n && n <= maxValue && strconv.Itoa(n) == v
	}
}

// KeptIn reads the records of lowered items from the answer to Records.
func KeptIn(rows []map[string]string) []Kept {
	var list []Kept
	for _, row := range rows {
		if k, ok := parseKept(row); ok {
			list = append(list, k)
		}
	}
	return list
}

// Damaged is a record that a person has edited, so that it cannot be read.
type Damaged struct {
	Namelist string
	// Kind and Name are those of the lowered item, blank if the namelist does not show them.
	Kind, Name string
	Hold       bool // it is the record of a hold
}

// DamagedIn lists the records in the answer to Records that cannot be read.
func DamagedIn(rows []map[string]string) []Damaged {
	var list []Damaged
	for _, row := range rows {
		d := Damaged{Namelist: row["NAMELIST"], Hold: strings.HasPrefix(row["NAMELIST"], holdPrefix) || isEachHold(row["NAMELIST"])}
		_, isKept := parseKept(row)
		_, isHold := parseHold(row)
		isForeign := !d.Hold && !strings.HasPrefix(d.Namelist, loweredPrefix)
		if isKept || isHold || isForeign {
			continue
		}
		first, _, _ := strings.Cut(row["NAMES"], ",")
		for _, k := range []Kept{
			{Kind: "QUEUE", Name: strings.TrimPrefix(d.Namelist, loweredPrefix+".")}, {Kind: "QUEUE", Name: first},
			{Kind: "CHANNEL", Name: strings.TrimPrefix(d.Namelist, loweredPrefix+"/")},
		} {
			if k.Namelist() == d.Namelist {
				d.Kind, d.Name = k.Kind, k.Name
			}
		}
		list = append(list, d)
	}
	return list
}

// Keep writes the record of an item, or deletes it if there are no changes.
func (c *Conn) Keep(ctx context.Context, k Kept) error {
	if len(k.Changes) == 0 {
		return c.deleteNamelist(ctx, k.Namelist())
	}
	return c.defineNamelist(ctx, k.Namelist(), k.Situation, k.names(), true)
}

func (c *Conn) defineNamelist(ctx context.Context, name, descr string, names []string, replace bool) error {
	result, err := c.runOne(ctx, withText(&mqsc.Command{Verb: "DEFINE", Noun: "NAMELIST", Name: name, Replace: replace, Params: []mqsc.Param{
		{Keyword: "NAMES", Values: names}, {Keyword: "DESCR", Values: []string{toDescr(descr)}},
	}}))
	if err == nil && result.Failed {
		return fmt.Errorf("DEFINE NAMELIST(%s) %w: %s", name, ErrNotWritten, Text(result))
	}
	return err
}

func (c *Conn) deleteNamelist(ctx context.Context, name string) error {
	result, err := c.runOne(ctx, withText(&mqsc.Command{Verb: "DELETE", Noun: "NAMELIST", Name: name}))
	if err == nil && result.Failed && !Missing(result) {
		return fmt.Errorf("DELETE NAMELIST(%s) %w: %s", name, ErrNotWritten, Text(result))
	}
	return err
}

func withText(cmd *mqsc.Command) *mqsc.Command {
	cmd.Text = cmd.String()
	return cmd
}

// toDescr fits a text into DESCR. It removes brackets, because runmqsc does not quote them.
func toDescr(text string) string {
	text = strings.Map(func(r rune) rune {
		if r == '(' || r == ')' || unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text)
	return strings.TrimSpace(truncate(text, maxDescrLength))
}

func truncate(text string, n int) string { return strings.ToValidUTF8(text[:min(len(text), n)], "") }

// escape replaces each byte that an object name cannot contain by % and two hex digits.
func escape(text string) string {
	var b strings.Builder
	for _, c := range []byte(text) {
		if 'A' <= c && c <= 'Z' || 'a' <= c && c <= 'z' || '0' <= c && c <= '9' || c == '.' || c == '/' || c == '_' {
			b.WriteByte(c)
		} else {
			fmt.Fprintf(&b, "%%%02X", c)
		}
	}
	return b.String()
}

// encodeText encodes a text of any length as object names: KEY.1.part, KEY.2.part and so on.
func encodeText(key, text string) []string {
	var names []string
	for rest := escape(text); rest != ""; {
		prefix := fmt.Sprintf("%s.%d.", key, len(names)+1)
		n := min(len(rest), maxNameLength-len(prefix))
		names = append(names, prefix+rest[:n])
		rest = rest[n:]
	}
	return names
}

// decodeText decodes the output of encodeText at the start of names, and returns the remaining
// names. Without a valid text it returns "" and all names.
func decodeText(key string, names []string) (text string, rest []string) {
	n := 0
	for ; n < len(names); n++ {
		part, ok := strings.CutPrefix(names[n], fmt.Sprintf("%s.%d.", key, n+1))
		if !ok {
			break
		}
		text += part
	}
	text, err := url.PathUnescape(text)
	if err != nil {
		return "", names
	}
	return text, names[n:]
}
