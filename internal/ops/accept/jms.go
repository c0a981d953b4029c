package accept

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/xml"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// jms has the step that moves a JMS message.
type jms struct{ *run }

const (
	formatRFH2             = "MQHRF2"
	propertiesInRFH2 int32 = 33554432 // MQGMO_PROPERTIES_FORCE_MQRFH2
	inheritedCCSID   int32 = -2       // MQCCSI_INHERIT
	javaEncoding     int32 = 273      // big-endian
	utf8CCSID        int32 = 1208     // UTF-8
	bodyCCSID        int32 = 1252     // rarely a default, so a lost CCSID shows
	// replyQueue need not exist, because nothing replies.
	replyQueue = testPrefix + "REPLY"
)

// rfh2 is the fixed part of an MQRFH2. Encoding, CCSID and Format describe the data behind the header.
type rfh2 struct {
	ID                               [4]byte
	Version, Length, Encoding, CCSID int32
	Format                           [8]byte
	Flags, FolderCCSID               int32
}

// jmsRequest returns a TextMessage as IBM's classes for JMS put it.
func jmsRequest(replyQMgr string) *local.Message {
	msg := persistent("Gr\xfc\xdfe")
	md := &msg.MD
	md.MsgType = mqi.MQMT_REQUEST
	md.ReplyToQ = replyQueue
	md.ReplyToQMgr = replyQMgr
	md.Format = "MQSTR"
	md.CodedCharSetId = bodyCCSID
	md.Encoding = javaEncoding
	copy(md.CorrelId[:], "order-17")
	prependRFH2(msg, javaEncoding,
		"<mcd><Msd>jms_text</Msd><Type>order</Type></mcd>",
		"<jms><Dst>queue:///"+moveQueue+"</Dst><Rto>queue://"+replyQMgr+"/"+replyQueue+"</Rto>"+
			"<Tms>1700000000000</Tms><Cid>order-17</Cid><Dlv>2</Dlv></jms>",
		"<usr><shop>K\u00f6ln &amp; Bonn</shop><items dt='i4'>3</items></usr>")
	return msg
}

// prependRFH2 puts a header with some folders in front of a message's body.
func prependRFH2(msg *local.Message, encoding int32, folders ...string) {
	order := byteOrder(encoding)
	var data []byte
	for _, folder := range folders {
		folder += strings.Repeat(" ", (4-len(folder)%4)%4)
		data, _ = binary.Append(data, order, int32(len(folder))) // only a type of variable size fails
		data = append(data, folder...)
	}
	h := rfh2{Version: 2, Encoding: msg.MD.Encoding, CCSID: msg.MD.CodedCharSetId, FolderCCSID: utf8CCSID}
	h.Length = int32(binary.Size(h) + len(data))
	copy(h.ID[:], "RFH ")
	copy(h.Format[:], fmt.Sprintf("%-8s", msg.MD.Format))
	fixed, _ := binary.Append(nil, order, h) // likewise
	msg.Body = slices.Concat(fixed, data, msg.Body)
	msg.MD.Format = formatRFH2
	msg.MD.CodedCharSetId = utf8CCSID
	msg.MD.Encoding = encoding
}

func byteOrder(encoding int32) binary.ByteOrder {
	const integers, reversed = 0xf, 2
	if encoding&integers == reversed {
		return binary.LittleEndian
	}
	return binary.BigEndian
}

var errRFH2Length = errors.New("its lengths do not fit the message")

// jmsValues returns the values that a JMS application gets from a message, by name. IBM MQ builds the RFH2 of a moved
// message anew, so they do not depend on the number of headers, their byte order, or the layout of their folders.
func jmsValues(msg *local.Message) (map[string]string, error) {
	md := msg.MD
	body := msg.Body
	values := map[string]string{}
	for md.Format == formatRFH2 {
		var h rfh2
		order := byteOrder(md.Encoding)
		fixed, err := binary.Decode(body, order, &h)
		if err != nil || int(h.Length) < fixed || int(h.Length) > len(body) {
			return nil, errRFH2Length
		}
		if err := addFolders(values, body[fixed:h.Length], order); err != nil {
			return nil, err
		}
		body = body[h.Length:]
		md.Format, md.Encoding = strings.TrimRight(string(h.Format[:]), " \x00"), h.Encoding
		if h.CCSID != inheritedCCSID {
			md.CodedCharSetId = h.CCSID
		}
	}
	maps.Copy(values, map[string]string{
		"Format": md.Format, "CCSID": fmt.Sprint(md.CodedCharSetId), "Encoding": fmt.Sprint(md.Encoding),
		"MsgType": fmt.Sprint(md.MsgType), "ReplyToQ": md.ReplyToQ, "ReplyToQMgr": md.ReplyToQMgr,
		"CorrelId": strings.TrimRight(string(md.CorrelId[:]), "\x00"), "the body": string(body),
	})
	return values, nil
}

// element is a folder of an RFH2, or one of its properties.
type element struct {
	XMLName    xml.Name
	Type       string    `xml:"dt,attr"`
	Value      string    `xml:",chardata"`
	Properties []element `xml:",any"`
}

// addFolders adds the properties in the variable part of an RFH2 to values.
func addFolders(values map[string]string, data []byte, order binary.ByteOrder) error {
	for len(data) > 0 {
		var length uint32
		n, err := binary.Decode(data, order, &length)
		if err != nil || int64(length) > int64(len(data)-n) {
			return errRFH2Length
		}
		text := bytes.TrimRight(data[n:][:length], " \x00")
		data = data[n:][length:]
		if len(text) == 0 {
			continue
		}
		var folder element
		if err := xml.Unmarshal(text, &folder); err != nil {
			return err
		}
		for _, p := range folder.Properties {
			// The other folders have fixed types, which a header may state or omit.
			isTyped := folder.XMLName.Local == "usr" && p.Type != "" && p.Type != "string"
			if isTyped {
				p.Value += " as " + p.Type
			}
			values[p.XMLName.Local+" in "+folder.XMLName.Local] = p.Value
		}
	}
	return nil
}

// compareJMS returns an error that lists the lost and changed values. The queue manager may add properties.
func compareJMS(sent, arrived *local.Message) error {
	want, sentErr := jmsValues(sent)
	have, arrivedErr := jmsValues(arrived)
	if err := errors.Join(sentErr, arrivedErr); err != nil {
		return fmt.Errorf("the RFH2 is damaged: %w", err)
	}
	var changes []string
	for _, name := range slices.Sorted(maps.Keys(want)) {
		switch value, exists := have[name]; {
		case !exists:
			changes = append(changes, name+" is lost")
		case value != want[name]:
			changes = append(changes, fmt.Sprintf("%s is %.60q instead of %q", name, value, want[name]))
		}
	}
	if len(changes) > 0 {
		return errors.New(strings.Join(changes, ", ") + "; check the cluster channel for CONVERT(YES), PROPCTL(NONE) and exits")
	}
	return nil
}

// movedMessage moves a JMS message, and gets it as a JMS application does.
func (r jms) movedMessage(ctx context.Context) (string, error) {
	p, end, err := r.connect(ctx)
	if err != nil {
		return "", err
	}
	defer end()
	sent := jmsRequest(r.Site.Name)
	if err := r.fill(ctx, p, []*local.Message{sent}); err != nil {
		return "", err
	}
	if err := r.empty(ctx, 0); err != nil {
		return "", errors.Join(err, object{r.Site, "QLOCAL", moveQueue}.purge(ctx)) // for the next steps
	}
	arrived, err := r.awaitMessage(ctx, p.there, sent.MD.MsgId)
	if err != nil {
		return "", err
	}
	text := "the message arrived with the same body, Format, CCSID, Encoding and ReplyTo, and the same values in the folders mcd, jms and usr"
	if !bytes.Equal(sent.Body, arrived.Body) {
		text += "; its RFH2 is not identical byte for byte"
	}
	return text, compareJMS(sent, arrived)
}

// awaitMessage empties the other instance of the move queue until it has got one message.
func (r jms) awaitMessage(ctx context.Context, there local.Conn, id mqi.MsgId) (arrived *local.Message, err error) {
	options := mqi.MQGMO_NO_SYNCPOINT
	if r.Other.ParsesRFH2 {
		options |= propertiesInRFH2
	}
	err = r.until(ctx, "the message on "+r.Other.Name, func() (bool, string) {
		list, err := read(ctx, there, moveQueue, mqi.MQOO_INPUT_SHARED, options)
		if err != nil {
			return false, err.Error()
		}
		for _, msg := range list {
			if msg.MD.MsgId == id {
				arrived = msg
			}
		}
		return arrived != nil, "no message with its MsgId has arrived"
	})
	return arrived, err
}
