//go:build !s390x

package main

import (
	"encoding/binary"
	"math"
	"runtime"
	"unsafe"

	"github.com/situationd/situationd/mqengine/mqi"
)

// Property types (MQTYPE_*). The helper sets only some of them, but reads all.
const (
	typeBoolean int32 = 4    // MQTYPE_BOOLEAN
	typeBytes   int32 = 8    // MQTYPE_BYTE_STRING
	typeInt8    int32 = 16   // MQTYPE_INT8
	typeInt16   int32 = 32   // MQTYPE_INT16
	typeInt32   int32 = 64   // MQTYPE_INT32
	typeInt64   int32 = 128  // MQTYPE_INT64
	typeFloat32 int32 = 256  // MQTYPE_FLOAT32
	typeFloat64 int32 = 512  // MQTYPE_FLOAT64
	typeString  int32 = 1024 // MQTYPE_STRING
)

// Options of MQINQMP, and the encoding of numbers on this machine.
const (
	inquireNext        int32 = 8   // MQIMPO_INQ_NEXT
	inquireUnderCursor int32 = 16  // MQIMPO_INQ_PROP_UNDER_CURSOR
	convertValue       int32 = 32  // MQIMPO_CONVERT_VALUE
	encodingNative     int32 = 546 // MQENC_NATIVE
)

// propertiesMax bounds the properties of one message; MQ's own limit is MAXPROPL.
const propertiesMax = 10_000

func (c *connection) createHandle(h *int64) error {
	c.mho = mqmho{strucID: id("CMHO"), version: 1}
	return c.lib.call(mqcrtmh, long(c.h), pointer(&c.mho), pointer(h))
}

func (c *connection) deleteHandle(h *int64) error {
	c.mho = mqmho{strucID: id("DMHO"), version: 1}
	return c.lib.call(mqdltmh, long(c.h), pointer(h), pointer(&c.mho))
}

func newPD() mqpd { return mqpd{strucID: id("PD  "), version: 1, support: 1, copyOpts: 22} } // MQPD_DEFAULT

// setProperties creates the message handle c.set and sets the properties on it.
func (c *connection) setProperties(props []mqi.Property) error {
	if err := c.createHandle(&c.set); err != nil {
		return err
	}
	for i := range props {
		p := &props[i]
		kind, value := toLibraryValue(p)
		if kind == 0 || len(p.Name) == 0 {
			return mqi.Errorf("MQSETMP", p.Name, mqi.MQRC_PROPERTY_NAME_ERROR, "property of type %q with %d bytes", p.Type, len(p.Value))
		}
		n := copy(c.text[:], p.Name)
		c.charv = charv{ptr: unsafe.Pointer(&c.text), length: int32(n), charset: charsetUTF8}
		c.smpo = mqsmpo{strucID: id("SMPO"), version: 1, valueEncoding: encodingNative, valueCharset: charsetUTF8}
		c.pd = newPD()
		err := c.lib.call(mqsetmp, long(c.h), uintptr(c.set), pointer(&c.smpo), pointer(&c.charv), pointer(&c.pd),
			long(kind), long(int32(len(value))), uintptr(unsafe.Pointer(unsafe.SliceData(value))))
		runtime.KeepAlive(value)
		if err != nil {
			return err
		}
	}
	return nil
}

// toLibraryValue converts a property to its MQTYPE and its value in native byte order. Type 0 means
// unsupported.
func toLibraryValue(p *mqi.Property) (int32, []byte) {
	switch {
	case p.Type == 's':
		return typeString, append([]byte(nil), p.Value...)
	case p.Type == 'x':
		return typeBytes, append([]byte(nil), p.Value...)
	case p.Type == 'b' && len(p.Value) == 1:
		return typeBoolean, binary.NativeEndian.AppendUint32(nil, uint32(p.Value[0]))
	case (p.Type == 'i' || p.Type == 'f') && len(p.Value) == 8:
		kind := typeInt64
		if p.Type == 'f' {
			kind = typeFloat64
		}
		return kind, binary.NativeEndian.AppendUint64(nil, binary.BigEndian.Uint64(p.Value))
	}
	return 0, nil
}

// properties reads all properties of a message handle.
func (c *connection) properties(h int64) ([]mqi.Property, error) {
	var props []mqi.Property
	value, next := make([]byte, 256), int32(0)
	for len(props) < propertiesMax {
		c.every[0] = '%'
		c.charv = charv{ptr: unsafe.Pointer(&c.every), length: 1, charset: charsetUTF8}
		c.pd = newPD()
		c.impo = mqimpo{strucID: id("IMPO"), version: 1, options: next | convertValue, requestedEncoding: encodingNative, requestedCharset: charsetUTF8}
		c.impo.returnedName = charv{ptr: unsafe.Pointer(&c.text), size: int32(len(c.text)), charset: charsetUTF8}
		err := c.lib.call(mqinqmp, long(c.h), uintptr(h), pointer(&c.impo), pointer(&c.charv), pointer(&c.pd), pointer(&c.lib.out.kind),
			long(int32(len(value))), uintptr(unsafe.Pointer(&value[0])), pointer(&c.lib.out.length))
		switch reason := mqi.ReasonOf(err); {
		case reason == mqi.MQRC_PROPERTY_NOT_AVAILABLE:
			return props, nil
		case reason == mqi.MQRC_PROPERTY_VALUE_TOO_BIG && int(c.lib.out.length) > len(value):
			value = make([]byte, c.lib.out.length)
			next = inquireUnderCursor
			continue
		case failed(err):
			return nil, err
		}
		kind, v := toWireValue(c.lib.out.kind, value[:c.lib.out.length])
		props = append(props, mqi.Property{Name: string(c.text[:c.impo.returnedName.length]), Type: kind, Value: v})
		next = inquireNext
	}
	return props, nil
}

// toWireValue converts a property value to its form on the socket, where numbers are 8 bytes, big-endian.
func toWireValue(kind int32, value []byte) (byte, []byte) {
	integer := func(v int64) (byte, []byte) { return 'i', binary.BigEndian.AppendUint64(nil, uint64(v)) }
	float := func(v float64) (byte, []byte) {
		return 'f', binary.BigEndian.AppendUint64(nil, math.Float64bits(v))
	}
	order := binary.NativeEndian
	switch {
	case kind == typeBoolean && len(value) == 4:
		return 'b', []byte{byte(min(order.Uint32(value), 1))}
	case kind == typeInt8 && len(value) == 1:
		return integer(int64(int8(value[0])))
	case kind == typeInt16 && len(value) == 2:
		return integer(int64(int16(order.Uint16(value))))
	case kind == typeInt32 && len(value) == 4:
		return integer(int64(int32(order.Uint32(value))))
	case kind == typeInt64 && len(value) == 8:
		return integer(int64(order.Uint64(value)))
	case kind == typeFloat32 && len(value) == 4:
		return float(float64(math.Float32frombits(order.Uint32(value))))
	case kind == typeFloat64 && len(value) == 8:
		return float(math.Float64frombits(order.Uint64(value)))
	case kind == typeString:
		return 's', append([]byte(nil), value...)
	}
	return 'x', append([]byte(nil), value...)
}
