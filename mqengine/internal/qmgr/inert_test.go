package qmgr

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// otherValue returns a value other than the attribute's default.
func otherValue(a *object.Attr, k object.Kind) string {
	switch {
	case a.Type == object.Enum:
		for _, v := range a.Values {
			if v != a.DefaultFor(k) {
				return v
			}
		}
	case a.Type == object.Int && a.DefaultFor(k) == "7":
		return "8"
	case a.Type == object.Int && a.Min > 7:
		return "777"
	case a.Type == object.Int:
		return "7"
	}
	return "'X'"
}

// Every attribute value that needs an unimplemented feature is refused, or accepted with a remark
// that it has no effect. None is accepted silently.
func TestUnimplementedAttributeValues(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(X)", "DEFINE QLOCAL(T) USAGE(XMITQ)")
	refused, ignored := 0, 0
	for k := object.QLocal; k <= object.QMgr; k++ {
		alter := "ALTER " + k.Noun()
		if k != object.QMgr {
			name := "L." + k.String()
			alter += "(" + name + ")"
			define := "DEFINE " + k.Noun() + "(" + name + ")"
			if k.IsChannel() {
				alter += " CHLTYPE(" + k.String() + ")"
				define += " CHLTYPE(" + k.String() + ")"
			}
			switch k {
			case object.Sender:
				define += " XMITQ(T) CONNAME('nowhere')"
			case object.ClusSdr, object.ClusRcvr:
				define += " CONNAME('nowhere')"
			default:
			}
			r.define(define)
		}
		for _, a := range object.Attrs(k) {
			if a.Absent == "" && a.Idle == "" {
				continue
			}
			def := a.DefaultFor(k)
			if def == "" {
				def = "' '"
			}
			if got := r.mqsc(alter + " " + a.Keyword + "(" + def + ")"); !strings.Contains(got, "changed.") || strings.Contains(got, mqi.ValueWithoutEffect) {
				t.Errorf("%s: the default of %s: %s", k, a.Keyword, got)
			}
			got := r.mqsc(alter + " " + a.Keyword + "(" + otherValue(a, k) + ")")
			shown := r.mqsc(strings.NewReplacer("ALTER", "DISPLAY").Replace(alter) + " " + a.Keyword)
			kept := strings.Contains(shown, a.Keyword+"("+strings.Trim(otherValue(a, k), "'")+")")
			switch {
			case a.Absent != "":
				refused++
				if !strings.HasPrefix(got, "AMQ8425E") || !strings.Contains(got, a.Keyword) || !strings.Contains(got, a.Absent) || kept {
					t.Errorf("%s: %s is not refused: %s, and shows\n%s", k, a.Keyword, got, shown)
				}
			default:
				ignored++
				if !strings.Contains(got, "changed.") || !strings.Contains(got, mqi.ValueWithoutEffect) || !strings.Contains(got, a.Idle) || !kept {
					t.Errorf("%s: %s got no remark: %s, and shows\n%s", k, a.Keyword, got, shown)
				}
			}
		}
	}
	if refused < 60 || ignored < 60 {
		t.Errorf("only %d refused and %d ignored values were tried", refused, ignored)
	}
}

// Definitions of unimplemented object types are stored, displayed as written, and survive a crash.
// Each reply remarks that they have no effect.
func TestInertDefinitions(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, step := range []struct{ command, want string }{
		{"DEFINE TOPIC('DEV.BASE.TOPIC') TOPICSTR('dev/') DESCR('it''s')", "AMQ8690I"},
		{"DEFINE TOPIC(DEV.BASE.TOPIC)", "AMQ8150E"},
		{"ALTER TOPIC(DEV.BASE.TOPIC) PUB(DISABLED)", "AMQ8691I"},
		{"DISPLAY TOPIC(DEV.BASE.TOPIC)", "TOPIC(DEV.BASE.TOPIC) DESCR(it's) PUB(DISABLED) TOPICSTR(dev/)"},
		{"DISPLAY TOPIC(DEV*) PUB", "TOPIC(DEV.BASE.TOPIC) PUB(DISABLED)"},
		{"DISPLAY TOPIC(*) WHERE(PUB EQ DISABLED)", "TOPIC(DEV.BASE.TOPIC) PUB(DISABLED)"},
		{"DEFINE TOPIC(LIKE.IT) LIKE(DEV.BASE.TOPIC) PUB(ENABLED)", "AMQ8690I"},
		{"DISPLAY TOPIC(LIKE.IT) TOPICSTR PUB", "TOPIC(LIKE.IT) PUB(ENABLED) TOPICSTR(dev/)"},
		{"DELETE TOPIC(LIKE.IT)", "AMQ8692I"},
		{"DELETE TOPIC(LIKE.IT)", "SIT0002W"}, // scripts often delete objects that do not exist
		{"DEFINE SUB(S) TOPICSTR('a/b') DEST(Q)", "AMQ8094I"},
		{"ALTER AUTHINFO(SYSTEM.DEFAULT.AUTHINFO.IDPWOS) AUTHTYPE(IDPWOS) CHCKCLNT(NONE)", "AMQ8567I"},
		{"DISPLAY AUTHINFO(SYSTEM.DEFAULT.AUTHINFO.IDPWOS) CHCKCLNT", "CHCKCLNT(NONE)"},
		{"ALTER AUTHINFO(NO.SUCH) AUTHTYPE(IDPWOS)", "AMQ8147E"},
		{"DEFINE SERVICE(S) CONTROL(QMGR) STARTCMD('/bin/true') STARTARG('+QMNAME+')", "AMQ8625I"},
		{"START SERVICE(S)", "SIT0002W"},
		{"DEFINE COMMINFO(C) TYPE(MULTICAST)", "AMQ8858I"},
		{"SET CHLAUTH('*') TYPE(BLOCKUSER) USERLIST('*MQADMIN','nobody')", "AMQ8877I"},
		{"SET CHLAUTH(A.B) TYPE(ADDRESSMAP) ADDRESS('10.*') USERSRC(CHANNEL)", "AMQ8877I"},
		{"SET CHLAUTH(A.B) TYPE(ADDRESSMAP) ADDRESS('*') USERSRC(NOACCESS)", "AMQ8877I"},
		{"SET CHLAUTH(A.B) TYPE(ADDRESSMAP) ADDRESS('*') ACTION(REMOVE)", "AMQ8877I"},
		{"DISPLAY CHLAUTH(A.B) ALL", "CHLAUTH(A.B) ADDRESS(10.*) TYPE(ADDRESSMAP) USERSRC(CHANNEL)"},
		{"SET AUTHREC PROFILE(Q) OBJTYPE(QUEUE) PRINCIPAL('app','ops') AUTHADD(PUT,GET,INQ)", "AMQ8862I"},
		{"SET AUTHREC PROFILE(Q) OBJTYPE(QUEUE) PRINCIPAL('app') AUTHRMV(GET)", "AMQ8862I"},
		{"DISPLAY AUTHREC PROFILE(Q) PRINCIPAL('app')", "AUTHLIST(INQ,PUT) OBJTYPE(QUEUE) ENTITY(app) ENTTYPE(PRINCIPAL) PROFILE(Q)"},
		{"DEFINE CHANNEL(C) CHLTYPE(SVRCONN)", "AMQ8014I"},
		{"DEFINE CHANNEL(C) CHLTYPE(CLNTCONN) CONNAME('h(1414)') QMNAME(QM1)", "AMQ8014I"},
		{"DEFINE CHANNEL(C) CHLTYPE(RQSTR) CONNAME('h(1414)')", "AMQ8226E"},
		{"DISPLAY CHANNEL(C) CONNAME", "CHANNEL(C) CHLTYPE(CLNTCONN) CONNAME(h(1414))"},
		{"DELETE CHANNEL(C) CHLTABLE(CLNTTAB)", "AMQ8015I"},
		{"DISPLAY CHANNEL(C) CHLTYPE", "CHANNEL(C) CHLTYPE(SVRCONN)"},
	} {
		got := r.mqsc(step.command)
		if !strings.Contains(got, step.want) {
			t.Errorf("%s: %s", step.command, got)
		}
		if changes := !strings.HasPrefix(step.command, "D") || strings.HasPrefix(step.command, "DEF"); changes &&
			!strings.Contains(got, "no effect") && !strings.Contains(got, "E: ") && !strings.Contains(step.command, "SVRCONN") {
			t.Errorf("%s lacks the remark that it has no effect: %s", step.command, got)
		}
	}
	show := func() (out string) {
		for _, noun := range []string{"TOPIC(*)", "SUB(*)", "AUTHINFO(*)", "SERVICE(*)", "COMMINFO(*)", "CHLAUTH(*)", "AUTHREC", "CHANNEL(*)"} {
			out += r.mqsc("DISPLAY " + noun + " ALL")
		}
		return out
	}
	before := show()
	r.crash()
	if after := show(); after != before {
		t.Errorf("before the crash\n%s\nafter it\n%s", before, after)
	}
	if got := r.mqsc("DIS APS(*) TYPE(APPL)"); !strings.HasPrefix(got, "AMQ8404E: Command failed.") {
		t.Errorf("DISPLAY of an unimplemented type: %s", got)
	}
	if _, err := mqsc.Parse("SET AUTHREC PROFILE('x"); err == nil {
		t.Error("a syntax error in an inert command was accepted")
	}
}

func TestCapExpry(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q) CAPEXPRY(100)", "DEFINE QALIAS(A) TARGET(Q) CAPEXPRY(50)", "DEFINE QLOCAL(FREE)")
	c := r.connect(1, "app")
	expiry := func(name string, asked int32) int32 {
		h := r.open(c, name, out)
		r.put(c, h, "m", func(p *api.PutReq) {
			if asked != 0 {
				p.MD.Expiry = asked
			}
		})
		base := name
		if name == "A" {
			base = "Q"
		}
		g := r.open(c, base, in)
		reply := r.must(c, getReq(g, 0))
		r.must(c, api.CloseReq{Handle: g})
		return reply.Result.(*api.GetResult).MD.Expiry
	}
	check(t, "unlimited becomes the cap", expiry("Q", 0), 100)
	check(t, "longer becomes the cap", expiry("Q", 5000), 100)
	check(t, "shorter stays", expiry("Q", 20), 20)
	check(t, "lowest cap on the path", expiry("A", 0), 50)
	check(t, "none", expiry("FREE", 0), mqi.MQEI_UNLIMITED)
	if got := r.mqsc("ALTER QLOCAL(FREE) CUSTOM('CAPEXPRY(70)')"); strings.Contains(got, mqi.ValueWithoutEffect) {
		t.Error(got)
	}
	check(t, "older form with CUSTOM", expiry("FREE", 0), 70)
	h := r.open(c, "Q", inOut)
	r.put(c, h, "gone")
	r.after(11 * time.Second)
	check(t, "it expires", r.get(c, h, 0), "2033")
	r.define("ALTER QLOCAL(Q) CAPEXPRY(NOLIMIT)")
	check(t, "no limit again", expiry("Q", 0), mqi.MQEI_UNLIMITED)
}

func TestMaxFSize(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q) MAXFSIZE(20)")
	c := r.connect(1, "app")
	h := r.open(c, "Q", inOut)
	four := strings.Repeat("x", 4<<20)
	for range 5 {
		r.put(c, h, four)
	}
	full := r.call(c, r.putReq(h, "x"))
	check(t, "over the size", full.Reason, mqi.MQRC_Q_SPACE_NOT_AVAILABLE)
	if got := r.mqsc("DISPLAY QSTATUS(Q) CURFSIZE CURMAXFS"); !strings.Contains(got, "CURFSIZE(20) CURMAXFS(20)") {
		t.Error(got)
	}
	r.must(c, getReq(h, 0))
	check(t, "room again", r.call(c, r.putReq(h, "x")).Reason, mqi.MQRC_NONE)
	r.define("ALTER QLOCAL(Q) MAXFSIZE(DEFAULT)")
	check(t, "a higher limit", r.call(c, r.putReq(h, four)).Reason, mqi.MQRC_NONE)
}
