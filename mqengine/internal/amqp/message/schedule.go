package message

import (
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
)

// refuseSchedule returns an error if an annotation or a property asks for a later delivery. The message would
// otherwise arrive at once, and its sender would not know.
func (s *sections) refuseSchedule(now time.Time) *codec.Error {
	for _, section := range []codec.Value{s.annotations, s.application} {
		_, pairs := section.Described()
		for key, value := range pairs.Pairs() {
			if asksForLater(key.Text(), value, now) {
				return codec.Errorf(codec.Unsupported,
					"the message asks for a later delivery with %s, and the queue manager has no delayed delivery; send it without that when it is due", key.Text())
			}
		}
	}
	return nil
}

// asksForLater knows the names of Qpid, Artemis, ActiveMQ, Azure Service Bus and RabbitMQ.
func asksForLater(name string, value codec.Value, now time.Time) bool {
	switch name {
	case "x-opt-delivery-time", "x-opt-scheduled-enqueue-time", "x-qpid-not-valid-before", "_AMQ_SCHED_DELIVERY":
		return toNumber(value) > float64(now.UnixMilli())
	case "x-opt-delivery-delay", "AMQ_SCHEDULED_DELAY", "x-delay", "x-opt-delivery-repeat", "AMQ_SCHEDULED_REPEAT":
		return toNumber(value) > 0
	case "x-opt-delivery-cron", "AMQ_SCHEDULED_CRON":
		return value.Text() != ""
	}
	return false
}

// toNumber reads a timestamp, a number of any type, or its digits. Other values give 0.
func toNumber(v codec.Value) float64 {
	if n, err := strconv.ParseFloat(strings.TrimSpace(v.Text()), 64); err == nil {
		return n
	}
	return float64(v.Signed()) + float64(v.Unsigned()) + v.Float() // at most one of them is not 0
}
