package transfer

import (
	"encoding/binary"
	"os"

	"github.com/situationd/situationd/mqengine/api"
)

// getLog writes the file of api.TransferReq.GetLog. One write costs far less than the second browse with which the
// daemon could learn the keys in advance.
//
// A failure must not stop the move. Its only effect is that after a crash the unit's messages look as if a reader had
// backed them out, and stay on their queue. The daemon creates the file, and reports the usual causes.
type getLog struct {
	file *os.File // nil if nothing is logged
}

func openGetLog(path string) getLog {
	if path == "" {
		return getLog{}
	}
	file, _ := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0) // see getLog
	return getLog{file}
}

func (l getLog) add(key api.MoveKey) {
	if l.file != nil {
		_ = binary.Write(l.file, binary.BigEndian, &key) // see getLog
	}
}

func (l getLog) close() {
	if l.file != nil {
		_ = l.file.Close() // see getLog
	}
}
