package rest

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strconv"

	"github.com/situationd/situationd/mqengine/mqi"
)

// fault is the failure of a whole request: an HTTP status and the error object for the response body.
type fault struct {
	status int
	id     string // for example MQWB0104E
	text   string
	reason mqi.Reason
	action string
}

func (f *fault) Error() string { return f.id + ": " + f.text }

// Faults that do not depend on the request.
var (
	errNoLogin   = &fault{status: http.StatusUnauthorized, id: "MQWB0104E", text: "The request has no valid credentials.", action: "Send a user and password of the web configuration."}
	errCookie    = &fault{status: http.StatusUnauthorized, id: "MQWB0112E", text: "The cookie of the login is unknown or has expired.", action: "Log in again."}
	errCSRF      = &fault{status: http.StatusForbidden, id: "MQWB0100E", text: "The header " + headerCSRF + " is missing.", action: "Send the header with any value."}
	errNoSuchURL = &fault{status: http.StatusNotFound, id: "MQWB0007E", text: "There is no such resource.", action: "Check the URL: /ibmmq/rest/v3/admin/action/qmgr/QM/mqsc runs MQSC."}
	errMethod    = &fault{status: http.StatusMethodNotAllowed, id: "MQWB0005E", text: "The resource does not take this HTTP method."}
)

var errTooManyWait = &fault{
	status: http.StatusServiceUnavailable, id: "MQWB0009E", reason: mqi.MQRC_MAX_CONNS_LIMIT_REACHED,
	text: strconv.Itoa(maxWaitingGets) + " gets are waiting, which is the limit.", action: "Try again later, or use fewer readers.",
}

func badRequest(id, text, action string) *fault {
	return &fault{status: http.StatusBadRequest, id: id, text: text, action: action}
}

// mqFault converts the error of an MQI call to a fault.
func mqFault(what string, err error) *fault {
	reason := mqi.ReasonOf(err)
	f := &fault{status: http.StatusInternalServerError, id: "MQWB0303E", text: what + ": " + err.Error() + ".", reason: reason}
	switch reason {
	case mqi.MQRC_UNKNOWN_OBJECT_NAME, mqi.MQRC_UNKNOWN_ALIAS_BASE_Q, mqi.MQRC_UNKNOWN_OBJECT_Q_MGR:
		f.status, f.id = http.StatusNotFound, "MQWB0300E"
	case mqi.MQRC_NOT_AUTHORIZED:
		f.status, f.id = http.StatusForbidden, "MQWB0103E"
	case mqi.MQRC_PUT_INHIBITED, mqi.MQRC_GET_INHIBITED, mqi.MQRC_CLUSTER_PUT_INHIBITED:
		f.status = http.StatusMethodNotAllowed
	case mqi.MQRC_Q_MGR_NOT_AVAILABLE, mqi.MQRC_Q_MGR_QUIESCING, mqi.MQRC_Q_MGR_STOPPING, mqi.MQRC_CONNECTION_BROKEN,
		mqi.MQRC_CONNECTION_QUIESCING, mqi.MQRC_CONNECTION_STOPPING, mqi.MQRC_MAX_CONNS_LIMIT_REACHED:
		f.status, f.id = http.StatusServiceUnavailable, "MQWB0009E"
	case mqi.MQRC_OBJECT_NAME_ERROR, mqi.MQRC_OBJECT_TYPE_ERROR, mqi.MQRC_OPTION_NOT_VALID_FOR_TYPE, mqi.MQRC_PRIORITY_ERROR:
		f.status = http.StatusBadRequest
	default: // stays an internal error
	}
	return f
}

// errorObject is one item in the body of an error response.
type errorObject struct {
	Type        string `json:"type"`
	ID          string `json:"msgId"`
	Message     string `json:"message"`
	Explanation string `json:"explanation"`
	Action      string `json:"action"`
	CompCode    int    `json:"completionCode"`
	Reason      int    `json:"reasonCode"`
}

func writeFault(w http.ResponseWriter, f *fault) {
	o := errorObject{Type: "rest", ID: f.id, Message: f.Error(), Explanation: f.text, Action: f.action, Reason: int(f.reason)}
	if f.reason != mqi.MQRC_NONE {
		o.CompCode = int(mqi.MQCC_FAILED)
	}
	if f.status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", `Basic realm="mqweb", charset="UTF-8"`)
	}
	writeJSON(w, f.status, map[string][]errorObject{"error": {o}})
}

func writeJSON(w http.ResponseWriter, status int, body any) {
	var text bytes.Buffer
	enc := json.NewEncoder(&text)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(body) // the bodies have only plain values
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.Header().Set("Content-Language", "en-US")
	w.Header().Set("Content-Length", strconv.Itoa(text.Len())) // so that an early refusal is complete before the handler returns
	w.WriteHeader(status)
	_, _ = text.WriteTo(w) // fails only if the client has disconnected
}
