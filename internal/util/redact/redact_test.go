package redact

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"
)

var addresses = map[string]string{
	"https://hooks.slack.com/services/T1/B2/SECRET":                 "https://hooks.slack.com/services/***",
	"https://x.webhook.office.com/webhookb2/SECRET@SECRET/Incoming": "https://x.webhook.office.com/***",
	"https://x.logic.azure.com:443/api?sig=SECRET&v=1":              "https://x.logic.azure.com:443/api?***",
	"https://api.telegram.org/bot1:SECRET/send":                     "https://api.telegram.org/***",
	"https://ntfy.sh/secret":                                        "https://ntfy.sh/***",
	"http://h?SECRET":                                               "http://h?***",
	"http://h/health#SECRET":                                        "http://h/health#***",
	"http://h/health;jsessionid=SECRET":                             "http://h/***",
	"http://[::1]:80/SECRET@x":                                      "http://[::1]:80/***",
	"socks5://SECRET@proxy:1080":                                    "socks5://***@proxy:1080",
	"htps://u:SECRET/SECRET@h/SECRET":                               "htps://***@h/***",
	"http://h/hook/${QUEUE}/SECRET":                                 "http://h/hook/${QUEUE}/***",
	"http://h/hook/${QUEUE}":                                        "http://h/hook/${QUEUE}",
	"http://127.0.0.1:8080/actuator/health/":                        "http://127.0.0.1:8080/actuator/health/",
}

func TestAddress(t *testing.T) {
	t.Parallel()
	for address, want := range addresses {
		if got := Address(address); got != want || Address(got) != want {
			t.Errorf("%s becomes %s, want %s", address, got, want)
		}
		for _, form := range []string{`Post "%s": refused`, "%s: refused", "(see %s), file:///etc/a.json", "[{webhook: '%s'}]"} {
			if got := Text(fmt.Sprintf(form, address)); got != fmt.Sprintf(form, want) {
				t.Errorf("%s in a text: %s", address, got)
			}
		}
		_, bare, _ := strings.Cut(address, "://")
		for _, line := range []string{"exec: [curl, " + address + "]", "- {webhook: " + bare + "}", `{"url":"` + bare + `"}`} {
			if got := Line(line); strings.Contains(strings.ToUpper(got), "SECRET") || len(got) != len(line) {
				t.Errorf("%s becomes %s", line, got)
			}
		}
	}
	if got := Address("http://h/hook/PAY.IN/SECRET", "PAY.IN"); got != "http://h/hook/PAY.IN/***" {
		t.Errorf("with the name of the queue: %s", got)
	}
}

func TestError_HidesEchoesAndKeepsTheCause(t *testing.T) {
	t.Parallel()
	answer := fmt.Errorf("Cannot POST /services/SECRET1, token 'SECRET/2=' (SECRET%%2F2%%3D): %w", context.DeadlineExceeded)
	err := Error(answer, "https://h/services/SECRET1?token=SECRET%2F2%3D")
	if want := "Cannot POST /services/***, token '***' (***): context deadline exceeded"; err.Error() != want || !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want %s", err, want)
	}
}

func FuzzText(f *testing.F) {
	for address := range addresses {
		f.Add("url: " + address)
	}
	f.Fuzz(func(t *testing.T, text string) {
		Echo(Address(text), text)
		if got := Line(text); utf8.RuneCountInString(got) != utf8.RuneCountInString(text) {
			t.Errorf("%q becomes %q, which has a different length", text, got)
		}
	})
}
