package qmgr

import (
	"encoding/binary"

	"github.com/situationd/situationd/mqengine/mqi"
)

// Parameters (MQCA_*, MQIA_*, MQCACF_*) of events.
const (
	pcfApplType       int32 = 1    // MQIA_APPL_TYPE
	pcfTimeSinceReset int32 = 35   // MQIA_TIME_SINCE_RESET
	pcfHighDepth      int32 = 36   // MQIA_HIGH_Q_DEPTH
	pcfEnqueued       int32 = 37   // MQIA_MSG_ENQ_COUNT
	pcfDequeued       int32 = 38   // MQIA_MSG_DEQ_COUNT
	pcfBaseObjectName int32 = 2002 // MQCA_BASE_OBJECT_NAME
	pcfQMgrName       int32 = 2015 // MQCA_Q_MGR_NAME
	pcfQName          int32 = 2016 // MQCA_Q_NAME
	pcfApplName       int32 = 3024 // MQCACF_APPL_NAME
)

// Structures of PCF (MQCFT_*) and their fixed lengths.
const (
	pcfInteger int32 = 3 // MQCFT_INTEGER
	pcfString  int32 = 4 // MQCFT_STRING
	pcfEvent   int32 = 7 // MQCFT_EVENT

	pcfHeaderLen  = 36 // MQCFH_STRUC_LENGTH
	pcfIntegerLen = 16 // MQCFIN_STRUC_LENGTH
	pcfStringLen  = 20 // MQCFST_STRUC_LENGTH_FIXED
	pcfCountAt    = 32
)

// pcf is an event message in the programmable command format.
type pcf struct{ b []byte }

// newPCF starts an event message with an MQCFH. Each appended parameter increments its count.
func newPCF(command int32, reason mqi.Reason) *pcf {
	e := &pcf{b: make([]byte, 0, 256)}
	for _, v := range [...]int32{
		pcfEvent, pcfHeaderLen, 1, command, 1, 1 /* MQCFC_LAST */, int32(mqi.MQCC_WARNING), int32(reason), 0,
	} {
		e.b = appendLong(e.b, v)
	}
	return e
}

// numbered marks the message as one of several messages of the same event.
func (e *pcf) numbered(sequence, of int32) {
	const sequenceAt, controlAt = 16, 20
	binary.LittleEndian.PutUint32(e.b[sequenceAt:], uint32(sequence))
	if sequence < of {
		binary.LittleEndian.PutUint32(e.b[controlAt:], 0) // MQCFC_NOT_LAST
	}
}

func (e *pcf) count() {
	n := binary.LittleEndian.Uint32(e.b[pcfCountAt:])
	binary.LittleEndian.PutUint32(e.b[pcfCountAt:], n+1)
}

// number appends an MQCFIN. A value that is too large becomes the maximum MQLONG.
func (e *pcf) number(parameter int32, v int64) {
	e.count()
	for _, v := range [...]int32{pcfInteger, pcfIntegerLen, parameter, int32(min(v, 1<<31-1))} {
		e.b = appendLong(e.b, v)
	}
}

// text appends an MQCFST of a fixed length, which must be a multiple of four.
func (e *pcf) text(parameter int32, s string, length int) {
	e.count()
	for _, v := range [...]int32{pcfString, int32(pcfStringLen + length), parameter, nativeCCSID, int32(length)} {
		e.b = appendLong(e.b, v)
	}
	e.b = appendField(e.b, s, length)
}

func (e *pcf) bytes() []byte { return e.b }
