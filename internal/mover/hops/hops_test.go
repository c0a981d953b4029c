package hops

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

func TestMarkOf_IgnoresOnlyTheFractionOfThePutTime(t *testing.T) {
	t.Parallel()
	mark := MarkOf(api.MoveKey{PutDateTime: 7123})
	if MarkOf(api.MoveKey{PutDateTime: 7120}) != mark {
		t.Error("a put time in hundredths gives another mark")
	}
	for _, other := range []api.MoveKey{{PutDateTime: 8123}, {PutDateTime: 7123, MsgId: mqi.MsgId{23: 1}}, {PutDateTime: 7123, CorrelId: mqi.MsgId{23: 1}}} {
		if MarkOf(other) == mark {
			t.Errorf("%+v has the same mark", other)
		}
	}
}

func TestList_Full_StillRefusesEveryMovedMessage(t *testing.T) {
	t.Parallel()
	moved := []Mark{{Put: 1 << 40}} // from a clock that runs ahead
	for second := range int64(maxMarks + 500) {
		moved = append(moved, Mark{Put: second})
	}
	var list List
	list.Add(moved[:maxMarks])
	list.Add(moved[maxMarks:])
	if len(list.Marks) != maxMarks {
		t.Errorf("the list has %d marks", len(list.Marks))
	}
	for _, mark := range moved {
		if part := list.Since(mark.Put); !part.MayHaveMoved(mark) {
			t.Fatalf("%+v could move again", mark)
		}
	}
	if list.MayHaveMoved(Mark{Put: 501, Digest: "new"}) {
		t.Error("a new message counts as moved, although none of its second was dropped")
	}
}

func TestStore_DamagedFile_CountsEarlierMessagesAsMoved(t *testing.T) {
	t.Parallel()
	store := Store{Dir: filepath.Join(t.TempDir(), "hops")}
	if err := store.Change("A/B", func(*List) {}); err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"", `{"marks": [{"put": 2}, {"put": 1}]}`} {
		if err := os.WriteFile(store.path("A/B"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := store.Change("A/B", func(*List) {}); err != nil {
			t.Fatal(err)
		}
		now := time.Now().Unix()
		list, err := store.Read("A/B")
		if err != nil || !list.MayHaveMoved(Mark{Put: now - 3600}) || list.MayHaveMoved(Mark{Put: now + 2}) {
			t.Errorf("%q gives %+v, %v", text, list, err)
		}
	}
}
