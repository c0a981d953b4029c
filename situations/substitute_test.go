package situations

import "testing"

func TestExpand_NamesThatOnlyTextsHave(t *testing.T) {
	t.Parallel()
	const text = "${HOST} ${PERCENT_FULL}"
	for want, row := range map[string]Row{
		"mq1 85.5":            {Host: "mq1", Env: Attributes{CURDEPTH: 4275, MAXDEPTH: 5000}},
		"localhost 100.0":     {Env: Attributes{}},
		"mq1 unknown":         {Host: "mq1", Env: Attributes{MAXDEPTH: 5000}, Missing: []string{"CURDEPTH"}},
		"mq2 unknown":         {Host: "mq2", Queue: "Q"},
		"mq1 unknown channel": {Host: "mq1", Env: ChannelAttributes{}},
	} {
		got := Expand(text, &row)
		if _, isChannel := row.Env.(ChannelAttributes); isChannel {
			got += " channel"
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
