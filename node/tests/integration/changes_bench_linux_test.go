package integration_test

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/odb/sqliteuri"
)

const benchKeys = 1_000_000

// millionKeys returns a file in which every 100th price depends on the version.
func millionKeys(version int) string {
	var b strings.Builder
	b.WriteString("sku;name;qty\n")
	for i := range benchKeys {
		price := i % 500
		if i%100 == 0 {
			price += version
		}
		fmt.Fprintf(&b, "SKU-%08d;Product number %d, boxed;%d\n", i, i, price)
	}
	return b.String()
}

// processSite starts a node in a process of its own, whose memory can be measured.
func processSite(t *testing.T) *site {
	t.Helper()
	_, s := siteOn(t, kittest.Binary(t), t.TempDir())
	return s
}

// dropLarge delivers a file, and waits until it has left the inbox, which can outlast the timeout of [site.await].
func (s *site) dropLarge(content string) {
	s.t.Helper()
	s.drop(fmt.Sprint(len(s.awaited), ".csv"), content)
	poll := time.NewTicker(100 * time.Millisecond)
	defer poll.Stop()
	for range poll.C {
		waiting := testkit.Glob(s.t, s.in, "*.csv")
		working := testkit.Glob(s.t, s.in, "work/*/*/*.csv")
		if len(waiting)+len(working) == 0 {
			return
		}
	}
}

// timeFile returns the seconds in which the integration processes a file.
func (s *site) timeFile(content string, written int64) float64 {
	s.t.Helper()
	s.dropLarge(content)
	s.done(written, benchKeys-written, 0)
	return s.last.Updated.Sub(s.last.Started).Seconds()
}

func (s *site) nodePID() int {
	s.t.Helper()
	var info struct{ PID int }
	s.must(json.Unmarshal([]byte(s.read(s.Dir, datadir.Info)), &info))
	return info.PID
}

// peakMegabytes returns the node's highest RSS since the previous call.
func (s *site) peakMegabytes() (peak float64) {
	s.t.Helper()
	pid := s.nodePID()
	_, rest, _ := strings.Cut(s.read(fmt.Sprintf("/proc/%d/status", pid)), "VmHWM:")
	_, err := fmt.Sscan(rest, &peak)
	s.must(err)
	s.must(os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", pid), []byte("5"), 0o600))
	return peak * 1024 / 1e6
}

// memoryBytes returns the size of the encrypted journals in the ODB.
func (s *site) memoryBytes() (size float64) {
	s.t.Helper()
	db, err := sql.Open("sqlite3", sqliteuri.Of(filepath.Join(s.Dir, "odb.sqlite"), url.Values{"mode": {"ro"}}))
	s.must(err)
	defer db.Close()
	s.must(db.QueryRowContext(s.t.Context(), "SELECT sum(length(body)) FROM odb_cursor WHERE name LIKE 'integration/memory/%'").Scan(&size))
	return size
}

// TestMillionKeys compares a run in which 1% of the keys have changed with one that skips all records with a filter.
func TestMillionKeys(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const toTable = "  - {name: table, connection: db, sql: {driver: sqlite, table: stock, mode: upsert, key: sku, create: true}, fields: [{to: sku, value: sku}, {to: qty, value: qty, type: integer}]} #"
	start := func(step string) *site {
		s := processSite(t)
		s.useDatabase("sqlite")
		s.deploy("changes", "NAME", "million", changedStep, step, "  - {name: api", toTable)
		return s
	}
	filtering, comparing := start("  - filter: {field: qty, is: equal, value: none}\n"), start(changedStep)
	testkit.Report(t, testkit.Measured("first run of a million keys", comparing.timeFile(millionKeys(0), benchKeys), "s"))
	testkit.Report(t, testkit.Measured("its peak RSS", comparing.peakMegabytes(), "MB"))
	before, version := comparing.memoryBytes(), 0
	theirs, ours := testkit.Medians(3, func() float64 {
		return filtering.timeFile(millionKeys(0), 0)
	}, func() float64 {
		version++
		return comparing.timeFile(millionKeys(version), benchKeys/100)
	})
	testkit.Report(t, testkit.Measured("run with 1% changed", ours, "s").Against("skipping all", theirs).AtMost(1.5))
	testkit.Report(t, testkit.Measured("peak RSS", comparing.peakMegabytes(), "MB").Under(250))
	testkit.Report(t, testkit.Measured("keys in the ODB", before/1e6, "MB"))
	testkit.Report(t, testkit.Measured("added to the ODB per run", (comparing.memoryBytes()-before)/float64(version)/1e3, "kB").Under(benchKeys/1000))
}
