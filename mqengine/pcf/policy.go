package pcf

import (
	"github.com/situationd/situationd/mqengine/mqi"
)

// Numbers of Inquire Policy: the security policy of Advanced Message Security for a queue.
const (
	commandInquirePolicy int32 = 205  // MQCMD_INQUIRE_PROT_POLICY
	paramPolicyName      int32 = 2112 // MQCA_POLICY_NAME
	paramSignature       int32 = 236  // MQIA_SIGNATURE_ALGORITHM
	paramEncryption      int32 = 237  // MQIA_ENCRYPTION_ALGORITHM
)

// InquirePolicy returns the command that requests the security policy of a queue. MQ answers for every name:
// for a queue without a policy, it returns one that neither signs nor encrypts.
func InquirePolicy(queue string) *Message {
	return &Message{Type: TypeCommand, Command: commandInquirePolicy, Sequence: 1, Last: true, Params: []Param{
		{Type: TypeString, ID: paramPolicyName, Text: queue},
	}}
}

// Protects reports whether an answer to InquirePolicy has a policy that signs or
// encrypts; known is false if the answer has no policy.
func Protects(m *Message) (protected, known bool) {
	sign, encrypt := m.Find(paramSignature), m.Find(paramEncryption)
	if m.CompCode == mqi.MQCC_FAILED || sign == nil || encrypt == nil {
		return false, false
	}
	return sign.Int != 0 || encrypt.Int != 0, true
}

// NoPolicy returns the response to InquirePolicy for a queue manager without Advanced Message Security. It
// returns nil for any other command, and for the name "*", because there are no policies to list.
func NoPolicy(m *Message) *Message {
	name := m.Find(paramPolicyName)
	if m.Command != commandInquirePolicy || name == nil || name.Text == "*" {
		return nil
	}
	return &Message{Type: TypeResponse, Command: m.Command, Sequence: 1, Last: true, Params: []Param{
		{Type: TypeString, ID: paramPolicyName, Text: name.Text, Width: nameWidth},
		{Type: TypeInteger, ID: paramSignature}, {Type: TypeInteger, ID: paramEncryption},
	}}
}
