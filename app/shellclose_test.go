package app_test

import (
	"sync/atomic"
	"testing"

	"signalbox.internal/app"
	"signalbox.internal/node/api"
)

func TestClosingAsksBeforeInputIsLost(t *testing.T) {
	t.Parallel()
	r := startIn(t, "", &person{})
	var quits atomic.Int32
	mayClose := func() bool { return r.app.MayClose(func() { quits.Add(1) }) }
	asked := func() bool {
		events := ok[api.List[app.ShellEvent]](r, r.do("POST", "/api/shell/take", nil)).Items
		return len(events) == 1 && events[0].Type == app.ShellClose
	}
	if !mayClose() || asked() {
		t.Fatal("asked although nothing is unsaved")
	}
	r.do("POST", "/api/shell/close", nil)
	r.do("PUT", "/api/shell/unsaved", app.ShellUnsaved{Unsaved: true})
	for range 2 { // the user cancels the first time
		if mayClose() || !asked() || quits.Load() != 0 {
			t.Fatal("closed without asking")
		}
	}
	if mayClose() {
		t.Fatal("closed without asking")
	}
	if !mayClose() {
		t.Error("an unresponsive page keeps the window open")
	}
	asked()
	r.do("POST", "/api/shell/close", nil)
	if quits.Load() != 1 || !mayClose() {
		t.Error("did not close after the user agreed")
	}
}
