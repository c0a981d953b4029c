package message

import "github.com/situationd/situationd/mqengine/internal/amqp/codec"

// bodyForm is the way in which a stored body becomes sections again. The numbers are stored.
type bodyForm byte

const (
	formText     bodyForm = 1 // an amqp-value with a string
	formData     bodyForm = 2 // one data section
	formBinary   bodyForm = 3 // an amqp-value with a binary
	formSections bodyForm = 4 // the body holds the encoded sections
)

// The values of MQMD's Format. A client cannot choose another, so no command server can take its message for a command.
const (
	formatBytes    = ""
	formatText     = "MQSTR"
	formatSections = "MQAMQP"
)

// The positions of the fields in the properties section.
const (
	fieldMessageID = iota
	fieldUserID
	fieldTo
	fieldSubject
	fieldReplyTo
	fieldCorrelationID
	fieldContentType
	fieldContentEncoding
	fieldExpiryTime
	fieldCreationTime
	fieldGroupID
	fieldGroupSequence
	fieldReplyToGroupID
	fieldCount
)

var (
	idKinds    = []codec.Kind{codec.KindUnsigned, codec.KindUUID, codec.KindBinary, codec.KindString}
	textKinds  = []codec.Kind{codec.KindString, codec.KindSymbol}
	fieldKinds = [fieldCount][]codec.Kind{
		fieldMessageID: idKinds, fieldUserID: {codec.KindBinary}, fieldTo: textKinds, fieldSubject: textKinds,
		fieldReplyTo: textKinds, fieldCorrelationID: idKinds, fieldContentType: textKinds, fieldContentEncoding: textKinds,
		fieldExpiryTime: {codec.KindTimestamp}, fieldCreationTime: {codec.KindTimestamp},
		fieldGroupID: textKinds, fieldGroupSequence: {codec.KindUnsigned}, fieldReplyToGroupID: textKinds,
	}
)

// sections are the parts of a message, each with its descriptor. Delivery annotations are for one hop, and are dropped.
type sections struct {
	header, annotations, properties, application, footer codec.Value

	fields    [fieldCount]codec.Value // of properties
	body      []byte
	bodyCount int
}

func isBody(d codec.Descriptor) bool { return d >= codec.TypeData && d <= codec.TypeValue }

// mayFollow reports whether a section may come directly after another.
func mayFollow(next, previous codec.Descriptor) bool {
	if isBody(next) && isBody(previous) {
		return next == previous && next != codec.TypeValue
	}
	return next > previous
}

func (s *sections) read(b []byte) *codec.Error {
	var previous codec.Descriptor
	for at := 0; at < len(b); {
		section, _, err := codec.Next(b[at:])
		if err != nil {
			return err
		}
		descriptor := section.Descriptor()
		if !s.add(section) || !mayFollow(descriptor, previous) {
			return codec.Errorf(codec.DecodeError, "the message has an unknown, malformed or misplaced section at byte %d", at)
		}
		if isBody(descriptor) {
			s.body = b[at-len(s.body) : at+len(section)]
			s.bodyCount++
		}
		at += len(section)
		previous = descriptor
	}
	if s.properties == nil {
		return nil
	}
	f := s.properties.Fields()
	for i := range s.fields {
		s.fields[i] = f.Next(fieldKinds[i]...)
	}
	return f.Err
}

// add keeps a section, and reports whether its content has the right type.
func (s *sections) add(section codec.Value) bool {
	descriptor, content := section.Described()
	want := codec.KindMap
	switch descriptor {
	case codec.TypeHeader:
		s.header, want = section, codec.KindList
	case codec.TypeDeliveryAnnotations:
	case codec.TypeMessageAnnotations:
		s.annotations = section
	case codec.TypeProperties:
		s.properties, want = section, codec.KindList
	case codec.TypeApplicationProperties:
		s.application = section
	case codec.TypeData:
		want = codec.KindBinary
	case codec.TypeSequence:
		want = codec.KindList
	case codec.TypeValue:
		return true
	case codec.TypeFooter:
		s.footer = section
	default:
		return false
	}
	return content.Kind() == want || content.IsNull()
}

// Value returns the content of a message whose body is an amqp-value, or else null.
func Value(payload []byte) (codec.Value, *codec.Error) {
	var s sections
	if err := s.read(payload); err != nil || s.bodyCount != 1 {
		return nil, err
	}
	if descriptor, content := codec.Value(s.body).Described(); descriptor == codec.TypeValue {
		return content, nil
	}
	return nil, nil
}
