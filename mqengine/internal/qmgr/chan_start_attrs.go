package qmgr

import (
	"strings"

	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// startOnlyAttrs lists the channel attributes that take effect only when a channel starts.
// As in MQ, a running channel keeps the old values.
var startOnlyAttrs = []string{"CERTLABL", "CONNAME", "SSLCAUTH", "SSLCIPH", "SSLPEER"}

// noteRestartNeeded appends to a command's reply the changed attributes that a running channel does not use yet.
// Otherwise an administrator who sets up TLS would think that the channel is already protected.
func (cc *clusterCommands) noteRestartNeeded(res mqsc.Result, old, o *object.Object) mqsc.Result {
	sender := cc.channels.senders[o.Name]
	isSending := sender != nil && sender.linked()
	isRunning := isSending || len(cc.channels.receiversOf(o.Name)) > 0
	if !o.Kind().IsChannel() || !isRunning {
		return res
	}
	var changed []string
	for _, keyword := range startOnlyAttrs {
		if o.Has(keyword) && old.Has(keyword) && o.Str(keyword) != old.Str(keyword) {
			changed = append(changed, keyword)
		}
	}
	if len(changed) == 0 {
		return res
	}
	res.Responses[0].Text += " " + o.Name + " is running and uses " + strings.Join(changed, ", ") +
		" when it is started again: STOP CHANNEL and START CHANNEL at the sending end."
	return res
}
