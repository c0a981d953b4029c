package pcf

import "github.com/situationd/situationd/mqengine/mqi"

// Reason codes for "nothing found".
const (
	ReasonNoChannelStatus  mqi.Reason = 3065 // MQRCCF_CHL_STATUS_NOT_FOUND
	ReasonConnection       mqi.Reason = 3174 // MQRCCF_CONNECTION_ID_ERROR
	ReasonNoneFound        mqi.Reason = 3200 // MQRCCF_NONE_FOUND
	ReasonNoListenerStatus mqi.Reason = 3250 // MQRCCF_LSTR_STATUS_NOT_FOUND
)

// Reason codes of inquiries with a wrong parameter.
const (
	reasonInstanceType mqi.Reason = 3064 // MQRCCF_CHL_INST_TYPE_ERROR
	reasonFilter       mqi.Reason = 3150 // MQRCCF_FILTER_ERROR
)

// reasons pairs MQSC messages with reason codes. A message may have several codes and a code several messages;
// lookups use the first matching pair.
var reasons = []struct {
	id     string
	reason mqi.Reason
}{
	{"AMQ8147E", mqi.MQRC_UNKNOWN_OBJECT_NAME}, {"AMQ8147E", 3312}, {"AMQ8147E", mqi.MQRCCF_CHANNEL_NOT_FOUND}, {"AMQ8147E", ReasonNoneFound},
	{"AMQ8147E", ReasonConnection}, {"AMQ8147E", 4091}, {"AMQ8147E", 4097}, {"AMQ8147E", 4099},
	{"AMQ8420I", ReasonNoChannelStatus}, {"AMQ8147E", ReasonNoListenerStatus}, {"AMQ8147E", 3252},
	{"AMQ8135E", mqi.MQRC_NOT_AUTHORIZED}, {"AMQ8149S", mqi.MQRC_OBJECT_DAMAGED},
	{"AMQ8150E", mqi.MQRCCF_OBJECT_ALREADY_EXISTS}, {"AMQ8226E", 4042}, {"AMQ8143E", mqi.MQRC_Q_NOT_EMPTY},
	{"AMQ8148E", mqi.MQRCCF_OBJECT_OPEN}, {"AMQ8148E", mqi.MQRC_OBJECT_IN_USE}, {"AMQ8151E", 4002}, {"AMQ8138E", mqi.MQRC_Q_TYPE_ERROR},
	{"AMQ8146E", mqi.MQRC_Q_MGR_NOT_AVAILABLE}, {"AMQ8118E", mqi.MQRC_Q_MGR_NAME_ERROR},
	{"AMQ9514E", mqi.MQRCCF_CHANNEL_IN_USE}, {"AMQ9519E", mqi.MQRCCF_CHANNEL_NOT_FOUND}, {"AMQ9533W", mqi.MQRCCF_CHANNEL_NOT_ACTIVE},
	{"AMQ8730E", 3249}, {"AMQ8731E", 3234}, {"AMQ8416E", mqi.MQRC_NO_MSG_AVAILABLE},
	{"AMQ8405I", 3097}, {"AMQ8410E", 3097}, {"AMQ8411E", 3017}, {"AMQ8412E", 3229}, {"AMQ8413E", 3011}, {"AMQ8421E", 3228},
	{"AMQ8424E", mqi.MQRC_OBJECT_NAME_ERROR}, {"AMQ8425E", mqi.MQRCCF_ATTR_VALUE_ERROR}, {"AMQ8427I", 3097}, {"AMQ8426I", ReasonCommand},
	{"AMQ8432E", 3089}, {"AMQ8433E", 3088}, {"AMQ8434E", mqi.MQRC_CLUSTER_RESOURCE_ERROR}, {"AMQ8442E", mqi.MQRCCF_CLUSTER_Q_USAGE_ERROR},
}

// ReasonOf returns the reason code for the MQSC message id of a failed command.
func ReasonOf(id string) mqi.Reason {
	for _, r := range reasons {
		if r.id == id {
			return r.reason
		}
	}
	return mqi.MQRCCF_COMMAND_FAILED
}

// MessageOf returns the MQSC message id for a reason code, or AMQ8404E if there is no specific one.
func MessageOf(reason mqi.Reason) string {
	for _, r := range reasons {
		if r.reason == reason {
			return r.id
		}
	}
	return "AMQ8404E"
}
