//go:build !s390x

package main

import (
	"runtime"
	"slices"
	"time"
	"unsafe"

	"github.com/situationd/situationd/ibmmq/mqi/bridge"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// Options of MQGET that the embedded engine does not define.
const (
	gmoPropertiesInHandle int32 = 134217728 // MQGMO_PROPERTIES_IN_HANDLE
	gmoPropertiesInRFH2   int32 = 33554432  // MQGMO_PROPERTIES_FORCE_MQRFH2
)

// keepMin and keepMax bound the buffer that stays allocated between calls of MQGET.
const (
	keepMin = 64 << 10
	keepMax = 4 << 20
)

// minBuffer is the smallest buffer that is tried when a channel refuses larger ones.
const minBuffer = 1 << 10

func (c *connection) open(od *mqi.OD, options int32) (uint32, api.OpenResult, error) {
	c.od = *newOD(od)
	err := c.lib.call(mqopen, long(c.h), pointer(&c.od), long(options), pointer(&c.handle))
	runtime.KeepAlive(od)
	if err != nil {
		return 0, api.OpenResult{}, err
	}
	res := api.OpenResult{Handle: uint32(c.handle), ResolvedQName: trim(c.od.resolvedQName[:]), ResolvedQMgrName: trim(c.od.resolvedQMgrName[:])}
	if created := trim(c.od.objectName[:]); created != od.ObjectName && od.ObjectName != "" { // from a model queue
		res.ResolvedQName = created
		if od.DynamicQName == bridge.ReplyQueues {
			c.replyQueues = append(c.replyQueues, res.Handle)
		}
	}
	return res.Handle, res, nil
}

func (c *connection) close(h uint32, options int32) error {
	c.replyQueues = slices.DeleteFunc(c.replyQueues, func(open uint32) bool { return open == h })
	c.handle = int32(h)
	return c.lib.call(mqclose, long(c.h), pointer(&c.handle), long(options))
}

// put is MQPUT, or MQPUT1 for a request without a handle.
func (c *connection) put(q *api.PutReq, body []byte) (res api.PutResult, err error) {
	c.md.fill(&q.MD)
	c.pmo = mqpmo{strucID: id("PMO "), version: 3, options: q.PMO.Options, timeout: -1, context: int32(q.PMO.Context)}
	if len(q.Props) > 0 {
		if err := c.setProperties(q.Props); err != nil {
			return res, err
		}
		defer func() { // the next put with properties creates a new handle
			if e := c.deleteHandle(&c.set); err == nil {
				err = e
			}
		}()
		c.pmo.newMsgHandle = c.set
	}
	// The garbage collector ignores a uintptr, so KeepAlive below protects the body during the call.
	data, length := uintptr(unsafe.Pointer(unsafe.SliceData(body))), long(int32(len(body)))
	if q.Handle != 0 {
		err = c.lib.call(mqput, long(c.h), long(int32(q.Handle)), pointer(&c.md), pointer(&c.pmo), length, data)
	} else {
		c.od = *newOD(&q.OD)
		err = c.lib.call(mqput1, long(c.h), pointer(&c.od), pointer(&c.md), pointer(&c.pmo), length, data)
	}
	runtime.KeepAlive(body)
	if failed(err) {
		return res, err
	}
	return api.PutResult{
		MsgId: c.md.msgID, CorrelId: c.md.correlID, PutDateTime: c.md.put(), Priority: c.md.priority, Persistence: c.md.persistence,
		ResolvedQName: trim(c.pmo.resolvedQName[:]), ResolvedQMgrName: trim(c.pmo.resolvedQMgrName[:]),
		GroupId: c.md.groupID, MsgSeqNumber: c.md.msgSeqNumber, Offset: c.md.offset, MsgFlags: c.md.msgFlags,
	}, err
}

// failed reports whether a call failed. A warning is not a failure, because the call still returns a result.
func failed(err error) bool {
	e, ok := err.(*mqi.Error) //nolint:errorlint // library.call returns an *mqi.Error and never wraps it
	return err != nil && (!ok || e.CompCode == mqi.MQCC_FAILED)
}

// get calls MQGET and waits at most for the given time. The body stays valid until the next call.
func (c *connection) get(q *api.GetReq, wait time.Duration) (*api.GetResult, []byte, error) {
	body, err := c.receive(q, wait)
	if failed(err) {
		return nil, nil, err
	}
	res := &api.GetResult{MD: c.md.md(), Length: int(c.lib.out.length), ResolvedQName: trim(c.gmo.resolvedQName[:])}
	if q.GMO.Options&mqi.MQGMO_NO_PROPERTIES == 0 {
		props, perr := c.properties(c.message)
		if perr != nil {
			return nil, nil, perr
		}
		res.Props = props
	}
	return res, body, err
}

// receive is like get, but leaves the descriptor in c.md. If the request has no maximum length, receive starts
// with the reused buffer. It retries with a larger size if the message does not fit, and with a smaller size if
// the channel rejects the buffer.
func (c *connection) receive(q *api.GetReq, wait time.Duration) ([]byte, error) {
	for needed := 0; ; {
		size := int(q.GMO.MaxLength)
		if size < 0 { // use the reused buffer, within the channel's limit, but at least the message's length
			size = max(min(max(len(c.keep), keepMin), c.maxBuffer), needed)
		}
		if len(c.keep) < size || (len(c.keep) > keepMax && size <= keepMin) {
			c.keep = make([]byte, size)
		}
		err := c.getInto(q, wait, size)
		length := int(c.lib.out.length)
		switch reason := mqi.ReasonOf(err); {
		case q.GMO.MaxLength >= 0:
		case reason == mqi.MQRC_TRUNCATED_MSG_FAILED && length > size:
			needed = length // the message is still on the queue
			continue
		case reason == mqi.MQRC_DATA_LENGTH_ERROR && needed == 0 && size > minBuffer:
			c.maxBuffer = size / 2 // a client channel limits the buffer size, even for a short message
			continue
		}
		if failed(err) {
			return nil, err
		}
		return c.keep[:min(length, size)], err
	}
}

func (c *connection) getInto(q *api.GetReq, wait time.Duration, size int) error {
	c.md.fill(&q.MD)
	c.gmo = mqgmo{strucID: id("GMO "), version: 4, options: q.GMO.Options &^ mqi.MQGMO_WAIT, matchOptions: q.GMO.MatchOptions}
	if wait > 0 {
		c.gmo.options |= mqi.MQGMO_WAIT
		c.gmo.wait = int32(wait / time.Millisecond)
	}
	if q.GMO.Options&(mqi.MQGMO_NO_PROPERTIES|gmoPropertiesInRFH2) == 0 {
		c.gmo.options |= gmoPropertiesInHandle
		c.gmo.msgHandle = c.message
	}
	c.lib.out.length = 0
	c.lib.watch.allow(wait)
	return c.lib.call(mqget, long(c.h), long(int32(q.Handle)), pointer(&c.md), pointer(&c.gmo),
		long(int32(size)), uintptr(unsafe.Pointer(unsafe.SliceData(c.keep))), pointer(&c.lib.out.length))
}

func (c *connection) commit() error { return c.lib.call(mqcmit, long(c.h)) }

func (c *connection) back() error {
	err := c.lib.call(mqback, long(c.h))
	c.backFailed = err != nil
	return err
}

// disconnect deletes the reply queues and calls MQDISC. Reply queues with a permanent model would
// otherwise remain.
func (c *connection) disconnect() error {
	for len(c.replyQueues) > 0 {
		_ = c.close(c.replyQueues[0], mqi.MQCO_DELETE_PURGE) // the next connection deletes leftovers
	}
	if c.backFailed {
		return nil // MQDISC would commit the unit of work; the end of the process backs it out
	}
	c.handle = c.h
	return c.lib.call(mqdisc, pointer(&c.handle))
}
