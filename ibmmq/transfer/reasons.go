package transfer

import (
	"errors"

	"github.com/situationd/situationd/mqengine/mqi"
)

// tookEffect reports whether a get or put succeeded, with or without a warning. The warning for
// a short buffer is the exception: the message stays on its queue.
func tookEffect(err error) bool {
	var e *mqi.Error
	isWarning := errors.As(err, &e) && e.CompCode == mqi.MQCC_WARNING
	return err == nil || (isWarning && e.Reason != mqi.MQRC_TRUNCATED_MSG_FAILED)
}

// isTooLong reports whether a call failed because its message is too long. MQRC_DATA_LENGTH_ERROR means
// that the message exceeds the limit of a client channel.
func isTooLong(r mqi.Reason) bool {
	switch r {
	case mqi.MQRC_MSG_TOO_BIG_FOR_Q, mqi.MQRC_MSG_TOO_BIG_FOR_Q_MGR, mqi.MQRC_MSG_TOO_BIG_FOR_CHANNEL,
		mqi.MQRC_DATA_LENGTH_ERROR, mqi.MQRC_BUFFER_LENGTH_ERROR, mqi.MQRC_TRUNCATED_MSG_FAILED:
		return true
	default:
		return false
	}
}

// Faults of message headers and properties, which only IBM MQ reports.
const (
	reasonHeader           mqi.Reason = 2142 // MQRC_HEADER_ERROR
	reasonXQH              mqi.Reason = 2260 // MQRC_XQH_ERROR
	reasonDLH              mqi.Reason = 2141 // MQRC_DLH_ERROR
	reasonMDE              mqi.Reason = 2248 // MQRC_MDE_ERROR
	reasonRFH              mqi.Reason = 2334 // MQRC_RFH_ERROR
	reasonRFHString        mqi.Reason = 2335 // MQRC_RFH_STRING_ERROR
	reasonRFHRestricted    mqi.Reason = 2527 // MQRC_RFH_RESTRICTED_FORMAT_ERR
	reasonPropertiesTooBig mqi.Reason = 2478 // MQRC_PROPERTIES_TOO_BIG
)

// isMessageFault reports whether a call failed because of its message, so that the next message
// may succeed.
func isMessageFault(r mqi.Reason) bool {
	switch r {
	case mqi.MQRC_EXPIRY_ERROR, mqi.MQRC_FEEDBACK_ERROR, mqi.MQRC_FORMAT_ERROR, mqi.MQRC_MD_ERROR, mqi.MQRC_MISSING_REPLY_TO_Q,
		mqi.MQRC_MSG_FLAGS_ERROR, mqi.MQRC_MSG_TYPE_ERROR, mqi.MQRC_PERSISTENT_NOT_ALLOWED, mqi.MQRC_PRIORITY_ERROR,
		mqi.MQRC_REPORT_OPTIONS_ERROR, mqi.MQRC_RFH_FORMAT_ERROR, mqi.MQRC_PROPERTY_NAME_ERROR, mqi.MQRC_CONTEXT_NOT_AVAILABLE,
		reasonHeader, reasonXQH, reasonDLH, reasonMDE, reasonRFH, reasonRFHString, reasonRFHRestricted, reasonPropertiesTooBig:
		return true
	default:
		return isTooLong(r)
	}
}
