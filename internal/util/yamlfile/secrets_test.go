package yamlfile

import (
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

// reportEveryValue reports each key and value of a file as an error that quotes it, which is the worst case for
// leaking secrets. It returns the problems as text and as JSON.
func reportEveryValue(text string, hasSecrets bool) string {
	kind := &Kind{HasSecrets: hasSecrets}
	for _, name := range []string{"basic_auth", "username", "password_file", "url", "values"} {
		kind.Keys = append(kind.Keys, Key{Name: name})
	}
	d := Read(File{Name: "f", Data: []byte(text)}, kind)
	var visit func(n *yaml.Node)
	visit = func(n *yaml.Node) {
		if n.Kind == yaml.ScalarNode {
			d.Fail(d.At(n), "value", "write "+Quote(n.Value), "%s is wrong", n.Value)
		}
		for _, sub := range n.Content {
			visit(sub)
		}
	}
	if d.Root != nil {
		visit(d.Root)
	}
	problems := d.Problems()
	return string(FormatText(problems)) + string(FormatJSON(problems))
}

func TestProblemsRepeatNoSecret(t *testing.T) {
	for _, form := range []string{
		"password: @", "mqi: {user: u, pasword: @, host: h}", "password:@", `{"password":"@"}`, "PASSWORD = @", "a: 1\n  pw: '@",
		"client_secret:\n  @", "key: |\n  @\nb: [", "bearer_token: \"@\" x", "a: 1\n\ttoken: @", "a: [ # password: @",
		"basic_auth: @", "basic_auth: {username: u, @}", "basic_auth: {username: u password: @}", "- basic_auth: {u: @}",
		"- url: x\n  basic_auth:\n    username: u\n    word: @", "- {url: x, basic_auth: {username: u,\n    word: @}}",
		"basic_auth_users:\n  # comment\n  alice: @\n  alice: @", "basic_auth_users:\n  a: b\nalice:$2y$10$@",
		"http_headers:\n  X-Key:\n    values:\n    - @", "http_headers: {X-Key: {values: [@]}}", "authorization:\n  credentials: @",
		"exec: [curl, -u, 'u:@']", "exec: [tool, --password, @]", "exec: [curl, -H, 'Authorization: Bearer @']",
		"mqsc: ALTER AUTHINFO(A) LDAPPWD('@')", "- targets: ['u:@\x00h:1']", "@",
	} {
		for _, secret := range []string{"Xy4711", "*Xy4711", "!Xy4711", "%Xy4711", "Xy4711,Xy4712", "Xy4711?}Xy4712", "Xy4711 Xy4712"} {
			if strings.Contains(form, "\x00") && secret != "Xy4711" {
				continue
			}
			text := strings.NewReplacer("@", secret, "\x00", "@").Replace(form)
			if got := reportEveryValue(text, false); strings.Contains(got, "Xy47") || !strings.HasPrefix(got, "f:") {
				t.Errorf("%q:\n%s", text, got[:strings.Index(got, "[\n")])
			}
		}
	}
	if got := reportEveryValue("alice: Xy4711\n", true); strings.Contains(got, "Xy47") || !strings.Contains(got, "alice is wrong") {
		t.Errorf("a file of logins:\n%s", got)
	}
}

func TestProblemsShowLinesWithoutSecrets(t *testing.T) {
	for _, line := range []string{"- {basic_auth: {username: u, password_file: f}, colour: red}", "  password_file: f", "colour: red"} {
		if got := reportEveryValue("basic_auth:\n"+line, false); !strings.Contains(got, "2 | "+line) && !strings.HasPrefix(line, "-") {
			t.Errorf("%q:\n%s", line, got)
		}
		if got := reportEveryValue(line, false); !strings.Contains(got, "1 | "+line) {
			t.Errorf("%q:\n%s", line, got)
		}
	}
}
