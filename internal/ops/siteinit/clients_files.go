package siteinit

import (
	"cmp"
	"fmt"
	"path"
	"strings"
)

// operatorFolder has the files with which a person runs protect, and Prometheus scrapes.
const operatorFolder = "operator"

// membersFolder has a folder with the files of each daemon.
const membersFolder = "members"

// maxMessage is the greatest MAXMSGL. A channel's limits the messages that the daemon can move.
const maxMessage = 100 << 20

// folder returns the folder of the daemon's files, relative to that of the state.
func (d *Daemon) folder() string {
	if d.Client == nil {
		return ""
	}
	return membersFolder + "/" + d.Client.Name
}

// path returns the path of one of the daemon's files, relative to the folder of the state.
func (d *Daemon) path(name string) string { return path.Join(d.folder(), name) }

func (d *Daemon) mqscFile() string { return "mqsc/" + d.Client.Name + ".mqsc" }

// own returns the name of a file of the daemon's connection. On a shared host it has the member's name.
func (d *Daemon) own(name string) string {
	if d.Instance == "" {
		return name
	}
	stem, extension, _ := strings.Cut(name, ".")
	return stem + "-" + d.Instance + "." + extension
}

// startFiles returns the files whose change needs a restart. An open connection does not read its channel table again.
func (d *Daemon) startFiles() []string {
	names := []string{d.path(d.File())}
	if c := d.Client; c.needsTable() || c.has(c.CCDT) {
		names = append(names, d.path(d.own(cmp.Or(c.CCDT, jsonTable))))
	}
	return names
}

// hasClients reports whether the state is that of init --clients.
func (s *State) hasClients() bool { return len(s.Daemons) > 0 && s.Daemons[0].Client != nil }

// clientsFiles returns the files of init --clients.
func (s *State) clientsFiles() []file {
	out := []file{{name: ".gitignore", text: "# This folder holds keys and passwords. Commit the clients file instead.\n*\n"}}
	out = append(out, s.operatorFiles()...)
	for i := range s.Daemons {
		d := &s.Daemons[i]
		out = append(out, s.memberFiles(d)...)
		out = append(out, file{name: d.mqscFile(), text: d.Client.mqsc(d.QMgr)})
	}
	if s.Kubernetes != nil {
		out = append(out, s.kubernetesFiles()...)
	}
	return out
}

func (s *State) operatorFiles() []file {
	return inFolder(operatorFolder, append(s.Site.sharedFiles(), s.loginFiles()...))
}

// memberFiles returns all that a daemon needs in /etc/situationd.
func (s *State) memberFiles(d *Daemon) []file {
	out := append(s.Site.sharedFiles(), ruleFiles()...)
	for _, name := range d.Client.Copies {
		out = append(out, file{name: d.own(name), text: s.copies[d.QMgr][name], access: serviceGroup, given: true})
	}
	if d.Client.needsTable() {
		out = append(out, file{name: d.own(jsonTable), text: d.Client.table(d.QMgr)})
	}
	return inFolder(d.folder(), append(out, s.configFiles(d)...))
}

// inFolder moves files into a folder. The service's group does not exist here, so only the owner may read a secret.
func inFolder(folder string, files []file) []file {
	for i := range files {
		f := &files[i]
		f.name = path.Join(folder, f.name)
		if f.access != everyone {
			f.access = rootOnly
		}
	}
	return files
}

// clientSettings returns the lines of the configuration file's section mqi that make a client connection.
func (d *Daemon) clientSettings() string {
	c := d.Client
	if c == nil {
		return ""
	}
	var b strings.Builder
	set := func(key, value string) { fmt.Fprintf(&b, "    %s: %q\n", key, value) }
	switch {
	case c.needsTable():
		set("ccdt", d.own(jsonTable))
	case c.has(c.CCDT):
		set("ccdt", d.own(c.CCDT))
	case c.CCDT != "":
		set("ccdt", c.CCDT)
	default:
		set("channel", c.Channel)
		set("host", strings.Join(c.ConnName, ","))
	}
	for _, name := range c.Copies {
		switch name {
		case mqPassword:
			set("user", c.User)
			set("password_file", d.own(name))
		case keyDatabase, keyPKCS12:
			set("key_repository", keyRepository(d.own(name)))
		case keyPassword:
			set("key_repository_password_file", d.own(name))
		}
	}
	if c.CertificateLabel != "" {
		set("certificate_label", c.CertificateLabel)
	}
	set("grant_to", c.holder())
	return b.String()
}

// keyRepository returns a key store's name for IBM's library. Releases before 9.3 always append .kdb, and later ones
// only to a name without an extension.
func keyRepository(name string) string {
	if stem := strings.TrimSuffix(name, ".kdb"); !strings.Contains(stem, ".") {
		return stem
	}
	return name
}

// heartbeatSeconds is HBINT at both ends of the daemon's channel, because the larger value applies. After twice that
// time, the queue manager ends a silent connection and frees the messages of its move.
const heartbeatSeconds = 10

// channelTable is a client channel definition table in JSON.
type channelTable struct {
	Channels []tableChannel `json:"channel"`
}

type tableChannel struct {
	Name   string `json:"name"`
	Type   string `json:"type"`
	Client struct {
		QMgr      string          `json:"queueManager"`
		Instances []tableInstance `json:"connection"`
	} `json:"clientConnection"`
	Management struct {
		Heartbeat int `json:"heartbeatInterval"`
	} `json:"connectionManagement,omitzero"`
	General struct {
		MaxMessage int `json:"maximumMessageLength"`
	} `json:"general"`
	Security struct {
		Cipher   string `json:"cipherSpecification"`
		PeerName string `json:"certificatePeerName,omitempty"`
	} `json:"transmissionSecurity"`
}

type tableInstance struct {
	Host string `json:"host"`
	Port int    `json:"port"`
}

func (c *Client) table(qmgr string) string {
	channel := tableChannel{Name: c.Channel, Type: "clientConnection"}
	channel.Client.QMgr = qmgr
	for _, text := range c.ConnName {
		host, port, _ := splitConnName(text) // the reader has checked it
		channel.Client.Instances = append(channel.Client.Instances, tableInstance{host, port})
	}
	channel.Management.Heartbeat = c.Heartbeat
	channel.General.MaxMessage = maxMessage
	channel.Security.Cipher = c.Cipher
	channel.Security.PeerName = c.QMgrSubject
	text, _ := encode(channelTable{[]tableChannel{channel}}) // texts and numbers always encode
	return string(text)
}
