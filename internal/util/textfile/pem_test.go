package textfile

import "testing"

func TestPEM_BundleKeepsEveryBlock(t *testing.T) {
	const block = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----"
	for _, between := range []string{"", "\ufeff", "\r\n\ufeff", "\r", "\n\t"} {
		if got := string(PEM([]byte(block + between + block))); got != block+"\n"+block+"\n" {
			t.Errorf("%q between the blocks: %q", between, got)
		}
	}
}

func TestUnicode_KeepsTheBytesOfAPassword(t *testing.T) {
	if got := string(Unicode([]byte("f\xfcr "))); got != "f\xfcr " {
		t.Errorf("got %q", got)
	}
}
