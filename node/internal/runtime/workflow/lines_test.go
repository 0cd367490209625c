package workflow

import (
	"fmt"
	"testing"
	"time"
)

func TestLinesBoundWaitingAndPostponedRuns(t *testing.T) {
	var l lines
	for range maxLine {
		l.join("print")
	}
	if l.join("print") || !l.join("mail") {
		t.Error("want only the line of print to be full")
	}
	l.leave("print")
	if !l.join("print") {
		t.Error("a place that was left is not free")
	}

	const runs = 100_000
	var last time.Duration
	for i := range runs {
		last, _ = l.postpone("print", fmt.Sprint(i))
	}
	if last < runs*postponementGap/2 {
		t.Errorf("the last of %d runs returns after %s", runs, last)
	}
	key := fmt.Sprint(runs - 1)
	if _, needed := l.postpone("print", key); needed {
		t.Error("a second wake-up of a postponed run is postponed too")
	}
	l.forget(key)
	if _, needed := l.postpone("print", key); !needed {
		t.Error("a run that has returned gets no new wake-up")
	}
}
