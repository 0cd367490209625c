package protocols_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/odb"
)

const batchedOnDisk = "service: site.send, readings: {batch: 10s}"

// One of three replicas forwards a reading per second to an API.
func TestWearOfBufferedReadings(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	if os.Geteuid() != 0 {
		testkit.Missing(t, "mounting loop devices needs root")
	}
	const window = 2 * time.Minute
	boxes := replicatedFleet(t, nodetest.FleetConfig{Disk: "4g", Metered: true, Settings: map[string]string{"log_level": "info"}})
	s := newBufferedSite(t, boxes[0].API)
	s.uplink.Start()
	s.poll("1s", batchedOnDisk+", nodes: "+boxes[0].Name)
	s.awaitPolls(35) // the setup is written meanwhile
	var before []int64
	for _, b := range boxes {
		before = append(before, b.BytesWritten())
	}
	<-time.After(window) // the measurement
	for i, b := range boxes {
		perDay := float64(b.BytesWritten()-before[i]) * float64(24*time.Hour/window) / 1e9
		testkit.Report(t, testkit.Measured("disk writes of "+b.Name, perDay, "GB/day").Under(0.7))
		if i == 0 && perDay == 0 {
			t.Errorf("%s: no writes were counted", b.Name)
		}
	}
	s.awaitAll(0)
}

// fillBuffer stores one reading per second, ending now, in the data directory of a stopped node.
func fillBuffer(t *testing.T, dir string, d odb.Definition, count int) {
	t.Helper()
	end := time.Now()
	testkit.Bubble(t, func(t *testing.T) {
		offset, log := time.Until(end)-time.Duration(count)*time.Second, slog.New(slog.DiscardHandler)
		now := func() time.Time { return time.Now().Add(offset).UTC() }
		rules := odb.ReadingRules{Buffer: "disk", MaxSize: 1 << 30, Batch: odb.Duration(10*time.Second - 1)}
		channel := odb.Named[*odb.ChannelSpec]{Definition: d, S: &odb.ChannelSpec{Readings: rules}}
		store := readings.NewStore(dir, now, log)
		readings.Start(t.Context(), connector.Subscription{Named: channel, Buffer: store.Buffer(channel)}, log, func(_ context.Context, q *readings.Queue) {
			for n := range count {
				q.Add(fmt.Appendf(nil, `{"time":%q,"quality":"good","values":{"n":%d}}`, now().Format(time.RFC3339Nano), n+1))
				<-time.After(time.Second) // simulated time
			}
		}).Close()
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		store.Run(ended)
	})
}

func TestDrainingAWeekOfReadings(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const week, limit = 7 * 24 * 3600, 10 * time.Minute
	box := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: kittest.Binary(t), Nodes: 1, Settings: map[string]string{"log_level": "info"}}).Boxes[0]
	s := newBufferedSite(t, box.API)
	s.poll("1s", batchedOnDisk+", enabled: false")
	d, err := box.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: "poll"})
	s.must(nil, err)
	s.must(nil, box.Stop())
	fillBuffer(t, box.Dir, d, week)
	s.uplink.Start()
	start := time.Now()
	box.Start()
	s.admin.API = box.API
	s.poll("1s", batchedOnDisk)
	var got []forwardedReading
	for tick := time.Tick(time.Second); len(got) < week && time.Since(start) < limit; <-tick {
		s.mu.Lock()
		got = s.received
		s.mu.Unlock()
	}
	var info struct{ PID, peakKB int }
	text, err := os.ReadFile(filepath.Join(box.Dir, datadir.Info))
	s.must(nil, err)
	s.must(nil, json.Unmarshal(text, &info))
	text, err = os.ReadFile(fmt.Sprintf("/proc/%d/status", info.PID))
	s.must(nil, err)
	_, peak, _ := strings.Cut(string(text), "VmHWM:")
	s.must(fmt.Sscan(peak, &info.peakKB))
	t.Logf("%d readings in %s", len(got), time.Since(start).Round(time.Second))
	testkit.Report(t, testkit.Measured("readings forwarded within "+limit.String(), float64(len(got)), "").AtLeast(week))
	testkit.Report(t, testkit.Measured("peak RSS", float64(info.peakKB)*1024/1e6, "MB").Under(200))
	if len(got) < week {
		t.FailNow()
	}
	for i, r := range got[:week] {
		if r.Values.N != int64(i+1) {
			t.Fatalf("got reading %d, want %d", r.Values.N, i+1)
		}
	}
}
