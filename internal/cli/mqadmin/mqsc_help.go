package mqadmin

import (
	"io"
	"strings"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/mqengine/mqsc"
)

const mqscTopicsHelp = "\n\n`situationd help mqsc TOPIC` describes the MQSC of embedded queue managers. TOPIC is syntax, commands,\n" +
	"differences (from IBM MQ), a type such as QLOCAL or CHSTATUS, or an attribute such as CLWLPRTY."

// PrintMqscHelp prints a topic of the MQSC reference, for `situationd help mqsc TOPIC`.
func PrintMqscHelp(w io.Writer, words []string) error {
	topic := strings.Join(words, " ")
	text := mqsc.Help(topic)
	if text == "" {
		return cmdutil.Usagef("help mqsc: there is no topic %q; name an attribute or one of %s", topic, strings.Join(mqsc.HelpTopics(), ", "))
	}
	_, err := io.WriteString(w, text)
	return err
}
