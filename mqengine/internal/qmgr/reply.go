package qmgr

import (
	"github.com/situationd/situationd/mqengine/mqi"
)

// Reply answers a Call. Result's type depends on the request; nil where there is none.
type Reply struct {
	Conn     ConnID
	Tag      uint64
	CompCode mqi.CompCode
	Reason   mqi.Reason
	Detail   string // human-readable explanation; may be empty
	Result   any    // OpenResult, PutResult, *GetResult, mqsc.Result, *MoveResult, *InstancesResult, *Explanation, *ReadersResult
}
