package rulefile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/sample"
)

// leverKeys maps the MQSC names of the attributes that an action can set to the keys of that action.
var leverKeys = map[string]string{sample.AttrRank: "rank", sample.AttrPriority: "priority", sample.AttrWeight: "weight", "CLWLUSEQ": "useq"}

// keyCures has the cures for keys that authors know from other products, by place and key.
var keyCures = map[[2]string]string{
	{placeAlert, "after"}:     "an alert fires when its rule opens; to alert later, write a second rule with the same formula and a longer \"for\"",
	{placeRedistribute, "to"}: "a move goes only to other instances of the same cluster queue; for another queue, run a program with exec",
	{placeAction, "body"}:     helpWebhookBody,
}

const helpWebhookBody = "a webhook posts JSON with id, situation, queue, edge, values and text, and text is the alert's summary\n" +
	"for a chat message, write it as alert: {summary: ...}; for another body, run a program such as curl with exec"

// withoutMQSCKeys reports the keys of a map that are names of MQSC or are in keyCures, and returns the map without them.
func (l *loader) withoutMQSCKeys(n *yaml.Node, place string) *yaml.Node {
	m := yamlfile.Follow(n)
	if m.Kind != yaml.MappingNode {
		return n
	}
	rest := *m
	rest.Content = nil
	for pair := range slices.Chunk(m.Content, 2) {
		key, value := pair[0], yamlfile.Follow(pair[1])
		help := cmp.Or(keyCures[[2]string{place, key.Value}], l.mqscKeyHelp(place, strings.ToUpper(key.Value), value.Value))
		switch {
		case help != "":
			l.Fail(l.At(key), "unknown-key", help, "%s has no key %s", place, key.Value)
		case key.Value == "webhook" && value.Kind == yaml.MappingNode && hasKey(value, "body"):
			l.Fail(l.At(key), "type", "write: webhook: https://...\n"+helpWebhookBody, "webhook must be an address, and takes no key body")
		default:
			rest.Content = append(rest.Content, pair...)
		}
	}
	if len(rest.Content) == len(m.Content) {
		return n
	}
	return &rest
}

// mqscKeyHelp returns the cure for a key that is the name of an attribute, or "" for any other key.
func (l *loader) mqscKeyHelp(place, attr, value string) string {
	const maxShown = 48
	if len(value) > maxShown {
		value = "..."
	}
	switch {
	case place == placeWatch && attr == "CHLTYPE":
		return channelTypeHelp(value)
	case place != placeAction || attr == sample.AttrPut:
		return ""
	case leverKeys[attr] != "":
		return "write: " + leverKeys[attr] + ": " + value
	case l.group == sample.GroupQueue && slices.Contains(settableQueueAttrs, attr):
		return fmt.Sprintf(`write: mqsc: "ALTER QLOCAL(${QUEUE}) %s"; undo it with the opposite command in on_clear, and add ALTER to mqsc.allow`, mqscParameter(attr, value))
	}
	return ""
}

var settableQueueAttrs = []string{
	"GET", "MAXDEPTH", "MAXMSGL", "TRIGGER", "SHARE", "DEFBIND", "DEFPRTY", "DEFPSIST", "BOTHRESH", "QDEPTHHI", "QDEPTHLO", "MONQ", "CLUSTER",
}

// mqscParameter returns an attribute with its value, as ALTER takes it.
func mqscParameter(attr, value string) string {
	value = strings.ToUpper(value)
	if attr != "TRIGGER" && attr != "SHARE" {
		return attr + "(" + value + ")"
	}
	if slices.Contains([]string{"NO", "OFF", "FALSE", sample.Disabled}, value) {
		return "NO" + attr
	}
	return attr
}

// channelTypeHelp says how to select the channels of one type.
func channelTypeHelp(value string) string {
	value = strings.ToUpper(value)
	if !slices.Contains(sample.ChannelTable.Lookup("CHLTYPE").Values, value) {
		value = "SVRCONN"
	}
	return fmt.Sprintf("to select channels by their type, write in the formula: CHLTYPE == %q and (...)", value)
}
