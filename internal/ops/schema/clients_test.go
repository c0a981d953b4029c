package schema

import (
	"testing"

	"gopkg.in/yaml.v3"
)

func TestSchema_ClientsFile(t *testing.T) {
	t.Parallel()
	schema := compile(t, "clients")
	for text, isValid := range map[string]bool{
		`{defaults: {queues: [A], grants: []}, members: [{qmgr: QM1, conname: mq1, shared_host: true}]}`: true,

		`{members: [{qmgr: QM1, password: x}]}`:           false,
		`{members: [{conname: mq1}]}`:                     false,
		`{defaults: {qmgr: QM1}, members: [{qmgr: QM1}]}`: false,
	} {
		var value map[string]any
		if err := yaml.Unmarshal([]byte(text), &value); err != nil {
			t.Fatal(err)
		}
		if err := schema.Validate(plain(value)); (err == nil) != isValid {
			t.Errorf("%s: %v", text, err)
		}
	}
}
