package qmgr

import (
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

func TestProfileMatches(t *testing.T) {
	t.Parallel()
	for profile, names := range map[string]string{ // names that start with ! must not match
		"**":        "A A.B",
		"APP.**":    "APP APP.A APP.A.B !APPS.A",
		"APP.*":     "APP.A !APP !APP.A.B",
		"A.**.Z":    "A.Z A.B.C.Z !A.B !Z",
		"A?.D*.Z":   "AB.D.Z AB.DEF.Z !A.D.Z !AB.D.E.Z",
		"APP.ORDER": "APP.ORDER !APP.ORDERS !app.order",
	} {
		for name := range strings.FieldsSeq(names) {
			name, not := strings.CutPrefix(name, "!")
			if profileMatches(profile, name) == not {
				t.Errorf("%s on %s: %v", profile, name, not)
			}
		}
	}
}

// asApp grants rights to the group app, as in "QUEUE A.** PUT,GET", and connects its user.
func asApp(r *rig, grants ...string) ConnID {
	r.define("SET AUTHREC OBJTYPE(QMGR) PRINCIPAL('app') AUTHADD(CONNECT,DSP)")
	for _, g := range grants {
		f := strings.Fields(g)
		r.define(fmt.Sprintf("SET AUTHREC PROFILE('%s') OBJTYPE(%s) GROUP('app') AUTHADD(%s)", f[1], f[0], f[2]))
	}
	r.step(Connect{Conn: 1, Appl: api.Appl{Tag: "app", UserID: "amy", Principal: "app"}})
	return 1
}

func TestAuthority_Calls(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(A.ONE)", "DEFINE QLOCAL(A.TWO)", "DEFINE QLOCAL(B)", "DEFINE QALIAS(A.ALIAS) TARGET(B)",
		"DEFINE QMODEL(M.ONE)", "DEFINE QMODEL(M.TWO)", "DEFINE QLOCAL(QM2) USAGE(XMITQ)", "DEFINE QLOCAL(QM3) USAGE(XMITQ)")
	c := asApp(r, "QUEUE A.** PUT,GET", "QUEUE A.T* BROWSE", "QUEUE M.ONE GET,DSP", "QUEUE M.TWO GET", "RQMNAME QM2 PUT")
	for _, tt := range []struct {
		queue, qmgr string
		options     int32
		allowed     bool
	}{
		{"A.ONE", "", mqi.MQOO_OUTPUT | mqi.MQOO_INPUT_SHARED, true},
		{"A.ONE", "", mqi.MQOO_OUTPUT | mqi.MQOO_PASS_ALL_CONTEXT, false},
		{"A.ONE", "", mqi.MQOO_BROWSE, false},
		{"A.TWO", "", mqi.MQOO_BROWSE, true},
		{"A.TWO", "", mqi.MQOO_OUTPUT, false}, // only the most specific profile counts
		{"B", "", mqi.MQOO_OUTPUT, false},
		{"A.ALIAS", "", mqi.MQOO_OUTPUT, true},
		{"M.ONE", "", mqi.MQOO_INPUT_SHARED, true},
		{"M.TWO", "", mqi.MQOO_INPUT_SHARED, false},
		{"B", "QM2", mqi.MQOO_OUTPUT, true},
		{"A.ONE", "QM3", mqi.MQOO_OUTPUT, false},
	} {
		want := mqi.MQRC_NOT_AUTHORIZED
		if tt.allowed {
			want = mqi.MQRC_NONE
		}
		od := mqi.OD{ObjectName: tt.queue, ObjectQMgrName: tt.qmgr}
		if got := r.call(c, api.OpenReq{OD: od, Options: tt.options}).Reason; got != want {
			t.Errorf("open %+v: %v", tt, got)
		}
		if tt.options == mqi.MQOO_OUTPUT {
			if got := r.call(c, r.putReq(0, "text", func(p *api.PutReq) { p.OD = od })).Reason; got != want {
				t.Errorf("put1 %+v: %v", tt, got)
			}
		}
	}
	made := r.must(c, api.OpenReq{OD: mqi.OD{ObjectName: "M.ONE"}, Options: mqi.MQOO_INPUT_SHARED}).Result.(api.OpenResult)
	r.open(c, made.ResolvedQName, mqi.MQOO_OUTPUT) // the creator of a dynamic queue has all rights on it

	r.step(Connect{Conn: 2, Appl: api.Appl{Principal: "stranger"}})
	if got := r.call(2, api.CommitReq{}).Reason; got != mqi.MQRC_NOT_AUTHORIZED {
		t.Errorf("a principal without records: %v", got)
	}
}

func TestAuthority_Commands(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(A.ONE)", "DEFINE QLOCAL(A.TWO)", "DEFINE QLOCAL(B)", "DEFINE NAMELIST(OLD)")
	c := asApp(r, "QUEUE A.** DSP", "QUEUE A.ONE ALLADM", "NAMELIST ** DSP", "NAMELIST @CLASS CRT")
	for _, tt := range []struct{ command, want string }{
		{"DISPLAY QLOCAL(*)", "AMQ8409I A.ONE AMQ8409I A.TWO"},
		{"DISPLAY QSTATUS(B*)", "AMQ8135E"},
		{"DISPLAY QLOCAL(NONE)", "AMQ8147E"},
		{"ALTER QLOCAL(A.ONE) PUT(DISABLED)", "AMQ8008I"},
		{"ALTER QLOCAL(A.TWO) PUT(DISABLED)", "AMQ8135E"},
		{"DEFINE QLOCAL(A.NEW)", "AMQ8135E"},
		{"DEFINE NAMELIST(NEW) REPLACE", "AMQ8552I"},
		{"DEFINE NAMELIST(OLD) REPLACE", "AMQ8135E"},
		{"DELETE NAMELIST(OLD)", "AMQ8135E"},
		{"SET AUTHREC OBJTYPE(QMGR) PRINCIPAL('app') AUTHADD(ALL)", "AMQ8135E"},
		{"DISPLAY ENTAUTH PRINCIPAL('app') OBJTYPE(NAMELIST) OBJNAME(OLD)", "AMQ8866I CRT,DSP"},
		{"DISPLAY ENTAUTH PRINCIPAL('app') OBJTYPE(QUEUE) OBJNAME(B)", "AMQ8866I NONE"},
	} {
		cmd, err := mqsc.ParseCommand(tt.command)
		if err != nil {
			t.Fatal(err)
		}
		var words []string
		for _, reply := range r.must(c, api.CommandReq{Command: cmd}).Result.(mqsc.Result).Responses {
			words = append(words, reply.ID)
			for _, f := range reply.Fields {
				if f.Key == "QUEUE" || f.Key == "AUTHLIST" {
					words = append(words, strings.Join(f.Values, ","))
				}
			}
		}
		if got := strings.Join(words, " "); got != tt.want {
			t.Errorf("%s: %s, want %s", tt.command, got, tt.want)
		}
	}
}
