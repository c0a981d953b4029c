package accept

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/local"
)

func TestCompareJMS_RebuiltHeader_IsNoChange(t *testing.T) {
	t.Parallel()
	const littleEndian = 546
	msg := jmsRequest("QM2")
	msg.Body, msg.MD.Format, msg.MD.CodedCharSetId = []byte("Gr\xfc\xdfe"), "MQSTR", inheritedCCSID
	prependRFH2(msg, javaEncoding, "<mcd><Type>order</Type> <Msd>jms_text</Msd></mcd>\x00", "    ", "<mqext><Arm>1</Arm></mqext>")
	msg.MD.CodedCharSetId = bodyCCSID
	prependRFH2(msg, littleEndian,
		`<usr content="properties"><items dt="i4" >3</items><shop dt='string'>K&#246;ln &amp; Bonn</shop></usr>`,
		"<jms><Dlv dt='i4'>2</Dlv><Cid>order-17</Cid><Tms dt='i8'>1700000000000</Tms></jms>",
		"<jms><Rto>queue://QM2/SITD.TEST.REPLY</Rto><Dst>queue:///SITD.TEST.MOVE</Dst></jms>")
	if err := compareJMS(jmsRequest("QM2"), msg); err != nil {
		t.Error(err)
	}
}

func TestCompareJMS_NamesEachChange(t *testing.T) {
	t.Parallel()
	replace := func(from, to string) func(*local.Message) {
		return func(m *local.Message) { m.Body = bytes.ReplaceAll(m.Body, []byte(from), []byte(to)) }
	}
	for want, change := range map[string]func(*local.Message){
		"Msd in mcd is lost":        replace("mcd>", "usr>"),
		`Cid in jms is "order-18"`:  replace("-17", "-18"),
		`items in usr is "3 as i8"`: replace("i4", "i8"),
		`Format is ""`:              replace("MQSTR", "     "),
		`CCSID is "819"`:            replace("\x04\xe4", "\x03\x33"),
		`Encoding is "546"`:         replace("\x01\x11", "\x02\x22"),
		`the body is "Gr??e"`:       replace("\xfc\xdf", "??"),
		"damaged: XML":              replace("&amp;", "&    "),
		"damaged: its lengths":      func(m *local.Message) { m.Body = m.Body[:50] },
		"lengths do not fit":        func(m *local.Message) { m.Body[36] = 0xff },
		`ReplyToQ is ""`:            func(m *local.Message) { m.MD.ReplyToQ = "" },
		`ReplyToQMgr is "QM3"`:      func(m *local.Message) { m.MD.ReplyToQMgr = "QM3" },
	} {
		msg := jmsRequest("QM2")
		change(msg)
		if err := compareJMS(jmsRequest("QM2"), msg); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
