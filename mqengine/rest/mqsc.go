package rest

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"mime"
	"net/http"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// decode reads the JSON body of a request.
func (c *call) decode(into any) *fault {
	if t := c.r.Header.Get("Content-Type"); t != "" {
		if media, _, err := mime.ParseMediaType(t); err != nil || media != "application/json" {
			return &fault{status: http.StatusUnsupportedMediaType, id: "MQWB0306E", text: "The Content-Type is " + t + ", not application/json.", action: "Send JSON."}
		}
	}
	d := json.NewDecoder(http.MaxBytesReader(c.w, c.r.Body, maxCommand))
	d.UseNumber()
	d.DisallowUnknownFields()
	err := d.Decode(into)
	if err == nil {
		if _, more := d.Token(); !errors.Is(more, io.EOF) {
			err = errors.New("there is more text after the JSON object")
		}
	}
	if err != nil {
		return badRequest("MQWB0006E", "The body of the request is not the JSON that this resource takes: "+err.Error()+".", "Correct the body.")
	}
	return nil
}

// command handles the mqsc resource. It runs one MQSC command, given as text or as JSON.
func (s *Server) command(c *call, name string) *fault {
	if c.r.Method != http.MethodPost {
		return errMethod
	}
	var req commandRequest
	if f := c.decode(&req); f != nil {
		return f
	}
	text, asJSON := "", req.Type == "runCommandJSON"
	switch req.Type {
	case "runCommand":
		text, _ = req.Parameters["command"].(string)
		if text == "" {
			return badRequest("MQWB0119E", "A runCommand request needs parameters.command.", `Example: {"type":"runCommand","parameters":{"command":"DISPLAY QMGR"}}.`)
		}
	case "runCommandJSON":
		f := s.completeChannel(c, name, &req)
		if f == nil {
			text, f = req.text()
		}
		if f != nil {
			return f
		}
	default:
		return badRequest("MQWB0119E", "type is runCommand or runCommandJSON, not '"+req.Type+"'.", "Correct the body.")
	}
	cmd, bad := mqsc.Parse(text)
	if bad != nil {
		if asJSON && (bad.ID == "AMQ8427I" || bad.ID == "AMQ8426I") { // unknown command or attribute
			return badRequest("MQWB0120E", bad.Text, "Correct the command, the qualifier, or the names of attributes.")
		}
		cmd = &mqsc.Command{}
	}
	res := mqsc.Result{Failed: true}
	if bad != nil {
		res.Responses = bad.Responses()
	} else {
		var f *fault
		res, f = s.run(c, name, cmd)
		if f != nil {
			return f
		}
	}
	if asJSON {
		writeJSON(c.w, http.StatusOK, jsonReply(cmd, res))
		return nil
	}
	writeJSON(c.w, http.StatusOK, textReply(cmd, res))
	return nil
}

// completeChannel adds CHLTYPE to an ALTER CHANNEL request. MQSC requires it, but clients omit it.
func (s *Server) completeChannel(c *call, qmgr string, req *commandRequest) *fault {
	hasType := func(key string) bool { return strings.EqualFold(key, "chltype") }
	if !strings.EqualFold(req.Command, "alter") || !strings.EqualFold(req.Qualifier, "channel") || slices.ContainsFunc(slices.Collect(maps.Keys(req.Parameters)), hasType) {
		return nil
	}
	found, f := s.display(c, qmgr, "DISPLAY CHANNEL("+mqsc.Quote(req.Name)+") CHLTYPE")
	if f != nil || len(found) == 0 {
		return f
	}
	if req.Parameters == nil {
		req.Parameters = map[string]any{}
	}
	req.Parameters["chltype"] = value(found[0].Fields, "CHLTYPE")
	return nil
}

// run executes a command on this queue manager, or on another one if the request names this one as gateway.
func (s *Server) run(c *call, name string, cmd *mqsc.Command) (mqsc.Result, *fault) {
	gateway := c.r.Header.Get(headerGateway)
	if gateway != "" {
		if f := s.checkLocal(gateway); f != nil {
			return mqsc.Result{}, f
		}
		c.w.Header().Set(headerGateway, gateway)
	} else if f := s.checkLocal(name); f != nil {
		return mqsc.Result{}, f
	}
	ctx, cancel := context.WithTimeout(c.r.Context(), remoteWait)
	defer cancel()
	conn, err := s.connect(ctx)
	if err != nil {
		return mqsc.Result{}, mqFault("The queue manager "+s.opt.QueueManager.Name()+" is not available", err)
	}
	defer func() { _ = conn.Disconnect(context.WithoutCancel(ctx)) }()
	if f := s.checkCommandQueues(ctx, conn); f != nil {
		return mqsc.Result{}, f
	}
	var res mqsc.Result
	if name == s.opt.QueueManager.Name() {
		res, err = conn.Command(ctx, cmd)
	} else {
		res, err = runRemote(ctx, conn, name, cmd)
	}
	if err != nil {
		return res, mqFault("The command did not reach the queue manager "+name, err)
	}
	return res, nil
}

// checkCommandQueues rejects a principal without authority for the queues that IBM's mqweb uses for commands
// and replies.
func (s *Server) checkCommandQueues(ctx context.Context, conn local.Conn) *fault {
	if s.opt.Principal == "" {
		return nil
	}
	if err := conn.Commit(ctx); err != nil { // the first call reports a refused connection
		return mqFault("The user "+s.opt.Principal+" may not connect", err)
	}
	for _, q := range []struct {
		name    string
		options int32
	}{
		{"SYSTEM.ADMIN.COMMAND.QUEUE", mqi.MQOO_OUTPUT},
		{"SYSTEM.REST.REPLY.QUEUE", mqi.MQOO_OUTPUT | mqi.MQOO_INPUT_SHARED | mqi.MQOO_BROWSE | mqi.MQOO_INQUIRE},
	} {
		if _, _, err := conn.Open(ctx, mqi.OD{ObjectName: q.name}, q.options); errors.Is(err, mqi.MQRC_NOT_AUTHORIZED) {
			return mqFault("The user "+s.opt.Principal+" may not run commands", err)
		}
	}
	return nil
}

// runRemote sends a command to the command server of another queue manager.
func runRemote(ctx context.Context, conn local.Conn, name string, cmd *mqsc.Command) (res mqsc.Result, err error) {
	remote, err := mqengine.OpenRemote(ctx, conn, name, remoteWait)
	if err != nil {
		return res, err
	}
	answer, err := remote.Command(ctx, cmd)
	if errors.Is(err, mqengine.ErrNoResponse) {
		return res, mqi.Errorf("MQSC", name, mqi.MQRC_Q_MGR_NOT_AVAILABLE, "%v", err)
	}
	return mqsc.Result{Failed: answer.Failed, Responses: mqsc.ParseResponses(answer.Text)}, err
}
