package drain

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/service"
)

func expect(t *testing.T, work *base.RunningWork, want string) {
	t.Helper()
	if got := work.Describe(); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func begin(tracker *Tracker, task service.Task) *service.Task {
	<-time.After(time.Second) // simulated time, which orders the tasks
	return tracker.Work.Begin(&task)
}

func TestReport(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		var tracker Tracker
		source := begin(&tracker, service.Task{Kind: base.WorkSource, Name: "inbox"})
		expect(t, tracker.Report(true, 0), "no running work")
		tasks := []*service.Task{
			begin(&tracker, service.Task{Kind: base.WorkFile, Name: "inbox", Service: "load", Detail: "a.csv"}),
			begin(&tracker, service.Task{Kind: base.WorkRequest, Service: "hello"}),
			begin(&tracker, service.Task{Kind: base.WorkFile, Name: "inbox", Service: "load", Detail: "b.csv"}),
		}
		work := tracker.Report(false, 3)
		expect(t, work, "2 files of channel inbox to load (a.csv), 1 request to hello, 2 requests")
		expect(t, work.Summary(1), "2 files of channel inbox to load, 3 more")
		for _, task := range tasks {
			task.End()
		}
		expect(t, tracker.Report(false, 0), "1 closing source of channel inbox")
		source.End()
		expect(t, tracker.Report(false, 0), "no running work")

		for i := range 2 * MaxItems {
			begin(&tracker, service.Task{Kind: base.WorkJob, Name: fmt.Sprint(i)})
		}
		if work := tracker.Report(true, 0); work.Count != 2*MaxItems || len(work.Items) != MaxItems {
			t.Errorf("got %+v", work)
		}
	})
}

func TestHoldIgnoresLaterLiveWork(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		var tracker Tracker
		begin(&tracker, service.Task{Kind: base.WorkSource, Name: "socket", Live: true})
		early := begin(&tracker, service.Task{Kind: base.WorkRequest, Service: "early", Live: true})
		<-time.After(time.Second)
		hold := tracker.Hold()
		begin(&tracker, service.Task{Kind: base.WorkRequest, Service: "late", Live: true})
		file := begin(&tracker, service.Task{Kind: base.WorkFile, Name: "inbox", Detail: "salaries.csv"})
		if err := hold.Await(t.Context(), time.Minute); err == nil || !strings.HasSuffix(err.Error(), "1m0s: 1 request to early, 1 file of channel inbox") {
			t.Errorf("got %v", err)
		}
		stopped, stop := context.WithCancel(t.Context())
		stop()
		if err := hold.Await(stopped, time.Hour); err == nil {
			t.Error("a canceled wait succeeded")
		}
		time.AfterFunc(time.Minute, func() { early.End(); file.End() })
		if err := hold.Await(t.Context(), time.Hour); err != nil {
			t.Error(err)
		}
		other := tracker.Hold()
		hold.Release()
		hold.Release()
		if !tracker.Held() {
			t.Error("one hold has released another")
		}
		if other.Release(); tracker.Held() {
			t.Error("the node is still held")
		}
	})
}
