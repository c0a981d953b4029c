package q

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"github.com/situationd/situationd/mqengine/deadletter"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/pcf"
)

// triggerFields lists the character fields of a trigger message after its identifier and version, with
// their lengths. The unnamed field is the number ApplType.
var triggerFields = []struct {
	name string
	size int
}{{"QName", 48}, {"ProcessName", 48}, {"TriggerData", 64}, {"", 4}, {"ApplId", 256}, {"EnvData", 128}, {"UserData", 128}}

// formatted writes the -df form of a message in one of MQ's own formats. It returns the data that
// remains to be printed, such as the body after a dead-letter header.
func formatted(out *bytes.Buffer, md *mqi.MD, body []byte) []byte {
	line := func(name, format string, args ...any) {
		writeField(out, headerWidth, name, fmt.Sprintf(format, args...))
	}
	if h, ok := deadletter.Parse(md, body); ok {
		fmt.Fprintln(out, "Dead-letter header")
		line("Reason", "%s", h.Reason)
		line("DestQName", "'%s'", h.DestQ)
		line("DestQMgrName", "'%s'", h.DestQMgr)
		line("Format", "'%s'", h.Format)
		line("Encoding", "%d", h.Encoding)
		line("CodedCharSetId", "%d", h.CodedCharSetId)
		line("PutApplName", "'%s'", h.PutApplName)
		line("PutDate", "%s", h.PutDate)
		line("PutTime", "%s", h.PutTime)
		was := h.Restore(*md)
		return formatted(out, &was, body[deadletter.HeaderLen:])
	}
	switch strings.TrimRight(md.Format, " ") {
	case mqi.MQFMT_EVENT, "MQADMIN", "MQPCF":
		m, err := pcf.Decode(body, md.Encoding)
		if err != nil {
			break
		}
		fmt.Fprintln(out, m)
		for i := range m.Params {
			line(strconv.Itoa(int(m.Params[i].ID)), "%s", parameterText(&m.Params[i]))
		}
		return nil
	case mqi.MQFMT_TRIGGER:
		at := 8
		if len(body) < at+676 || string(body[:4]) != "TM  " {
			break
		}
		fmt.Fprintln(out, "Trigger message")
		for _, f := range triggerFields {
			if f.name != "" {
				line(f.name, "'%s'", strings.TrimRight(string(body[at:at+f.size]), " \x00"))
			}
			at += f.size
		}
		return nil
	}
	return body
}

func parameterText(p *pcf.Param) string {
	switch {
	case len(p.Group) > 0:
		parts := make([]string, len(p.Group))
		for i := range p.Group {
			parts[i] = fmt.Sprintf("%d=%s", p.Group[i].ID, parameterText(&p.Group[i]))
		}
		return strings.Join(parts, " ")
	case len(p.Ints) > 0:
		return fmt.Sprint(p.Ints)
	case len(p.Texts) > 0:
		return "'" + strings.Join(p.Texts, "','") + "'"
	case len(p.Bytes) > 0:
		return fmt.Sprintf("%X", p.Bytes)
	case p.Text != "":
		return "'" + p.Text + "'"
	}
	return strconv.FormatInt(p.Int, 10)
}
