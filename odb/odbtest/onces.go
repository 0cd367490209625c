package odbtest

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// begin begins work that has to be answered.
func (w *world) begin(key, holder string, ttl time.Duration, again bool) odb.Once {
	w.Helper()
	o, err := w.BeginOnce(w.ctx(), key, holder, ttl, again)
	if err != nil {
		w.Fatalf("BeginOnce(%s, %s): %v", key, holder, err)
	}
	return o
}

func onceLife(_ *testing.T, w *world) {
	const key, answer = "pay/żółć 7", `{"paid":12345678901234567890.10}`
	mine := w.begin(key, "h1", time.Minute, false)
	if mine.Holder != "h1" || mine.State != odb.OnceBegun || mine.Attempt != 1 || mine.Left <= 0 || mine.Key != key {
		w.Errorf("begun: %+v", mine)
	}
	if o := w.begin(key, "h1", time.Minute, false); o.Holder != "h1" || o.Attempt != 1 { // the answer was lost on its way
		w.Errorf("asked once more: %+v", o)
	}
	if o := w.begin(key, "h2", time.Minute, true); o.Holder != "h1" || o.State != odb.OnceBegun {
		w.Errorf("while another is at it: %+v", o)
	}
	if err := w.RenewOnce(w.ctx(), mine, time.Minute); err != nil {
		w.Error(err)
	}
	mine.Answer = []byte(answer)
	for range 2 {
		if err := w.EndOnce(w.ctx(), mine, time.Hour); err != nil {
			w.Error(err)
		}
	}
	if o := w.begin(key, "h2", time.Minute, true); o.State != odb.OnceDone || string(o.Answer) != answer || o.Holder != "h1" || o.Left < 50*time.Minute {
		w.Errorf("when it was done: %+v", o)
	}
	if err := w.DropOnce(w.ctx(), mine); err != nil { // too late
		w.Error(err)
	}
	if o := w.begin(key, "h2", time.Minute, true); o.State != odb.OnceDone {
		w.Errorf("done work was dropped: %+v", o)
	}
	other := w.begin("other", "h3", time.Minute, false)
	if err := w.DropOnce(w.ctx(), other); err != nil {
		w.Error(err)
	}
	other = w.begin("other", "h4", time.Minute, false)
	if other.Holder != "h4" {
		w.Errorf("after it was given back: %+v", other)
	}
	if err := w.EndOnce(w.ctx(), other, time.Millisecond); err != nil {
		w.Error(err)
	}
	testkit.Eventually(w, "forgotten work can be begun", func() bool {
		o := w.begin("other", "h5", time.Minute, false)
		return o.Holder == "h5" && o.Attempt == 1 && o.Answer == nil
	})
}

func onceLost(_ *testing.T, w *world) {
	gone := w.begin("k", "gone", time.Millisecond, false)
	testkit.Eventually(w, "its holder is lost", func() bool { return w.begin("k", "h2", time.Minute, false).State == odb.OnceLost })
	if o := w.begin("k", "h2", time.Minute, false); o.Holder != "gone" {
		w.Errorf("lost work was given away unasked: %+v", o)
	}
	if err := w.RenewOnce(w.ctx(), gone, time.Millisecond); err != nil {
		w.Errorf("a holder that comes back before anybody else: %v", err)
	}
	testkit.Eventually(w, "it is begun again", func() bool { return w.begin("k", "h3", time.Minute, true).Holder == "h3" })
	if o := w.begin("k", "h3", time.Minute, true); o.Attempt != 2 {
		w.Errorf("begun again: %+v", o)
	}
	w.refused(w.RenewOnce(w.ctx(), gone, time.Minute), odb.Conflict, "renew once k", "another caller")
	w.refused(w.EndOnce(w.ctx(), gone, time.Minute), odb.Conflict, "end once k", "another caller")
	if err := w.DropOnce(w.ctx(), gone); err != nil {
		w.Error(err)
	}
	if o := w.begin("k", "h4", time.Minute, true); o.Holder != "h3" {
		w.Errorf("who was lost gave another's work back: %+v", o)
	}
}

func oncesRefused(_ *testing.T, w *world) {
	for _, key := range []string{"", " k", "k ", strings.Repeat("x", odb.MaxOnceKey+1), "\xff", "a\x00"} {
		_, err := w.BeginOnce(w.ctx(), key, "h", time.Minute, false)
		w.refused(err, odb.Invalid, "/key")
	}
	_, err := w.BeginOnce(w.ctx(), "k", "", 0, false)
	w.refused(err, odb.Invalid, "/holder", "/ttl")
	large := odb.Once{Key: "k", Holder: "h", Answer: make([]byte, 2*odb.MaxOnceAnswer)}
	w.refused(w.EndOnce(w.ctx(), large, time.Minute), odb.Invalid, "/answer")
	w.refused(w.EndOnce(w.ctx(), odb.Once{Key: "never begun", Holder: "h"}, time.Minute), odb.Conflict)
}

// Of many who begin one piece of work at the same time, one has it.
func onceByMany(t *testing.T, w *world) {
	testkit.NoRerun(t)
	stores := []odb.Store{w.Store, w.again(w.TB, w.Store)}
	var mu sync.Mutex
	holders := map[string]int{}
	var wg sync.WaitGroup
	for i := range 12 {
		wg.Go(func() {
			o, err := stores[i%2].BeginOnce(w.ctx(), "k", fmt.Sprint("h", i), time.Minute, true)
			if err != nil {
				w.Error(err)
			}
			mu.Lock()
			defer mu.Unlock()
			holders[o.Holder]++
		})
	}
	wg.Wait()
	if len(holders) != 1 {
		w.Errorf("all were told of these holders: %v", holders)
	}
}
