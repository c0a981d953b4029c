package runmqsc

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// marker is a command that runs before and after every DISPLAY command, to delimit the answers. No
// other command returns a record with only the queue manager's name.
const (
	marker      = "DISPLAY QMGR QMNAME"
	markerField = "QMNAME"
)

func isMarker(r *mqsc.Response) bool { return len(r.Fields) == 1 && r.Fields[0].Key == markerField }

// parse parses the output of runmqsc. Each byte that is not UTF-8 becomes one replacement character. That
// keeps the columns aligned, and object names are ASCII anyway.
func parse(output string) []mqsc.Response {
	responses := mqsc.ParseResponses(strings.Map(func(r rune) rune { return r }, output))
	for i := range responses {
		responses[i].Fields = withoutFalseAttribute(responses[i].Fields)
	}
	return responses
}

// withoutFalseAttribute drops a false attribute that is really the end of the preceding description. A long
// description can look like two columns. The duplicate key reveals it, because no record has an
// attribute twice.
func withoutFalseAttribute(fields []mqsc.Field) []mqsc.Field {
	next := slices.IndexFunc(fields, func(f mqsc.Field) bool { return f.Key == "DESCR" }) + 1
	if next == 0 || next == len(fields) {
		return fields
	}
	hasSameKey := func(f mqsc.Field) bool { return f.Key == fields[next].Key }
	if !slices.ContainsFunc(fields[:next], hasSameKey) && !slices.ContainsFunc(fields[next+1:], hasSameKey) {
		return fields
	}
	descr := &fields[next-1]
	descr.Values = []string{strings.Join(descr.Values, "") + ") " + strings.TrimSuffix(fields[next].String(), ")")}
	return slices.Delete(fields, next, next+1)
}

// skipToFirstMarker drops everything up to the first marker, such as notes about the terminal.
// Without a marker the queue manager hasn't answered at all.
func skipToFirstMarker(responses []mqsc.Response) (rest []mqsc.Response, hasMarker bool) {
	for i := range responses {
		if isMarker(&responses[i]) {
			return responses[i+1:], true
		}
	}
	return responses, false
}

// splitAtMarkers divides the responses of a batch at the markers, into one result for each command. rest
// holds the responses after the last marker.
func splitAtMarkers(responses []mqsc.Response, commands int) (results []mqsc.Result, rest []mqsc.Response) {
	responses, hasMarker := skipToFirstMarker(responses)
	if !hasMarker {
		return nil, responses
	}
	from := 0
	for i := range responses {
		if !isMarker(&responses[i]) {
			continue
		}
		if len(results) == commands {
			break
		}
		results = append(results, displayResult(responses[from:i]))
		from = i + 1
	}
	return results, responses[from:]
}

// displayResult builds the result of a DISPLAY command. The command has failed if it returned no object.
func displayResult(responses []mqsc.Response) mqsc.Result {
	for i := range responses {
		if len(responses[i].Fields) > 0 {
			return mqsc.Result{Responses: responses}
		}
	}
	return mqsc.Result{Failed: true, Responses: responses}
}

// changeFailed reports whether a command that changes something has failed. runmqsc exits with 0 or 10.
// Wrappers such as kubectl substitute their own codes; the severity letter of the message id then
// decides. Messages before MQ 9.1 have no such letter.
func changeFailed(exit int, responses []mqsc.Response) bool {
	if exit == mqsc.ExitOK || exit == mqsc.ExitFailed {
		return exit != mqsc.ExitOK
	}
	for i := range responses {
		if strings.HasSuffix(responses[i].ID, "I") {
			return false
		}
	}
	return true
}

// connectionErrors maps the runmqsc messages for a failed or lost connection to reason codes.
var connectionErrors = map[string]mqi.Reason{
	"AMQ8118": mqi.MQRC_Q_MGR_NAME_ERROR,
	"AMQ8145": mqi.MQRC_CONNECTION_BROKEN,
	"AMQ8146": mqi.MQRC_Q_MGR_NOT_AVAILABLE,
	"AMQ8156": mqi.MQRC_Q_MGR_QUIESCING,
	"AMQ8416": mqi.MQRC_NO_MSG_AVAILABLE,
	"AMQ8478": mqi.MQRC_STANDBY_Q_MGR,       // also a replica of Native HA
	"AMQ9202": mqi.MQRC_Q_MGR_NOT_AVAILABLE, // runmqsc -c finds no listener
}

// hexReasonCode matches the hexadecimal reason code in "IBM MQ error (7F3) has occurred."
var hexReasonCode = regexp.MustCompile(`\(([0-9A-Fa-f]{1,8})\)`)

// onlyNotAuthorized reports whether "not authorized" is the only response. If there are other responses, it
// applies to a single object.
func onlyNotAuthorized(responses []mqsc.Response) bool {
	for i := range responses {
		if strings.TrimRight(responses[i].ID, "IWEST") != "AMQ8135" {
			return false
		}
	}
	return len(responses) > 0
}

// connectionFailure finds the reason why the queue manager doesn't answer, MQRC_NONE if
// the responses have none.
func connectionFailure(responses []mqsc.Response) mqi.Reason {
	for i := range responses {
		id := strings.TrimRight(responses[i].ID, "IWEST")
		if reason, ok := connectionErrors[id]; ok {
			return reason
		}
		if m := hexReasonCode.FindStringSubmatch(responses[i].Text); id == "AMQ8101" && m != nil {
			if code, err := strconv.ParseInt(m[1], 16, 32); err == nil && code >= 2000 && code < 3000 {
				return mqi.Reason(code)
			}
		}
	}
	return mqi.MQRC_NONE
}

// joinResponses joins responses to one line.
func joinResponses(responses []mqsc.Response) string {
	lines := make([]string, 0, len(responses))
	for i := range responses {
		lines = append(lines, strings.ReplaceAll(responses[i].ID+": "+responses[i].Text, "\n", " "))
	}
	return strings.Join(lines, " ")
}
