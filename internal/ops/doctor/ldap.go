package doctor

import "github.com/situationd/situationd/internal/apitype"

// ldapFix applies under LDAP authorization, where IBM MQ ignores the groups of the operating system.
const ldapFix = "if the AUTHINFO object that CONNAUTH names has an AUTHORMD other than OS, give the daemon an LDAP user, " +
	"and grant examples/ibm-mq-authorities.mqsc to its LDAP group"

// addUselessMQM explains why a member of the group mqm is no administrator.
func (r *Report) addUselessMQM(user string) {
	r.Add(apitype.CheckNote, "group mqm", ldapFix+"; otherwise run REFRESH SECURITY TYPE(AUTHSERV)",
		"%s is in the group mqm, but is not an MQ administrator. Under LDAP authorization that group grants nothing", user)
}

// ldap names LDAP authorization as a cause, unless the user is known to be an administrator.
func (j *judge) ldap() {
	own, answered := j.Rights[self]
	usesLDAP := j.Status["LDAPCONN"] == "CONNECTED" || j.Status["LDAPCONN"] == "ERROR"
	switch {
	case administrator(own):
	case j.InMQM && answered:
		j.addUselessMQM(j.User)
	case usesLDAP:
		j.Add(apitype.CheckNote, "group mqm", ldapFix, "%s uses an LDAP server. Under LDAP authorization the group mqm grants nothing", j.Sample.QMgr)
	}
}
