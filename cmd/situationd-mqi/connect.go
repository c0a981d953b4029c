//go:build !s390x

package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"

	"github.com/situationd/situationd/ibmmq/mqi/bridge"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// Attributes of the queue manager (MQCA_*).
const (
	attrQMgrName int32 = 2015 // MQCA_Q_MGR_NAME
	attrQMgrID   int32 = 2032 // MQCA_Q_MGR_IDENTIFIER
)

// Options of MQCONNX.
const (
	cnoShareBlock        int32 = 64       // MQCNO_HANDLE_SHARE_BLOCK
	cnoLocalBinding      int32 = 1024     // MQCNO_LOCAL_BINDING
	cnoClientBinding     int32 = 2048     // MQCNO_CLIENT_BINDING
	cnoReconnectDisabled int32 = 33554432 // MQCNO_RECONNECT_DISABLED
)

// connection is a connection to the queue manager, and the memory that its calls share
// with C. It belongs to one goroutine.
type connection struct {
	lib        *library
	h          int32 // MQHCONN
	qmgr, qmid string

	replyQueues []uint32 // open handles of queues named bridge.ReplyQueues
	maxBuffer   int      // largest first buffer for a message of unknown length
	backFailed  bool     // the last MQBACK failed, so half a move may be uncommitted

	*memory
	pin  runtime.Pinner // keeps the field memory on the heap, at a fixed address
	keep []byte         // the body of an MQGET, reused
}

// memory holds the structures that the library reads and writes during a call.
type memory struct {
	name    [48]byte
	handle  int32
	od      mqod
	md      mqmd
	gmo     mqgmo
	pmo     mqpmo
	mho     mqmho
	impo    mqimpo
	smpo    mqsmpo
	pd      mqpd
	charv   charv
	message int64 // message handle for gets
	set     int64 // message handle for puts with properties
	text    [4096]byte
	every   [1]byte // the name "%", which stands for every property
	asked   [8]int32
	ints    [8]int32
	chars   [128]byte
}

// scoError is MQRC_SCO_ERROR, with which a library rejects a later version of the MQSCO.
const scoError = 2380

// connect calls MQCONNX. If the library rejects the newest MQCNO version, it retries with an older one.
func connect(lib *library, s *bridge.Setup, h *local.Hello) (*connection, error) {
	c := &connection{lib: lib, maxBuffer: keepMax, memory: new(memory)}
	c.pin.Pin(c.memory)
	c.memory.name = name(h.QMgr)
	cno := &mqcno{strucID: id("CNO "), options: cnoShareBlock | cnoLocalBinding}
	pad(cno.applName[:], h.Tag)
	if s.Client {
		cno.options = cnoShareBlock | cnoClientBinding | cnoReconnectDisabled
	}
	if s.KeyRepository != "" {
		cno.sco = &mqsco{strucID: id("SCO "), version: 5, certificateValPolicy: 0, suiteB: [4]int32{1}}
		pad(cno.sco.keyRepository[:], s.KeyRepository)
		pad(cno.sco.cryptoHardware[:], "")
		pad(cno.sco.certificateLabel[:], s.CertificateLabel)
		c.pin.Pin(cno.sco)
		if password := []byte(s.KeyRepositoryPassword); len(password) > 0 {
			cno.sco.version = 6 // MQ 9.3
			cno.sco.password = &password[0]
			cno.sco.passwordLength = int32(len(password))
			c.pin.Pin(&password[0])
			defer clear(password)
		}
	}
	user, password := []byte(s.User), []byte(s.Password)
	if s.User != "" {
		cno.csp = &mqcsp{strucID: id("CSP "), version: 1, authentication: 1, user: &user[0], userLength: int32(len(user)), passwordLength: int32(len(password))}
		c.pin.Pin(cno.csp)
		c.pin.Pin(&user[0])
		if len(password) > 0 {
			cno.csp.password = &password[0]
			c.pin.Pin(&password[0])
		}
	}
	c.pin.Pin(cno)
	var err error
	for _, cno.version = range []int32{7, 5} { // version 7 (MQ 9.1.2) added the application name
		err = lib.call(mqconnx, pointer(&c.memory.name), pointer(cno), pointer(&c.handle))
		if !errors.Is(err, mqi.MQRC_CNO_ERROR) {
			break
		}
	}
	clear(password)
	if err != nil && mqi.ReasonOf(err) != mqi.MQRC_ALREADY_CONNECTED {
		return nil, explain(err, s, h.QMgr)
	}
	c.h = c.handle
	if err := fixSignalStack(); err != nil {
		return nil, err
	}
	return c, c.identify()
}

// identify reads the queue manager's name and QMID, and creates the message handle.
func (c *connection) identify() error {
	qm, _, err := c.open(&mqi.OD{ObjectType: 5}, mqi.MQOO_INQUIRE|mqi.MQOO_FAIL_IF_QUIESCING)
	if err != nil {
		return fmt.Errorf("%w: the user needs CONNECT and INQ on the queue manager", err)
	}
	if err = c.inquire(qm, nil, []int32{attrQMgrName, attrQMgrID}, 96); err != nil {
		return err
	}
	c.qmgr, c.qmid = trim(c.chars[:48]), trim(c.chars[48:96])
	return errors.Join(c.close(qm, 0), c.createHandle(&c.message))
}

// inquire calls MQINQ for up to eight attributes. Integer values go to c.ints. Text values go to
// c.chars; the parameter chars is their total length.
func (c *connection) inquire(h uint32, ints, texts []int32, chars int) error {
	n := copy(c.asked[:], ints)
	n += copy(c.asked[n:], texts)
	return c.lib.call(mqinq, long(c.h), long(int32(h)), long(int32(n)), pointer(&c.asked),
		long(int32(len(ints))), pointer(&c.ints), long(int32(chars)), pointer(&c.chars))
}

// explain adds the likely cause to the error of MQCONNX.
func explain(err error, s *bridge.Setup, qmgr string) error {
	hint := ""
	switch r := mqi.ReasonOf(err); r {
	case mqi.MQRC_Q_MGR_NAME_ERROR:
		hint = "there is no queue manager of this name here"
		if s.Client {
			hint = "the channel leads to another queue manager, or the channel table has none for this name"
		}
	case mqi.MQRC_Q_MGR_NOT_AVAILABLE:
		hint = "the queue manager does not run"
	case mqi.MQRC_NOT_AUTHORIZED:
		hint = "the user may not connect, or user and password are wrong"
	case mqi.MQRC_ENVIRONMENT_ERROR, mqi.MQRC_MODULE_NOT_FOUND:
		hint = "the library cannot make this kind of connection; local bindings need the server installed, client connections the client"
	case mqi.MQRC_HOST_NOT_AVAILABLE:
		hint = "nothing answers at the host and port of the channel"
	case mqi.MQRC_UNKNOWN_CHANNEL_NAME:
		hint = "the queue manager has no such server-connection channel"
	case mqi.MQRC_CHANNEL_CONFIG_ERROR, mqi.MQRC_CHANNEL_NOT_AVAILABLE, mqi.MQRC_MAX_CONNS_LIMIT_REACHED:
		hint = "the channel refuses connections for now"
	case mqi.MQRC_KEY_REPOSITORY_ERROR, mqi.MQRC_SSL_INITIALIZATION_ERROR, mqi.MQRC_SSL_NOT_ALLOWED, mqi.MQRC_JSSE_ERROR,
		mqi.MQRC_SSL_PEER_NAME_MISMATCH, mqi.MQRC_SSL_PEER_NAME_ERROR, mqi.MQRC_UNSUPPORTED_CIPHER_SUITE:
		hint = "TLS: check key_repository, certificate_label and the channel's SSLCIPH and SSLPEER; IBM's client logs the cause in " + clientLog()
	case scoError:
		hint = "key_repository_password_file needs a library of MQ 9.3 or later: use a stash file"
	case mqi.MQRC_CD_ERROR, mqi.MQRC_CLIENT_CONN_ERROR, mqi.MQRC_CCDT_URL_ERROR:
		hint = "the channel definition cannot be used: check ccdt, or channel and host"
	case mqi.MQRC_PASSWORD_PROTECTION_ERROR:
		hint = "the queue manager takes passwords only over TLS: use a ccdt whose channel has a cipher specification"
	case mqi.MQRC_STANDBY_Q_MGR:
		hint = "this instance is a standby"
	default:
		return err
	}
	if e, ok := errors.AsType[*mqi.Error](err); ok {
		e.Object, e.Detail = strings.TrimSpace(qmgr), hint
	}
	return err
}

// clientLog returns the place of the error log of IBM's client. Most faults of TLS share one reason code.
func clientLog() string {
	const log = "/errors/AMQERR01.LOG"
	if dir := os.Getenv("MQ_OVERRIDE_DATA_PATH"); dir != "" {
		return dir + log
	}
	return "/var/mqm" + log + ", or the redistributable client in " + cmp.Or(os.Getenv("HOME"), "~") + "/IBM/MQ/data" + log
}
