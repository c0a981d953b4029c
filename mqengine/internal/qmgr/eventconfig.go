package qmgr

import (
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

const configEventQ = "SYSTEM.ADMIN.CONFIG.EVENT"

// PCF constants of configuration events.
const (
	cmdConfigEvent int32 = 43 // MQCMD_CONFIG_EVENT

	reasonObjectCreated mqi.Reason = 2367 // MQRC_CONFIG_CREATE_OBJECT
	reasonObjectChanged mqi.Reason = 2368 // MQRC_CONFIG_CHANGE_OBJECT
	reasonObjectDeleted mqi.Reason = 2369 // MQRC_CONFIG_DELETE_OBJECT

	pcfObjectType   int32 = 1016 // MQIACF_OBJECT_TYPE
	pcfNamelistName int32 = 2010 // MQCA_NAMELIST_NAME
	pcfEventUser    int32 = 3045 // MQCACF_EVENT_USER_ID
	pcfEventQMgr    int32 = 3047 // MQCACF_EVENT_Q_MGR

	objectTypeQueue    int64 = 1 // MQOT_Q
	objectTypeNamelist int64 = 2 // MQOT_NAMELIST
)

// configured returns the queue or namelist that a command may change. It returns nil if there is none,
// or if configuration events are off.
func (k *catalog) configured(cmd *mqsc.Command) *object.Object {
	hasEvents := cmd.Kind.IsQueue() || cmd.Kind == object.Namelist
	if !k.limits.configEvents || cmd.Verb == "DISPLAY" || !hasEvents {
		return nil
	}
	return k.find(spaceOf(cmd.Kind), cmd.Name)
}

// configEvents generates the events for a command that changed a definition. before is nil for a new
// object, and after is nil for a deleted one. As in MQ, a change generates two messages: one for the old
// object and one for the new. Unlike MQ's messages, they do not contain the attributes.
func (ns *notices) configEvents(now time.Time, user string, before, after *object.Object) {
	o := after
	reason := reasonObjectChanged
	messages := int32(2)
	switch {
	case before == after:
		return
	case before == nil:
		reason, messages = reasonObjectCreated, 1
	case after == nil:
		o = before
		reason = reasonObjectDeleted
		messages = 1
	}
	if isEventQueue(o.Name) {
		return
	}
	kind, name := objectTypeQueue, pcfQName
	if o.Kind() == object.Namelist {
		kind, name = objectTypeNamelist, pcfNamelistName
	}
	for i := int32(1); i <= messages; i++ {
		e := newPCF(cmdConfigEvent, reason)
		e.numbered(i, messages)
		e.text(pcfEventUser, user, 12)
		e.text(pcfEventQMgr, ns.catalog.name, 48)
		e.number(pcfObjectType, kind)
		e.text(name, o.Name, 48)
		ns.event(now, configEventQ, e)
	}
}
