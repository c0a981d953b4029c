package console

import (
	"testing"
	"time"

	"github.com/situationd/situationd/internal/peers/estate"
)

func TestSnapshot_JudgesTheSiteOnceForEachJudgementAndRound(t *testing.T) {
	t.Parallel()
	w := lowered(t)
	w.facts.Serial = 1
	first := newSnapshot(w.Judgement(), nil)
	round := func() []estate.Answer[estate.Facts] {
		return []estate.Answer[estate.Facts]{{Replies: make([]estate.Reply[estate.Facts], 1)}}
	}
	answers := round()
	site, alone := first.siteOf(answers, nil), first.siteOf(nil, nil)
	w.facts.At = w.facts.At.Add(time.Second)
	later := newSnapshot(w.Judgement(), first)
	if later.siteOf(answers, nil) != site || later.siteOf(nil, nil) != alone || !later.head(User{}).Now.Equal(w.facts.At) {
		t.Error("a later snapshot of the same judgement has another site, or the old time")
	}
	if later.siteOf(round(), nil) == site {
		t.Error("the site has outlasted a round of answers")
	}
	w.facts.Serial++
	if newSnapshot(w.Judgement(), later).siteOf(nil, nil) == alone {
		t.Error("the site has outlasted its judgement")
	}
}
