package siteinit

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/util/textfile"
)

// The files of a client connection in a member's folder.
const (
	mqPassword  = "mq.password"
	keyDatabase = "key.kdb"
	keyPKCS12   = "key.p12"
	keyStash    = "key.sth"
	keyPassword = "key.password"
	jsonTable   = "ccdt.json"
	binaryTable = "ccdt.tab"
)

// maxConnName is the length of a channel's CONNAME.
const maxConnName = 264

// maxUnixUser is IBM MQ's limit for the name of an account of AIX or Linux.
const maxUnixUser = 12

// Client is a daemon's client connection, and what its queue manager grants. It holds no secret.
type Client struct {
	// Name is that of the member's folder.
	Name       string `json:"name"`
	SharedHost bool   `json:"shared_host,omitempty"`
	// ConnName has HOST(PORT) of each instance. Without it, CCDT is a URL or one of Copies.
	ConnName []string `json:"conname,omitempty"`
	CCDT     string   `json:"ccdt,omitempty"`
	Channel  string   `json:"channel"`
	Admit    []string `json:"admit"`
	User     string   `json:"user"`
	// Copies names the files that init copies into the member's folder.
	Copies           []string `json:"copies,omitempty"`
	Cipher           string   `json:"cipher,omitempty"`
	CertificateLabel string   `json:"certificate_label,omitempty"`
	Subject          string   `json:"subject,omitempty"`
	Issuer           string   `json:"issuer,omitempty"`
	QMgrSubject      string   `json:"qmgr_subject,omitempty"`
	Group            string   `json:"group,omitempty"`
	Queues           []string `json:"queues"`
	Grants           []string `json:"grants,omitempty"`
	// Heartbeat is HBINT. It is 0, for IBM's default, in a member that release 0.6.0 has added.
	Heartbeat int `json:"heartbeat,omitempty"`
}

func (c *Client) has(name string) bool { return slices.Contains(c.Copies, name) }

func (c *Client) usesTLS() bool { return c.has(keyDatabase) || c.has(keyPKCS12) }

// needsTable reports whether init writes a channel table, which alone can define a channel with TLS.
func (c *Client) needsTable() bool { return c.usesTLS() && c.CCDT == "" }

func (c *Client) authenticates() bool { return c.has(mqPassword) || c.Subject != "" }

var connNameForm = regexp.MustCompile(`^([^\s()]+) *(?:\( *(\d{1,5}) *\))?$`)

// splitConnName reads HOST or HOST(PORT).
func splitConnName(text string) (host string, port int, ok bool) {
	parts := connNameForm.FindStringSubmatch(text)
	if parts == nil {
		return "", 0, false
	}
	port, _ = strconv.Atoi(cmp.Or(parts[2], "1414")) // the pattern admits only digits
	return parts[1], port, validPort(port) && checkHost(parts[1]) == nil
}

func (r *clientsReader) readConnection(m *listedMember) {
	m.library = r.text(m, "library")
	m.Channel = cmp.Or(r.text(m, "channel"), defaultChannel)
	for _, text := range r.hosts(m, "conname") {
		host, port, ok := splitConnName(text)
		if !ok {
			r.reject(m.at("conname"), `write "HOST(PORT)", or "HOST(PORT),HOST(PORT)" for several instances`, "%.80q is not a CONNAME", text)
		}
		m.ConnName = append(m.ConnName, fmt.Sprintf("%s(%d)", host, port))
	}
	m.CCDT = r.text(m, "ccdt")
	switch {
	case strings.Contains(m.CCDT, "://"):
		if u, err := url.Parse(m.CCDT); err != nil || u.User != nil || u.RawQuery != "" {
			r.reject(m.at("ccdt"), "download the channel table, and set ccdt to that file", "the URL of ccdt is invalid, or may contain a secret")
		}
	case m.CCDT != "":
		r.copyTable(m)
	}
}

func (r *clientsReader) copyTable(m *listedMember) {
	path := r.path(m.CCDT)
	data := r.content(m, "ccdt", path)
	m.CCDT = binaryTable
	if text := textfile.Unicode(data); bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) {
		m.CCDT = jsonTable
		data = text
		r.checkTable(m, path, text)
	}
	m.addCopy(m.CCDT, data)
}

// checkTable reports a table that does not lead to the channel which the MQSC defines.
func (r *clientsReader) checkTable(m *listedMember, path string, text []byte) {
	var table channelTable
	if err := json.Unmarshal(text, &table); err != nil {
		r.reject(m.at("ccdt"), "", "%s is not a valid channel table: %v", path, err)
	}
	i := slices.IndexFunc(table.Channels, func(c tableChannel) bool { return c.Name == m.Channel && c.Client.QMgr == m.QMgr })
	if i < 0 {
		r.reject(m.at("ccdt"), "add it there, or name the daemon's own channel with channel: NAME", "%s has no channel %s for %s", path, m.Channel, m.QMgr)
		return
	}
	m.Cipher = table.Channels[i].Security.Cipher
}

func (r *clientsReader) checkConnection(m *listedMember) {
	switch hasConnName := len(m.ConnName) > 0; {
	case !hasConnName && m.CCDT == "":
		r.reject(m.node, `add conname: "HOST(1414)", or ccdt: FILE`, "%s has neither conname nor ccdt", m.QMgr)
	case hasConnName && m.CCDT != "":
		r.reject(m.at("conname"), `remove one, or unset its default with ""`, "%s has both conname and ccdt", m.QMgr)
	case len(strings.Join(m.ConnName, ",")) > maxConnName:
		r.reject(m.at("conname"), "use shorter names, or a ccdt", "the conname of %s has more than %d characters", m.QMgr, maxConnName)
	case !hasConnName && m.QMgrSubject != "":
		r.reject(m.at("qmgr_subject"), "remove qmgr_subject, and set SSLPEER in the channel table", "qmgr_subject has no effect with ccdt")
	case strings.HasPrefix(m.Channel, "SYSTEM."):
		r.reject(m.at("channel"), "give the daemon its own channel, such as "+defaultChannel, "the MQSC would replace the queue manager's channel %s", m.Channel)
	}
}

func (r *clientsReader) readLogin(m *listedMember) {
	m.User = cmp.Or(r.text(m, "user"), defaultUser)
	m.Admit = r.texts(m, "admit")
	if m.entries.Get("admit") == nil {
		m.Admit = []string{"*"}
	}
	r.copyPassword(m, "password_file", mqPassword)
	store := r.text(m, "key_repository")
	if store == "" {
		r.rejectTLSKeys(m)
		return
	}
	r.copyKeyStore(m, r.path(store))
	m.Cipher = cmp.Or(r.text(m, "cipher"), m.Cipher, defaultCipher)
	m.CertificateLabel = r.text(m, "certificate_label")
	m.Subject = r.distinguishedName(m, "subject")
	m.Issuer = r.distinguishedName(m, "issuer")
	m.QMgrSubject = r.distinguishedName(m, "qmgr_subject")
}

// rejectTLSKeys reports a member that asks for TLS and would get none. An empty key_repository switches TLS off on purpose.
func (r *clientsReader) rejectTLSKeys(m *listedMember) {
	const help = "add key_repository: FILE, a .kdb or .p12"
	if m.Cipher != "" {
		r.reject(m.at("ccdt"), help, "the channel table uses TLS, but %s has no key store", m.QMgr)
	}
	for _, key := range []string{"cipher", "certificate_label", "subject", "issuer", "qmgr_subject", "key_repository_password_file"} {
		if m.entries.Get("key_repository") == nil && r.text(m, key) != "" {
			r.reject(m.at(key), help, "%s is for TLS, but %s has no key store", key, m.QMgr)
		}
	}
}

func (r *clientsReader) checkLogin(m *listedMember) {
	isOpen := r.isTrue(m, "unauthenticated")
	lacksLogin := !isOpen && !m.authenticates()
	switch {
	case isOpen && m.authenticates():
		r.reject(m.at("unauthenticated"), "remove one of them", "%s has a login, and also unauthenticated: true", m.QMgr)
	case lacksLogin && m.usesTLS():
		r.reject(m.node, `add the name in the daemon's certificate, such as subject: "CN=situationd", or a password_file`, "%s would admit every certificate that it trusts", m.QMgr)
	case lacksLogin:
		r.reject(m.node, "add password_file, or key_repository and subject", "the daemon has no login at %s", m.QMgr)
	case m.Issuer != "" && m.Subject == "":
		r.reject(m.at("issuer"), "add subject", "the key issuer has no effect without the key subject")
	case len(m.Admit) == 0:
		r.reject(m.at("admit"), forms["admit"].help, "the channel of %s would admit no address", m.QMgr)
	case slices.ContainsFunc(m.Admit, isImpossibleIPv4):
		r.reject(m.at("admit"), forms["admit"].help, "the key admit of %s has an invalid IP address", m.QMgr)
	case administrator.MatchString(m.Group):
		r.reject(m.at("group"), "name a group that has only the daemon's user", "the group %s has every authority in IBM MQ", m.Group)
	case administrator.MatchString(m.User), strings.EqualFold(m.User, nobody):
		r.reject(m.at("user"), "give the daemon its own user, such as "+defaultUser, "the user %s has a special meaning for IBM MQ", m.User)
	case m.Group == nobody:
		r.reject(m.at("group"), "name a group that has only the daemon's user", "every user has the authorities of the group %s", nobody)
	}
}

// administrator matches the privileged users and groups of IBM MQ, also with a domain of Windows.
var administrator = regexp.MustCompile(`(?i)^(.*\\)?(mqm|qmqm|qmqmadm|musr_mqadmin\d*|administrators)(@.*)?$`)

// isImpossibleIPv4 reports whether a pattern of numbers can match no address.
func isImpossibleIPv4(pattern string) bool {
	if strings.Trim(pattern, "0123456789.*-") != "" {
		return false
	}
	parts := strings.Split(pattern, ".")
	for number := range strings.SplitSeq(strings.Join(parts, "-"), "-") {
		if _, err := strconv.ParseUint(number, 10, 8); err != nil && number != "*" {
			return true
		}
	}
	return len(parts) > 4 || (len(parts) < 4 && !slices.Contains(parts, "*"))
}

func (r *clientsReader) copyKeyStore(m *listedMember, path string) {
	const key = "key_repository"
	name := keyDatabase
	switch strings.ToLower(filepath.Ext(path)) {
	case ".kdb":
	case ".p12", ".pfx":
		name = keyPKCS12
	case "": // IBM MQ names a key database by its stem
		path += ".kdb"
	default:
		r.reject(m.at(key), "convert PEM files with openssl pkcs12 -export", "the key store %s is neither a .kdb nor a .p12 file", path)
	}
	m.addCopy(name, r.content(m, key, path))
	r.copyPassword(m, "key_repository_password_file", keyPassword)
	if m.has(keyPassword) {
		return
	}
	stash := strings.TrimSuffix(path, filepath.Ext(path)) + ".sth"
	if data, err := r.read(stash); data == nil && err == nil {
		r.reject(m.at(key), "create that stash file, or add key_repository_password_file", "the key store has no password: there is no stash file %s", stash)
	}
	m.addCopy(keyStash, r.content(m, key, stash))
}

// copyPassword adds a password file. No message has the key's value, which a person may have taken for the password.
func (r *clientsReader) copyPassword(m *listedMember, key, name string) {
	path := r.text(m, key)
	if path == "" {
		return
	}
	data, err := r.read(r.path(path))
	password := strings.TrimRight(string(textfile.Unicode(data)), "\r\n")
	switch {
	case err != nil:
		r.reject(m.at(key), "name a plain file that you may read", "the file named by %s cannot be read", key)
	case data == nil:
		r.reject(m.at(key), "name a file that contains the password; its path is relative to the clients file", "the file named by %s does not exist", key)
	case password == "" || strings.ContainsAny(password, "\r\n"):
		r.reject(m.at(key), "write only the password into it", "the file named by %s is empty, or has several lines", key)
	}
	m.addCopy(name, []byte(password+"\n"))
}

func (m *listedMember) addCopy(name string, data []byte) {
	m.Copies = append(m.Copies, name)
	m.copies[name] = string(data)
}

func (r *clientsReader) path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(filepath.Dir(r.Name), name)
}

// content returns the file that a key names.
func (r *clientsReader) content(m *listedMember, key, path string) []byte {
	data, err := r.read(path)
	switch {
	case err != nil:
		r.reject(m.at(key), "", "%s: %v", key, err)
	case data == nil:
		r.reject(m.at(key), "write its path relative to this file", "%s: there is no file %s", key, path)
	case len(data) == 0:
		r.reject(m.at(key), "copy it again", "%s: %s is empty", key, path)
	}
	return data
}
