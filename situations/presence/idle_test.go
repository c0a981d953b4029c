package presence

import (
	"testing"
	"time"
)

// lookAt plays one look each second. A letter stands for the state of the queue:
//
//	. empty, and the reader is idle       e empty, and the reader works
//	w a message waits, the reader works   s a message waits beside an idle reader
//	x like w, with an exclusive reader    n like w, without a reader
//	u like w, without HSTATE              k like w, but the message cannot move
//	b like w, beside a browsing handle    f like b, but the worker has no message
//	- no look
//
// It returns the time of the last look, and the numbers of the looks that woke the sampler.
func lookAt(w *Workload, states string) (at time.Time, wakes []int) {
	at = time.Unix(1e9, 0)
	var age time.Duration
	for i, state := range states {
		at = at.Add(time.Second)
		age += time.Second
		status := Status{Depth: 1, Readers: 1, Oldest: age}
		handles := Handles{Known: state != 'u', Open: 1, Exclusive: state == 'x'}
		movable := age
		switch state {
		case '-':
			continue
		case '.':
			status, age, handles.InCall = Status{}, 0, 1
		case 'e':
			status, age = Status{}, 0
		case 's':
			handles.InCall = 1
		case 'n':
			status.Readers, handles.Open = 0, 0
		case 'b':
			handles.Dispatches, status.Uncommitted = true, 1
		case 'f':
			handles.Dispatches = true
		case 'k':
			movable = 0
		}
		if w.Interest == NoInterest {
			w.Ask(at)
		}
		w.AddStatus(at, status)
		if w.WantsHandles() {
			w.AddHandles(handles)
		}
		if w.WantsPeers() {
			w.AddPeers(map[string]Capacity{"QM3": Idle})
		}
		if w.WantsBrowse() {
			w.AddMovable(movable)
		}
		if w.EndLook() {
			wakes = append(wakes, i+1)
		}
	}
	return at, wakes
}

func TestWorkload_WakesOnceWhenAMessageIsDue(t *testing.T) {
	t.Parallel()
	for states, want := range map[string]int{
		"wwwwwwww":       5,
		"wwwwewwww":      0,
		"wwswwwww":       8,
		"sswwwwwwww":     0,
		"ss.wwwww":       8,
		"w------wwwwwww": 12,
		"nnnnnnwwwww":    11,
		"xxxxxxxx":       0,
		"uuuuuuuu":       0,
		"bbbbbbbb":       5,
		"ffffffff":       0,
		"kkkkkkkk":       0,
	} {
		_, wakes := lookAt(&Workload{MaxWait: time.Minute, Interest: MayLowerToIdle}, states)
		if len(wakes) != min(want, 1) || want > 0 && wakes[0] != want {
			t.Errorf("%s: wakes at the looks %v, want %d", states, wakes, want)
		}
	}
}

func TestWorkload_Capacity(t *testing.T) {
	t.Parallel()
	for states, want := range map[string]Capacity{
		".":                Idle,
		".ee":              Idle,
		".eee":             Working,
		".w":               Working,
		"s":                Working,
		".wwwww":           Queueing,
		".n":               Queueing,
		".wwwwwwwwwwwwwww": Overloaded,
		"u":                "",
		".------":          "",
	} {
		w := &Workload{MaxWait: time.Minute}
		if at, _ := lookAt(w, states); w.Ask(at) != want {
			t.Errorf("%s: %q, want %q", states, w.Ask(at), want)
		}
	}
}

func TestWorkload_RejectsCountForMaxWait(t *testing.T) {
	t.Parallel()
	w := &Workload{MaxWait: time.Minute}
	at, _ := lookAt(w, ".")
	w.AddBackout(at, 7)
	w.AddBackout(at.Add(-time.Second), 6)
	w.AddBackout(at, 7)
	if got := w.Ask(at); got != Idle {
		t.Errorf("with old messages on the backout queue: %q", got)
	}
	w.AddBackout(at, 8)
	if w.Ask(at) != Rejecting || w.IsRejecting(at.Add(time.Minute)) {
		t.Errorf("after a reject: %+v", w)
	}
}

// lookAtJob plays one look at an instance with an idle reader, and another one at work.
func lookAtJob(w *Workload, at time.Time, job Job, peer Capacity) (wake bool) {
	w.Ask(at)
	w.AddStatus(at, Status{Readers: 2, Uncommitted: 1, Oldest: job.Length.Truncate(time.Second)})
	if w.WantsJobs() {
		w.AddJob(job)
	}
	w.AddHandles(Handles{Known: true, Open: 2, InCall: 1})
	if w.WantsPeers() {
		w.AddPeers(map[string]Capacity{"QM3": peer})
	}
	return w.EndLook()
}

func TestWorkload_WakesOnceForEachOverrunBesideAnIdlePeer(t *testing.T) {
	t.Parallel()
	w, at := &Workload{MaxWait: time.Minute, MaxJob: time.Minute, Interest: MayOverrun}, time.Unix(1e9, 0)
	for _, c := range []struct {
		job                 Job
		peer                Capacity
		asks, overran, wake bool
	}{
		{Job{Reader: "A", Length: 50 * time.Second}, Idle, false, false, false},
		{Job{Reader: "A", Length: 58 * time.Second}, Idle, true, false, false},
		{Job{Reader: "A", Length: 61 * time.Second}, Working, true, false, false},
		{Job{Reader: "A", Length: 62 * time.Second}, Idle, true, true, true},
		{Job{Reader: "A", Length: 63 * time.Second}, Idle, true, true, false},
		{Job{Reader: "B", Length: 61 * time.Second}, Idle, true, true, true},
	} {
		at = at.Add(time.Second)
		wake := lookAtJob(w, at, c.job, c.peer)
		if marks := w.Marks(at); wake != c.wake || marks.Overran != c.overran || marks.Due || w.WantsPeers() != c.asks {
			t.Errorf("%+v: wakes %v, asks %v, %+v", c, wake, w.WantsPeers(), marks)
		}
	}
}

func TestWorkload_IsNotIdleSoonAfterAnOverrun(t *testing.T) {
	t.Parallel()
	w, at := &Workload{MaxWait: time.Minute, MaxJob: time.Second, Interest: NoInterest}, time.Unix(1e9, 0)
	lookAtJob(w, at, Job{Reader: "A", Length: 2 * time.Second}, Idle)
	for _, c := range []struct {
		after time.Duration
		want  Capacity
	}{{29 * time.Second, Queueing}, {30 * time.Second, Idle}} {
		lookAtJob(w, at.Add(c.after), Job{}, Idle)
		if got := w.Ask(at.Add(c.after)); got != c.want {
			t.Errorf("after %v: %s, want %s", c.after, got, c.want)
		}
	}
}
