package integration_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/tests/kittest"
)

// defaultSettings undo those with which test servers save memory and omit disk syncs.
var defaultSettings = map[string][]string{
	"postgres": {"-c", "fsync=on", "-c", "full_page_writes=on", "-c", "shared_buffers=128MB"},
	"mysql":    {"--innodb-flush-method=O_DIRECT", "--innodb-flush-log-at-trx-commit=1", "--innodb-log-file-size=96M", "--innodb-buffer-pool-size=128M"},
}

// stockBench loads a stock list into a table that has half of its keys.
type stockBench struct {
	*site
	db   database
	list []article
	file string
}

// loadRates are the rows per second of elapsed time, and per CPU second of the loader and the database together.
type loadRates struct{ elapsed, cpu float64 }

// newStockBench starts a binary with the package that another generates. With -short, the list is small.
func newStockBench(t *testing.T, driver, binary, generator string) stockBench {
	t.Helper()
	_, s := siteOn(t, binary, t.TempDir())
	count := 300_000
	if testing.Short() {
		count = 30_000
	}
	b := stockBench{site: s, db: s.useDatabase(driver, defaultSettings[driver]...), list: articles(count)}
	b.file = articleFile(b.list)
	b.exec(b.db, createStock)
	b.deployNightly(generator, "driver: postgres", "driver: "+driver)
	return b
}

// resetTable stores an old row for every second article, and returns the rows that a load must leave.
func (b stockBench) resetTable() []article {
	b.t.Helper()
	want := activeArticles(b.list)
	var rows []string
	for i := 1; i < len(b.list); i += 2 {
		old := article{sku: b.list[i].sku, name: "old", day: time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)}
		rows = append(rows, fmt.Sprintf("('%s', 'old', 0, 0, '2020-01-01', 0)", old.sku))
		if b.list[i].deleted {
			want = append(want, old)
		}
	}
	slices.Sort(rows)
	b.exec(b.db, map[string]string{"postgres": "TRUNCATE stock", "mysql": "TRUNCATE stock", "sqlite": "DELETE FROM stock"}[b.db.driver])
	for some := range slices.Chunk(rows, 5000) {
		b.exec(b.db, "INSERT INTO stock VALUES "+strings.Join(some, ", "))
	}
	if b.db.driver == "postgres" {
		b.exec(b.db, "ANALYZE stock", "CHECKPOINT")
	}
	return want
}

// measure runs a loader, which returns its CPU seconds, and checks the table.
func (b stockBench) measure(loader string, load func() float64) loadRates {
	b.t.Helper()
	want := b.resetTable()
	before, start := b.databaseSeconds(), time.Now()
	own := load()
	elapsed, inDatabase := time.Since(start).Seconds(), b.databaseSeconds()-before
	b.t.Logf("%s: %.2f s; CPU %.2f s, and %.2f s in the database server", loader, elapsed, own, inDatabase)
	b.hasStock(b.db, want)
	rows := float64(len(b.list))
	return loadRates{elapsed: rows / elapsed, cpu: rows / (own + inDatabase)}
}

func (b stockBench) loadWithNode(name string) loadRates {
	b.t.Helper()
	rates := b.measure(name, func() float64 {
		before := b.cpuSeconds(b.nodePID())
		b.dropLarge(b.file)
		return b.cpuSeconds(b.nodePID()) - before
	})
	written := len(activeArticles(b.list))
	b.done(int64(written), int64(len(b.list)-written), 0)
	return rates
}

func (b stockBench) loadWithPython() loadRates {
	b.t.Helper()
	settings, path := b.pythonSettings(b.db), b.tempFile(b.file)
	return b.measure("Python", func() float64 { return b.python("nightly.py", b.db.driver, settings, path) })
}

// pythonSettings returns the arguments with which a script connects to a database, as JSON.
func (s *site) pythonSettings(db database) string {
	s.t.Helper()
	settings := map[string]any{"database": filepath.Join(s.Dir, "data", "db.sqlite")}
	if server := db.server; server != nil {
		settings = map[string]any{"host": server.Host, "port": server.Port, "user": server.User, "password": server.Password, "database": server.Database}
	}
	encoded, err := json.Marshal(settings)
	s.must(err)
	return string(encoded)
}

func (s *site) tempFile(content string) (path string) {
	s.t.Helper()
	path = filepath.Join(s.t.TempDir(), "file")
	s.must(os.WriteFile(path, []byte(content), 0o600))
	return path
}

// python runs a script of testdata, and returns its CPU seconds.
func (s *site) python(name string, args ...string) float64 {
	s.t.Helper()
	// The distribution's build is optimized, and has the drivers.
	python := testservers.Program(s.t, "/usr/bin/python3", "python3")
	script := exec.CommandContext(s.t.Context(), python, append([]string{filepath.Join("testdata", name)}, args...)...)
	if out, err := script.CombinedOutput(); err != nil {
		s.t.Fatalf("%v: %s", err, out)
	}
	return (script.ProcessState.UserTime() + script.ProcessState.SystemTime()).Seconds()
}

func (b stockBench) databaseSeconds() float64 {
	if b.db.server == nil {
		return 0
	}
	return b.cpuSeconds(b.db.server.PID())
}

// cpuSeconds returns the CPU time of a process and its children, including those that have exited.
func (s *site) cpuSeconds(pid int) float64 {
	s.t.Helper()
	const ticksPerSecond = 100
	for {
		total, exited := cpuTicks(strconv.Itoa(pid))
		for child := range strings.FieldsSeq(s.read(fmt.Sprintf("/proc/%d/task/%[1]d/children", pid))) {
			own, _ := cpuTicks(child)
			total += own
		}
		// A child that has exited meanwhile would be missing.
		if _, after := cpuTicks(strconv.Itoa(pid)); after == exited {
			return float64(total+exited) / ticksPerSecond
		}
	}
}

// cpuTicks returns the CPU time of a process, and that of its children that have exited. Both are 0 if it is gone.
func cpuTicks(pid string) (own, exited int) {
	stat, err := os.ReadFile("/proc/" + pid + "/stat")
	if err != nil {
		return 0, 0
	}
	_, rest, _ := strings.Cut(string(stat), ") ")
	var user, system, childUser, childSystem int
	fmt.Sscan(strings.Join(strings.Fields(rest)[11:15], " "), &user, &system, &childUser, &childSystem)
	return user + system, childUser + childSystem
}

// medianRates calls two loaders in turns.
func medianRates(a, b func() loadRates) (ofA, ofB loadRates) {
	var elapsed, cpu [2][]float64
	for range 3 {
		for i, rates := range []loadRates{a(), b()} {
			elapsed[i], cpu[i] = append(elapsed[i], rates.elapsed), append(cpu[i], rates.cpu)
		}
	}
	return loadRates{testkit.Median(elapsed[0]), testkit.Median(cpu[0])}, loadRates{testkit.Median(elapsed[1]), testkit.Median(cpu[1])}
}

// TestStockAgainstPython compares an integration with a script that writes batches of 1,000 rows.
// With -short, it only checks the results.
func TestStockAgainstPython(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	for _, c := range []struct {
		driver                   string
		target, cpuTarget, bound float64
	}{{"postgres", 2, 1.3, 1}, {"mysql", 1, 1.2, 0.7}, {"sqlite", 1, 1.2, 0.5}} {
		t.Run(c.driver, func(t *testing.T) {
			b := newStockBench(t, c.driver, kittest.Binary(t), kittest.Binary(t))
			python, ours := medianRates(b.loadWithPython, func() loadRates { return b.loadWithNode("Signalbox") })
			cpu := testkit.Measured("per CPU second, with the database", ours.cpu, "rows/s").Against("Python", python.cpu)
			peak := b.peakMegabytes()
			if testing.Short() {
				return
			}
			testkit.Report(t, testkit.Measured("upsert of 300,000 rows", ours.elapsed, "rows/s").Against("Python", python.elapsed).AtLeast(c.bound).Target(c.target))
			testkit.Report(t, cpu.AtLeast(c.bound).Target(c.cpuTarget))
			testkit.Report(t, testkit.Measured("peak RSS", peak, "MB").Under(250).Target(200))
		})
	}
}

// TestStockWithReleasedPackage runs a package that was not regenerated, and compares that with its own release.
func TestStockWithReleasedPackage(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	binary := testkit.BinaryOf(t, beforeBatches)
	released, current := newStockBench(t, "postgres", binary, binary), newStockBench(t, "postgres", kittest.Binary(t), binary)
	theirs, ours := medianRates(func() loadRates { return released.loadWithNode(beforeBatches) }, func() loadRates { return current.loadWithNode("current") })
	rows := float64(len(current.list))
	if !testing.Short() {
		testkit.Report(t, testkit.Measured("upsert of 300,000 rows", rows/ours.elapsed, "s").Against(beforeBatches, rows/theirs.elapsed).AtMost(1.4).Target(1.2))
	}
}
