package mqengine

import (
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
)

// Appl describes the application that connects, as DISPLAY CONN shows it. With this alias and Message, a test that
// puts and gets needs only this package and mqi.
type Appl = api.Appl

// Message is a message with its body, as used by MQGET and MQPUT.
type Message = local.Message
