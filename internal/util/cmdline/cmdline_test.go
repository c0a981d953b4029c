package cmdline

import "testing"

func TestWithHost(t *testing.T) {
	t.Parallel()
	const sentence, aside = " Run the command on the host of QM2.", " (run the command on the host of QM2)"
	for advice, added := range map[string]string{
		"Start the reader on QM2.":                      "",
		"Try situationd release A --qmgr QM2.":          sentence,
		"Release it (situationd release A --qmgr QM2).": sentence,
		"situationd accept --config '/my files/a.yaml'": aside,
		"situationd explain routing A --from QM2":       aside,
		"situationd init --from site.tar":               "",
		"situationd status --qmgr QM2 on its host":      "",
		"situationd status --qmgr QM22":                 "",
		"Try situationd lowered --qmgr QM2." + sentence: "",
		RunSync(): "",
	} {
		if got := WithHost(advice, "QM2"); got != advice+added {
			t.Errorf("got %q, want %q", got, advice+added)
		}
	}
	if got := WithHost("ALTER QMGR MONQ(LOW)", "QM2"); got != "on QM2: ALTER QMGR MONQ(LOW)" {
		t.Errorf("got %q", got)
	}
}

func TestMQSC_NameStaysOneString(t *testing.T) {
	if got, want := MQSC("TO.a')\nDELETE QLOCAL('Q"), "'TO.a'') DELETE QLOCAL(''Q'"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
