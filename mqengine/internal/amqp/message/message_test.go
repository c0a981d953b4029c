package message

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/internal/amqp/call"
	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
	"github.com/situationd/situationd/mqengine/mqi"
)

func delivered(t *testing.T, m *Message) (s sections) {
	t.Helper()
	encoded := m.Encode("QM1")
	if err := s.read(encoded.Take(nil, encoded.Len())); err != nil {
		t.Fatalf("a reader gets a malformed message: %v", err)
	}
	return s
}

// Queue managers have these bytes on their disks.
func TestStoredForms_StayReadable(t *testing.T) {
	const properties = "\x00\x53\x73\xc0\x05\x01\xa1\x02id"
	for form, c := range map[string]struct{ stored, want string }{
		"\x01": {"ab", "\x00\x53\x77\xa1\x02ab"},
		"\x02": {"ab", "\x00\x53\x75\xa0\x02ab"},
		"\x03": {"ab", "\x00\x53\x77\xa0\x02ab"},
		"\x04": {"\x00\x53\x76\x45", "\x00\x53\x76\x45"},
	} {
		s := delivered(t, &Message{
			MD: mqi.MD{PutApplType: 37}, Body: []byte(c.stored),
			Props: []mqi.Property{{Name: "mq_amqp.Sections", Type: 'x', Value: []byte(form + properties)}},
		})
		if string(s.body) != c.want || string(s.properties) != properties {
			t.Errorf("form %q gives %q and %q", form, s.properties, s.body)
		}
	}
}

func TestDecode_RefusesALaterDelivery(t *testing.T) {
	const now = 1_700_000_000_000
	delays := []codec.Value{codec.Integer(1), codec.Ulong(1 << 63), codec.Double(0.5), codec.String("5000")}
	noDelays := []codec.Value{codec.Integer(0), codec.Integer(-5000), codec.String("0"), codec.String("soon"), nil}
	times := []codec.Value{codec.Timestamp(now + 1), codec.Integer(now + 1), codec.Ulong(now + 1), codec.String("1700000000001")}
	pastTimes := []codec.Value{codec.Timestamp(now), codec.Integer(now - 1), codec.Integer(0), nil}
	for _, c := range []struct {
		names             string
		refused, accepted []codec.Value
	}{
		{"x-opt-delivery-delay AMQ_SCHEDULED_DELAY x-delay x-opt-delivery-repeat AMQ_SCHEDULED_REPEAT", delays, noDelays},
		{"x-opt-delivery-time x-opt-scheduled-enqueue-time x-qpid-not-valid-before _AMQ_SCHED_DELIVERY", times, pastTimes},
		{"x-opt-delivery-cron AMQ_SCHEDULED_CRON", []codec.Value{codec.String("0 * * * *")}, []codec.Value{codec.String(""), nil}},
		{"delay x-opt-enqueued-time", nil, times},
	} {
		for name := range strings.FieldsSeq(c.names) {
			for i, value := range slices.Concat(c.refused, c.accepted) {
				for _, section := range []codec.Value{
					codec.Describe(codec.TypeMessageAnnotations, codec.Map(codec.Symbol(name), value)),
					codec.Describe(codec.TypeApplicationProperties, codec.Map(codec.String(name), value)),
				} {
					_, _, err := Decode(section, time.UnixMilli(now))
					isRefused := err != nil && err.Condition == codec.Unsupported && strings.Contains(err.Description, name)
					if isRefused != (i < len(c.refused)) || (err != nil && !isRefused) {
						t.Errorf("%s with the value %x: %v", name, value, err)
					}
				}
			}
		}
	}
}

// Earlier releases have accepted and stored such messages.
func TestStoredDelay_IsStillDelivered(t *testing.T) {
	annotations := codec.Describe(codec.TypeMessageAnnotations, codec.Map(codec.Symbol("x-opt-delivery-delay"), codec.Integer(5000)))
	s := delivered(t, &Message{
		MD: mqi.MD{PutApplType: call.ApplType}, Body: []byte("ab"),
		Props: []mqi.Property{{Name: call.SectionsProperty, Type: 'x', Value: append([]byte{byte(formText)}, annotations...)}},
	})
	if body, _, _ := s.plainBody(); string(body) != "ab" || !bytes.Equal(s.annotations, annotations) {
		t.Errorf("the reader gets %q with the annotations %x", body, s.annotations)
	}
}

// FuzzMessage checks that an accepted message arrives with its content, and that no stored bytes break a reader.
func FuzzMessage(f *testing.F) {
	pairs := codec.Map(codec.String("n"), codec.Integer(1), codec.String("f"), codec.Double(2))
	f.Add([]byte(slices.Concat(
		codec.Composite(codec.TypeHeader, codec.Bool(true), codec.Ubyte(9), codec.Uint(1)),
		codec.Composite(codec.TypeProperties, codec.Ulong(1), nil, nil, nil, codec.String("Q@QM2"), codec.String("id")),
		codec.Describe(codec.TypeApplicationProperties, pairs), codec.Describe(codec.TypeValue, codec.String("text")), codec.Describe(codec.TypeFooter, pairs))))
	f.Add(bytes.Repeat(codec.Describe(codec.TypeData, codec.Binary([]byte{1})), 2))
	f.Fuzz(func(t *testing.T, payload []byte) {
		forged := []mqi.Property{{Name: call.SectionsProperty, Value: payload}, {Name: string(payload), Type: 'i', Value: payload}}
		delivered(t, &Message{MD: mqi.MD{PutApplType: call.ApplType, Format: formatSections}, Props: forged, Body: payload})

		m, _, err := Decode(payload, time.Unix(1, 0))
		if err != nil {
			return
		}
		delivered(t, &m)
		m.MD.PutApplType = call.ApplType
		var sent sections
		sent.read(payload)
		got := delivered(t, &m)
		body, _, _ := got.plainBody()
		if !bytes.Equal(body, m.Body) || !bytes.Equal(got.application, sent.application) || !bytes.Equal(got.fields[fieldMessageID], sent.fields[fieldMessageID]) {
			t.Fatalf("%x arrived as %+v", payload, got)
		}
	})
}
