package siteinit

import (
	"regexp"
	"slices"
	"sync"

	"github.com/situationd/situationd/ibmmq/mqi"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// The maps of a clients file.
const (
	placeClients  = "a clients file"
	placeDefaults = "the defaults"
	placeMember   = "a member"
)

const (
	defaultChannel = "SITD.SVRCONN"
	defaultUser    = "sitd"
	defaultCipher  = "ANY_TLS12_OR_HIGHER"
	exampleMember  = `{qmgr: QM1, conname: "mq1(1414)", address: sitd1, password_file: mq.password, queues: ["APP.**"]}`
)

// ClientsKeys returns the keys of a clients file.
func ClientsKeys() []yamlfile.Key {
	member := func(name, kind, usual, doc string) yamlfile.Key {
		return yamlfile.Key{Place: placeMember, Name: name, Type: kind, Default: usual, Doc: doc}
	}
	keys := append([]yamlfile.Key{
		{Place: placeClients, Name: "members", Type: "list", Doc: "one entry for each queue manager"},
		{Place: placeClients, Name: "defaults", Type: "map", Doc: "default values for keys that a member does not set"},
		{Place: placeClients, Name: "kubernetes", Type: "map", Doc: "also write manifests for Kubernetes"},
		member("qmgr", "text", "", "the queue manager"),
		member("name", "text", "qmgr", "name of the member's folder"),
		member("address", "text or list", "", "HOST or HOST:PORT at which the peers reach the daemon; the usual port is 9420"),
		member("cert_names", "text or list", "", "further names in the certificate of the daemon's port"),
		member("shared_host", "true or false", "false", "name the files after the member, for the unit situationd@NAME"),
		member("library", "text", mqi.DefaultLibrary, "path of IBM's MQ library on the daemon's host"),
		member("conname", "text or list", "", "HOST(PORT) of each instance of the queue manager"),
		member("ccdt", "text", "", "file or URL of a channel table, in place of conname"),
		member("channel", "text", defaultChannel, "the daemon's own channel; the generated MQSC replaces any channel of that name"),
		member("admit", "text or list", "*", "the addresses that may use the channel, in the syntax of CHLAUTH"),
		member("user", "text", defaultUser, "the daemon's user at the queue manager"),
		member("password_file", "text", "", "file with the user's password"),
		member("unauthenticated", "true or false", "false", "every client from an address in admit runs as the daemon's user, without a login"),
		member("key_repository", "text", "", "key store for TLS: a .kdb or .p12 file"),
		member("key_repository_password_file", "text", "", "file with the key store's password, in place of its .sth file"),
		member("certificate_label", "text", "", "label of the daemon's certificate in the key store"),
		member("subject", "text", "", "distinguished name of the daemon's certificate; the channel admits no other"),
		member("issuer", "text", "", "distinguished name that the issuer of the daemon's certificate must have"),
		member("qmgr_subject", "text", "", "distinguished name that the queue manager's certificate must have"),
		member("cipher", "text", defaultCipher, "the channel's SSLCIPH"),
		member("queues", "text or list", "", "authority profiles of the queues that the daemon may protect"),
		member("group", "text", "", "grant the authorities to this group, not to the user"),
		member("grants", "text or list", "", "further authorities: drain, ping, accept"),
	}, kubernetesKeys()...)
	for _, key := range slices.Clone(keys) {
		isShared := key.Name != "qmgr" && key.Name != "name"
		if key.Place == placeMember && isShared {
			key.Place = placeDefaults
			keys = append(keys, key)
		}
	}
	return keys
}

// form is what a value must look like. Values become parts of paths and of MQSC, so none has a line break.
type form struct {
	pattern func() *regexp.Regexp
	help    string
}

// lazyPattern compiles a pattern at its first use. Counted repeats take megabytes, which every command would pay for.
func lazyPattern(text string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(text) })
}

var (
	distinguishedName = form{lazyPattern(`^\PC{1,500}$`), `write a distinguished name in quotes, such as "CN=situationd,O=Example"`}
	entityName        = form{lazyPattern(`^\PC{1,256}$`), "write one name, such as sitd"}

	// forms has the form of each key that has no parser of its own.
	forms = map[string]form{
		"qmgr":              {lazyPattern(`^[\w./%]{1,48}$`), "write up to 48 of A-Z a-z 0-9 . / _ %"},
		"name":              {lazyPattern(`^\w[\w.-]{0,47}$`), "write up to 48 of A-Z a-z 0-9 . _ -, and begin with a letter or digit"},
		"channel":           {lazyPattern(`^[\w./%]{1,20}$`), "write up to 20 of A-Z a-z 0-9 . / _ %"},
		"queues":            {lazyPattern(`^[\w./%*?]{1,48}$`), `write a list of names or profiles, such as [ORDERS, "APP.**"]`},
		"admit":             {lazyPattern(`^[\w.:*-]{1,253}$`), `write a list of addresses or patterns, such as ["10.1.*", "10.2.0.1-9"]`},
		"cipher":            {lazyPattern(`^[A-Z0-9_]{1,32}$`), "write a CipherSpec in upper case, such as ANY_TLS13"},
		"certificate_label": {lazyPattern(`^\PC{1,64}$`), "write up to 64 characters"},
		"library":           {lazyPattern(`^/\PC+$`), "write an absolute path, such as " + mqi.DefaultLibrary},
		"grants":            {lazyPattern(`^(drain|ping|accept)$`), "write a list of drain, ping and accept, or []"},
		"user":              entityName,
		"group":             entityName,
		"subject":           distinguishedName,
		"issuer":            distinguishedName,
		"qmgr_subject":      distinguishedName,
		"image":             {lazyPattern(`^(\w[-\w.]*(:\d+)?/)?[a-z0-9][-a-z0-9_.]*(/[a-z0-9][-a-z0-9_.]*)*(:\w[-\w.]*)?(@\w+:[0-9a-f]+)?$`), "write REGISTRY/NAME:TAG"},
		"namespace":         labelForm,
		"sidecar":           labelForm,
		"pull_secret":       nameForm,
		"storage_class":     nameForm,
	}
)
