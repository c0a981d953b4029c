package apitype

import (
	"github.com/situationd/situationd/internal/mover/trail"
)

// MessageMoves lists the moves of a message off one queue manager.
type MessageMoves struct {
	QMgr string `json:"qmgr"`
	ID   string `json:"id"` // the MsgId or CorrelId of the search
	trail.Found
}
