package api

import "github.com/situationd/situationd/mqengine/mqi"

// CollectReq gets the PCF messages that answer one command, so that an answer about
// thousands of objects takes one request. The reply carries *CollectResult.
type CollectReq struct {
	Handle   uint32
	CorrelId mqi.MsgId // zero matches any; messages with another CorrelId are discarded
	Wait     int32     // timeout for each message, in milliseconds
}

func (CollectReq) request() {}

// CollectResult holds the messages up to the last one of the response, or as many as fit.
type CollectResult struct {
	Messages []Collected
	Late     bool // the wait for the next message timed out
}

// Collected is the body of a message, with the encoding of its numbers.
type Collected struct {
	Encoding int32
	Body     []byte
}
