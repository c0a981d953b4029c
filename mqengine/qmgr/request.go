package qmgr

import (
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// The requests and results of applications are declared in package api, which a
// client can import without the queue manager.
type (
	Request         = api.Request
	OpenReq         = api.OpenReq
	CloseReq        = api.CloseReq
	PutReq          = api.PutReq
	GetReq          = api.GetReq
	CommitReq       = api.CommitReq
	BackReq         = api.BackReq
	CancelReq       = api.CancelReq
	CommandReq      = api.CommandReq
	MoveReq         = api.MoveReq
	InstancesReq    = api.InstancesReq
	ExplainReq      = api.ExplainReq
	ReadersReq      = api.ReadersReq
	ReadersResult   = api.ReadersResult
	ConnectedReader = api.ConnectedReader
	OpenResult      = api.OpenResult
	PutResult       = api.PutResult
	GetResult       = api.GetResult
	MoveKey         = api.MoveKey
	MoveCursor      = api.MoveCursor
	Moved           = api.Moved
	MoveRoom        = api.MoveRoom
	MoveFate        = api.MoveFate
	MoveResult      = api.MoveResult
	Instance        = api.Instance
	InstancesResult = api.InstancesResult
	Explanation     = api.Explanation
	Reader          = api.Reader
	QueueCounts     = api.QueueCounts
	QueueAttributes = api.QueueAttributes
	Appl            = api.Appl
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
