package ibmmq

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// Refusal describes a DISPLAY command that failed for a reason other than "nothing found". The
// requested objects may or may not exist.
type Refusal struct {
	// QMgr is the queue manager that was asked, which may be a full repository.
	QMgr string
	// Noun and Name are those of the command, as in DISPLAY CHSTATUS(*).
	Noun, Name string
	// User is the user of the connection, blank if unknown.
	User string
	// Reason is MQRC_NOT_AUTHORIZED, MQRC_OBJECT_DAMAGED, or else MQRCCF_COMMAND_FAILED.
	Reason mqi.Reason
	// Answer has the queue manager's messages on one line.
	Answer string
	// Partial is set if the answer lists some objects despite the failure. That can happen with a generic name.
	Partial bool

	failures int // messages in the answer, one for each object that failed
}

// displayNouns describes, for each DISPLAY noun, the data that it returns and the object type on which
// it needs DSP authority. Other nouns need DSP on the queue manager.
var displayNouns = map[string]struct{ data, objectType string }{
	"QUEUE": {"queues", "QUEUE"}, "QLOCAL": {"queues", "QUEUE"}, "QALIAS": {"alias queues", "QUEUE"},
	"QREMOTE": {"remote queues", "QUEUE"}, "QMODEL": {"model queues", "QUEUE"},
	"QSTATUS": {"the status of queues", "QUEUE"}, "QCLUSTER": {"instances of cluster queues", "QUEUE"},
	"CHANNEL": {"channels", "CHANNEL"}, "CHSTATUS": {"the status of channels", "CHANNEL"},
	"LISTENER": {"listeners", "LISTENER"}, "LSSTATUS": {"the status of listeners", "LISTENER"},
	"NAMELIST": {"namelists", "NAMELIST"}, "PROCESS": {"processes", "PROCESS"},
	"CLUSQMGR": {"cluster members", ""}, "CONN": {"connections", ""},
	"QMGR": {"the queue manager's attributes", ""}, "QMSTATUS": {"the queue manager's status", ""},
}

// Error names the objects, the reason and the commands that grant a missing authority.
func (r Refusal) Error() string {
	data, command := displayNouns[r.Noun].data, "DISPLAY "+r.Noun
	if data == "" {
		data = "objects"
	}
	if r.Name != "" {
		command += "(" + r.Name + ")"
	}
	if r.Partial {
		command = "a part of " + command
	}
	text := fmt.Sprintf("cannot read %s: %s on %s fails with %s", data, command, r.QMgr, r.Answer)
	if grant := r.Grant(GroupOf(r.User)); len(grant) > 0 {
		text = strings.TrimSuffix(text, ".") + "; grant it there with " + strings.Join(grant, " and ")
	}
	return text
}

// GroupOf returns the entity that a grant for a user names: the group with the user's name. Under the default
// security policy of Linux and AIX, a grant to a principal would go to its whole primary group.
// An entity in place of the user, such as PRINCIPAL('sitd'), is returned unchanged.
func GroupOf(user string) string {
	if strings.HasSuffix(user, ")") {
		return user
	}
	return "GROUP('" + cmp.Or(user, "USER") + "')"
}

// Unwrap returns the reason code, for errors.Is.
func (r Refusal) Unwrap() error { return r.Reason }

// Grant returns the MQSC commands that authorize an entity, such as GROUP('sitd'), for the inquiry.
// It returns none if the reason is not a missing authority.
func (r Refusal) Grant(entity string) []string {
	if r.Reason != mqi.MQRC_NOT_AUTHORIZED {
		return nil
	}
	grant := func(name, objectType, rights string) string {
		return fmt.Sprintf("SET AUTHREC PROFILE('%s') OBJTYPE(%s) %s AUTHADD(%s)", authorityProfile(name), objectType, entity, rights)
	}
	switch objectType := displayNouns[r.Noun].objectType; {
	case objectType == "":
		return []string{"SET AUTHREC OBJTYPE(QMGR) " + entity + " AUTHADD(CONNECT,INQ,DSP)"}
	case r.Noun == "CHANNEL" && r.Partial: // the answer includes client connections, which are a separate object type
		return []string{grant(r.Name, objectType, "DSP"), grant(r.Name, "CLNTCONN", "DSP")}
	case r.Noun == "CHSTATUS": // the status of a cluster-sender channel needs INQ on its transmission queue
		return []string{grant(r.Name, objectType, "DSP"), grant("SYSTEM.CLUSTER.TRANSMIT.*", "QUEUE", "DSP,INQ")}
	default:
		return []string{grant(r.Name, objectType, "DSP")}
	}
}

// authorityProfile converts an MQSC name to the profile of an authority record. In a profile, * does not
// match across a dot.
func authorityProfile(name string) string {
	switch {
	case name == "*", strings.HasSuffix(name, ".*"):
		return name + "*"
	case strings.HasSuffix(name, "*"):
		return name + ".**"
	}
	return name
}

// hides reports whether the refusal leaves an object unknown. listed is set if the answer has
// a record of the object.
func (r *Refusal) hides(object string, listed bool) bool {
	return Covers(r.Name, object) && (!r.Partial || !listed)
}

// Read returns the rows of the answer to a DISPLAY command. "Nothing found" is not an error. Any
// other failure is returned as a *Refusal, together with the rows of the objects that did not fail.
func Read(qmgr string, cmd *mqsc.Command, result mqsc.Result) ([]map[string]string, error) {
	if r := RefusalOf(qmgr, cmd, result); r != nil {
		return Rows(result), r
	}
	return Rows(result), nil
}

// Bounds of Refusal.Answer: a generic name can fail once for each of thousands of objects.
const (
	maxMessages     = 3
	maxAnswerLength = 400
)

// RefusalOf returns the failure in the answer to a DISPLAY command, or nil if the answer
// lists every object that exists.
func RefusalOf(qmgr string, cmd *mqsc.Command, result mqsc.Result) *Refusal {
	r := Refusal{QMgr: qmgr, Noun: cmd.Noun, Name: cmd.Name, Reason: mqi.MQRCCF_COMMAND_FAILED}
	r.Partial = slices.ContainsFunc(result.Responses, func(response mqsc.Response) bool { return len(response.Fields) > 0 })
	var messages mqsc.Result
	hasMessage := false
	for i := range result.Responses {
		response := &result.Responses[i]
		if len(response.Fields) > 0 {
			continue
		}
		hasMessage = true
		id := withoutSeverity(response.ID)
		isInformation := r.Partial && !result.Failed && strings.HasSuffix(response.ID, "I")
		if notFoundIDs[id] || isInformation {
			continue
		}
		r.failures++
		if reason, ok := reasonByID[id]; ok && r.Reason != mqi.MQRC_NOT_AUTHORIZED {
			r.Reason = reason
		}
		if len(messages.Responses) < maxMessages && !slices.ContainsFunc(messages.Responses, func(m mqsc.Response) bool { return m.ID == response.ID }) {
			messages.Responses = append(messages.Responses, *response)
		}
	}
	if r.failures == 0 && (hasMessage || !result.Failed) {
		return nil
	}
	r.Answer = truncate(Text(messages), maxAnswerLength)
	if r.failures == 0 {
		r.Answer = "no reason"
	}
	return &r
}

// notFoundIDs lists the message ids for "nothing found". It omits the severity letter, which older releases lack.
var notFoundIDs = map[string]bool{
	"AMQ8147": true, // object
	"AMQ8420": true, // channel status
	"AMQ8461": true, // connection
	"AMQ8565": true, // queue status
}

// reasonByID maps message ids to reason codes, for the failures that have a specific remedy.
var reasonByID = map[string]mqi.Reason{"AMQ8135": mqi.MQRC_NOT_AUTHORIZED, "AMQ8149": mqi.MQRC_OBJECT_DAMAGED}

// Missing reports whether a result means that the object does not exist, without any other
// error that could hide one.
func Missing(result mqsc.Result) bool {
	return len(result.Responses) > 0 &&
		!slices.ContainsFunc(result.Responses, func(r mqsc.Response) bool { return !notFoundIDs[withoutSeverity(r.ID)] })
}

// withoutSeverity is the id of a message without its severity.
func withoutSeverity(id string) string { return strings.TrimRight(id, "IWEST") }

// GrantDisplay returns the MQSC command that allows the connection's user to display the queues under a generic name.
func (c *Conn) GrantDisplay(generic string) string {
	return Refusal{Noun: "QUEUE", Name: generic, Reason: mqi.MQRC_NOT_AUTHORIZED}.Grant(GroupOf(c.opt.User))[0]
}
