package siteinit

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/situationd/situationd/examples"
)

// The values of the key grants.
const (
	grantDrain  = "drain"
	grantPing   = "ping"
	grantAccept = "accept"
)

// nobody is the channel's user, so that it grants nothing if CHLAUTH is disabled.
const nobody = "nobody"

// withheld has the authorities that the shipped file leaves out, because each allows more than the daemon does with it.
var withheld = map[string]string{
	grantDrain: "* drain suspends the queue manager. With CHG, a user can give itself every other authority.\n" +
		"SET AUTHREC OBJTYPE(QMGR) %s AUTHADD(CHG)\n",
	grantPing: "* protect and doctor ping the cluster's channels. CTRL also allows stopping them.\n" +
		"SET AUTHREC PROFILE('**') OBJTYPE(CHANNEL) %s AUTHADD(CTRL)\n",
}

// literal returns a text as a string of MQSC.
func literal(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

// mqsc returns the commands that admit the daemon to its queue manager.
func (c *Client) mqsc(qmgr string) string {
	heading := "* The channel and the authorities of the daemon of " + qmgr + ". Written by situationd init.\n" +
		"* The commands may run again at each start of the queue manager.\n\n"
	return heading + c.channelCommands() + "\n" + c.authorityCommands()
}

func (c *Client) channelCommands() string {
	var b strings.Builder
	command := func(parts ...string) { b.WriteString(strings.Join(parts, " +\n    ") + "\n") }
	channel := literal(c.Channel)
	// Each attribute is stated, so that none stays from an earlier definition.
	security := "SSLCIPH(' ') SSLPEER(' ')"
	if c.Subject != "" {
		security = fmt.Sprintf("SSLCIPH(%s) SSLCAUTH(REQUIRED) SSLPEER(%s)", literal(c.Cipher), literal(c.Subject))
	} else if c.usesTLS() {
		security = fmt.Sprintf("SSLCIPH(%s) SSLCAUTH(OPTIONAL) SSLPEER(' ')", literal(c.Cipher))
	}
	limits := fmt.Sprintf("SHARECNV(10) MAXMSGL(%d)", maxMessage)
	if c.Heartbeat > 0 {
		limits += fmt.Sprintf(" HBINT(%d)", c.Heartbeat)
	}
	b.WriteString("* The queue manager needs CHLAUTH(ENABLED), and for a password a CONNAUTH with ADOPTCTX(YES).\n")
	command(fmt.Sprintf("DEFINE CHANNEL(%s) CHLTYPE(SVRCONN) TRPTYPE(TCP) MCAUSER(%s)", channel, literal(nobody)),
		security, limits+" REPLACE")
	record := "SET CHLAUTH(" + channel + ") "
	if c.Subject != "" || !slices.Contains(c.Admit, "*") {
		command(record + "TYPE(ADDRESSMAP) ADDRESS('*') USERSRC(NOACCESS) ACTION(REPLACE)")
	}
	for _, address := range c.Admit {
		command(record+c.admitted(address), c.identity()+" ACTION(REPLACE)")
	}
	return b.String()
}

// admitted returns the part of a CHLAUTH record that matches the daemon.
func (c *Client) admitted(address string) string {
	if c.Subject == "" {
		return "TYPE(ADDRESSMAP) ADDRESS(" + literal(address) + ")"
	}
	match := "TYPE(SSLPEERMAP) SSLPEER(" + literal(c.Subject) + ")"
	if c.Issuer != "" {
		match += " SSLCERTI(" + literal(c.Issuer) + ")"
	}
	if address != "*" {
		match += " ADDRESS(" + literal(address) + ")"
	}
	return match
}

// identity returns the part of a CHLAUTH record that chooses the user. With a password it maps nobody, since every
// user with a valid password would then be the daemon.
func (c *Client) identity() string {
	if c.has(mqPassword) {
		return "USERSRC(CHANNEL) CHCKCLNT(REQUIRED)"
	}
	return "USERSRC(MAP) MCAUSER(" + literal(c.User) + ")"
}

// holder returns the entity that gets the authorities.
func (c *Client) holder() string {
	if c.Group != "" {
		return "GROUP(" + literal(c.Group) + ")"
	}
	return "PRINCIPAL(" + literal(c.User) + ")"
}

func (c *Client) authorityCommands() string {
	const shippedQueues = "'APP.**'"
	holder := c.holder()
	var b strings.Builder
	b.WriteString("* The example ibm-mq-authorities.mqsc explains each of these commands.\n")
	adapt := strings.NewReplacer("GROUP('sitd')", holder, "NOREPLACE", "REPLACE")
	for _, command := range shippedCommands(slices.Contains(c.Grants, grantAccept)) {
		before, after, isPerQueue := strings.Cut(command+"\n", shippedQueues)
		before, after = adapt.Replace(before), adapt.Replace(after)
		if !isPerQueue {
			b.WriteString(before)
			continue
		}
		for _, profile := range c.Queues {
			b.WriteString(before + literal(profile) + after)
		}
	}
	for _, grant := range sortedSet(c.Grants) {
		if format, found := withheld[grant]; found {
			fmt.Fprintf(&b, "\n"+format, holder)
		}
	}
	return b.String()
}

var (
	waysComment    = regexp.MustCompile(`^\* \[([a-z ]+)\]`)
	shippedCommand = regexp.MustCompile(`^(\* )?((?:SET AUTHREC|DEFINE) .*)$`)
	// checksOfProtect matches the optional commands for triggers and for Advanced Message Security. They only read,
	// and init cannot ask the queue manager whether it uses those.
	checksOfProtect = regexp.MustCompile(`OBJTYPE\(PROCESS\)|SYSTEM\.PROTECTION\.POLICY\.QUEUE`)
)

// shippedCommands returns the commands of ibm-mq-authorities.mqsc for connect: mqi.
func shippedCommands(withAccept bool) (commands []string) {
	var ways []string
	for line := range strings.Lines(examples.Authorities) {
		if parts := waysComment.FindStringSubmatch(line); parts != nil {
			ways = strings.Fields(parts[1])
		}
		parts := shippedCommand.FindStringSubmatch(strings.TrimSpace(line))
		if parts == nil {
			continue
		}
		isUsual := parts[1] == "" || checksOfProtect.MatchString(line)
		forDaemon := isUsual && slices.Contains(ways, "mqi")
		forAccept := withAccept && slices.Contains(ways, grantAccept)
		if forDaemon || forAccept {
			commands = append(commands, parts[2])
		}
	}
	return commands
}
