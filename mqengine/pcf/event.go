package pcf

import "github.com/situationd/situationd/mqengine/mqi"

// Numbers of configuration events.
const (
	reasonCreated mqi.Reason = 2367 // MQRC_CONFIG_CREATE_OBJECT
	reasonChanged mqi.Reason = 2368 // MQRC_CONFIG_CHANGE_OBJECT

	paramEventUser int32 = 3045 // MQCACF_EVENT_USER_ID
	paramQueueName int32 = 2016 // MQCA_Q_NAME
)

// QueueChange returns the queue and the user in the event of a DEFINE or ALTER. ok
// is false for every other message.
func QueueChange(m *Message) (queue, user string, ok bool) {
	name, by := m.Find(paramQueueName), m.Find(paramEventUser)
	isChange := m.Reason == reasonCreated || m.Reason == reasonChanged
	if m.Type != TypeEvent || !isChange || name == nil || by == nil {
		return "", "", false
	}
	return name.Text, by.Text, true
}
