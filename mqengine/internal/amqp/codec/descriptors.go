package codec

// Descriptor is the numeric form of a described type.
type Descriptor uint64

// The performatives.
const (
	TypeOpen        Descriptor = 0x10
	TypeBegin       Descriptor = 0x11
	TypeAttach      Descriptor = 0x12
	TypeFlow        Descriptor = 0x13
	TypeTransfer    Descriptor = 0x14
	TypeDisposition Descriptor = 0x15
	TypeDetach      Descriptor = 0x16
	TypeEnd         Descriptor = 0x17
	TypeClose       Descriptor = 0x18
)

// The contents of performatives.
const (
	TypeError              Descriptor = 0x1d
	TypeReceived           Descriptor = 0x23
	TypeAccepted           Descriptor = 0x24
	TypeRejected           Descriptor = 0x25
	TypeReleased           Descriptor = 0x26
	TypeModified           Descriptor = 0x27
	TypeSource             Descriptor = 0x28
	TypeTarget             Descriptor = 0x29
	TypeCoordinator        Descriptor = 0x30
	TypeDeclare            Descriptor = 0x31
	TypeDischarge          Descriptor = 0x32
	TypeDeclared           Descriptor = 0x33
	TypeTransactionalState Descriptor = 0x34
)

// The frames of a login.
const (
	TypeSASLMechanisms Descriptor = 0x40
	TypeSASLInit       Descriptor = 0x41
	TypeSASLChallenge  Descriptor = 0x42
	TypeSASLResponse   Descriptor = 0x43
	TypeSASLOutcome    Descriptor = 0x44
)

// The sections of a message, in their order.
const (
	TypeHeader                Descriptor = 0x70
	TypeDeliveryAnnotations   Descriptor = 0x71
	TypeMessageAnnotations    Descriptor = 0x72
	TypeProperties            Descriptor = 0x73
	TypeApplicationProperties Descriptor = 0x74
	TypeData                  Descriptor = 0x75
	TypeSequence              Descriptor = 0x76
	TypeValue                 Descriptor = 0x77
	TypeFooter                Descriptor = 0x78
)

// TypeSelector is Apache's filter with a JMS selector.
const TypeSelector Descriptor = 0x0000468c_00000004

var descriptorsByName = map[string]Descriptor{
	"amqp:open:list":                    TypeOpen,
	"amqp:begin:list":                   TypeBegin,
	"amqp:attach:list":                  TypeAttach,
	"amqp:flow:list":                    TypeFlow,
	"amqp:transfer:list":                TypeTransfer,
	"amqp:disposition:list":             TypeDisposition,
	"amqp:detach:list":                  TypeDetach,
	"amqp:end:list":                     TypeEnd,
	"amqp:close:list":                   TypeClose,
	"amqp:error:list":                   TypeError,
	"amqp:received:list":                TypeReceived,
	"amqp:accepted:list":                TypeAccepted,
	"amqp:rejected:list":                TypeRejected,
	"amqp:released:list":                TypeReleased,
	"amqp:modified:list":                TypeModified,
	"amqp:source:list":                  TypeSource,
	"amqp:target:list":                  TypeTarget,
	"amqp:coordinator:list":             TypeCoordinator,
	"amqp:declare:list":                 TypeDeclare,
	"amqp:discharge:list":               TypeDischarge,
	"amqp:declared:list":                TypeDeclared,
	"amqp:transactional-state:list":     TypeTransactionalState,
	"amqp:sasl-mechanisms:list":         TypeSASLMechanisms,
	"amqp:sasl-init:list":               TypeSASLInit,
	"amqp:sasl-challenge:list":          TypeSASLChallenge,
	"amqp:sasl-response:list":           TypeSASLResponse,
	"amqp:sasl-outcome:list":            TypeSASLOutcome,
	"amqp:header:list":                  TypeHeader,
	"amqp:delivery-annotations:map":     TypeDeliveryAnnotations,
	"amqp:message-annotations:map":      TypeMessageAnnotations,
	"amqp:properties:list":              TypeProperties,
	"amqp:application-properties:map":   TypeApplicationProperties,
	"amqp:data:binary":                  TypeData,
	"amqp:amqp-sequence:list":           TypeSequence,
	"amqp:amqp-value:*":                 TypeValue,
	"amqp:footer:map":                   TypeFooter,
	"apache.org:selector-filter:string": TypeSelector,
}
