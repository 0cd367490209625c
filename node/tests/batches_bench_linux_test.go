package tests_test

import (
	"bufio"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
)

const mapCode = `import { service } from "@signalbox/sdk";
export const load = service({ name: "prices.load", handle(ctx, rows: any) {
  return rows.map((r: any) => ({ article: r.sku, text: r.name.toUpperCase(), amount: Number(r.qty) * Number(r.price) })).length;
} });
`

const mapPython = `import csv, sys
for r in csv.DictReader(open(sys.argv[1])):
    {"article": r["sku"], "text": r["name"].upper(), "amount": int(r["qty"]) * float(r["price"])}
`

const insertSQL = "insert into prices values ($1, $2, $3, $4, $5)"

const insertCode = `import { service } from "@signalbox/sdk";
export const load = service({ name: "prices.load", handle(ctx, rows: Record<string, string>[]) {
  ctx.conn.sql("shop").execMany("insert into prices values (:sku, :name, :stock, :price, :day)",
    rows.map((r) => ({ sku: r.sku, name: r.name.toUpperCase(), stock: Number(r.stock), price: r.price, day: r.day })));
} });
`

const batchChannel = `kind: outgoing
name: inbox
spec: {type: folder, folder: {root: inbox}}
---
kind: channel
name: prices
spec: {transport: file, connection: inbox, service: prices.load, attempts: 1, file: {batch: 1000, settle: 0s, every: 20ms, after: delete}}
`

func writeTable(t *testing.T, size int) (path string, rows int) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "prices.csv")
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	w := bufio.NewWriter(f)
	for written, _ := fmt.Fprintln(w, "sku,name,stock,price,day"); written < size; rows++ {
		n, _ := fmt.Fprintf(w, "A%08d,\"Hex bolt M%d, zinc-plated, lot %07d\",%d,%d.%02d,2027-03-%02d\n", rows, rows%90, rows, rows%500, rows%2000, rows%100, 1+rows%28)
		written += n
	}
	if err := errors.Join(w.Flush(), f.Close()); err != nil {
		t.Fatal(err)
	}
	return path, rows
}

// streamFile passes a file through a new node, and returns the time and the peak RSS in MB.
func streamFile(t *testing.T, path, code, definitions string) (time.Duration, float64) {
	t.Helper()
	return streamFileIn(t, kittest.Binary(t), t.TempDir(), path, func(api *client.Client) { install(t, api, code, definitions) })
}

func streamFileIn(t *testing.T, binary, dir, path string, configure func(*client.Client)) (time.Duration, float64) {
	t.Helper()
	p := nodetest.Up(t, binary, dir)
	defer p.Kill()
	configure(p.API)
	var info struct{ PID int }
	if text, err := os.ReadFile(filepath.Join(dir, datadir.Info)); err != nil || json.Unmarshal(text, &info) != nil {
		t.Fatalf("read the node's PID from %q: %v", text, err)
	}
	inbox, start := filepath.Join(dir, "files", "inbox"), time.Now()
	if err := errors.Join(os.MkdirAll(inbox, 0o700), os.Link(path, filepath.Join(inbox, "prices.csv"))); err != nil {
		t.Fatal(err)
	}
	poll := time.NewTicker(20 * time.Millisecond)
	defer poll.Stop()
	for range poll.C {
		waiting, _ := filepath.Glob(filepath.Join(inbox, "*.csv"))
		working, _ := filepath.Glob(filepath.Join(inbox, "work", "*", "*", "*.csv"))
		if len(waiting)+len(working) == 0 {
			break
		}
	}
	if reason, err := os.ReadFile(filepath.Join(inbox, "failed", "prices.csv.error.json")); err == nil {
		t.Fatalf("the file failed: %s", reason)
	}
	return time.Since(start), procMegabytes(t, info.PID, "VmHWM")
}

// rowsIn100MB is how many rows of writeProducts take 100 MB.
const rowsIn100MB = 1_400_000

// writeProducts writes the table that mapCode and mapPython read.
func writeProducts(t *testing.T, rows int) string {
	t.Helper()
	f, err := os.Create(filepath.Join(t.TempDir(), "prices.csv"))
	if err != nil {
		t.Fatal(err)
	}
	w := bufio.NewWriter(f)
	fmt.Fprintln(w, "sku,name,qty,price,note")
	for i := range rows {
		fmt.Fprintf(w, "SKU-%08d,\"Product number %d, boxed\",%d,%d.25,delivered on pallets\n", i, i, i%9+1, i%500)
	}
	if err := errors.Join(w.Flush(), f.Close()); err != nil {
		t.Fatal(err)
	}
	return f.Name()
}

// compareWithPython maps a CSV file in turns with a csv.DictReader loop. target and bound are
// multiples of Python's median rate; only the bound and a peak RSS under 200 MB are enforced.
func compareWithPython(t *testing.T, channel string, target, bound float64) {
	t.Helper()
	// The distribution's build is optimized. One from PATH, such as pyenv's, can take a third longer.
	python := testservers.Program(t, "/usr/bin/python3", "python3")
	const rows = rowsIn100MB
	path := writeProducts(t, rows)
	var peak float64
	theirs, ours := testkit.Medians(3, func() float64 {
		start := time.Now()
		if out, err := exec.CommandContext(t.Context(), python, "-c", mapPython, path).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return float64(rows) / time.Since(start).Seconds()
	}, func() float64 {
		took, rss := streamFile(t, path, mapCode, channel)
		peak = max(peak, rss)
		return float64(rows) / took.Seconds()
	})
	testkit.Report(t, testkit.Measured("mapping 100 MB of CSV", ours, "rows/s").Against("Python", theirs).AtLeast(bound).Target(target))
	testkit.Report(t, testkit.Measured("peak RSS", peak, "MB").Under(200))
}

// TestLargeCSV maps each row of a CSV file in a TypeScript service. Memory must not grow with the file.
func TestLargeCSV(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	t.Run("100MB", func(t *testing.T) { compareWithPython(t, batchChannel, 1.0, 0.65) })
	t.Run("1000MB", func(t *testing.T) {
		_, peak := streamFile(t, writeProducts(t, 10*rowsIn100MB), mapCode, batchChannel)
		testkit.Report(t, testkit.Measured("peak RSS", peak, "MB").Under(200))
	})
}

// TestLargeCSVInParallel runs the same mapping with file.parallel=2.
func TestLargeCSVInParallel(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	compareWithPython(t, strings.Replace(batchChannel, "batch: 1000", "batch: 1000, parallel: 2", 1), 1.4, 0.7)
}

// TestLargeCSVIntoPostgres compares execMany with pgx batches of the same size.
func TestLargeCSVIntoPostgres(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	server, db := openShop(t)
	path, rows := writeTable(t, 25e6)
	var peak float64
	bare, ours := testkit.Medians(3, func() float64 {
		start := time.Now()
		insertBare(t, db, path)
		return loadRate(t, db, rows, time.Since(start))
	}, func() float64 {
		took, rss := streamFile(t, path, insertCode, shopDefinition(server)+batchChannel)
		peak = max(peak, rss)
		return loadRate(t, db, rows, took)
	})
	testkit.Report(t, testkit.Measured("loading 25 MB of CSV", ours, "rows/s").Against("bare pgx", bare))
	testkit.Report(t, testkit.Measured("peak RSS", peak, "MB"))
}

// loadRate verifies that all rows were loaded, deletes them for the next round, and returns the rows per second.
func loadRate(t *testing.T, db *pgx.Conn, rows int, took time.Duration) float64 {
	t.Helper()
	var count int
	if err := db.QueryRow(t.Context(), "select count(stock) from prices").Scan(&count); err != nil || count != rows {
		t.Fatalf("got %d of %d rows: %v", count, rows, err)
	}
	if _, err := db.Exec(t.Context(), "truncate prices"); err != nil {
		t.Fatal(err)
	}
	return float64(rows) / took.Seconds()
}

func insertBare(t *testing.T, db *pgx.Conn, path string) {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	table, batch := csv.NewReader(f), &pgx.Batch{}
	for _, err = table.Read(); err == nil; {
		var row []string
		if row, err = table.Read(); err == nil {
			batch.Queue(insertSQL, row[0], row[1], row[2], row[3], row[4])
		}
		if batch.Len() == 1000 || err != nil {
			if err := db.SendBatch(t.Context(), batch).Close(); err != nil {
				t.Fatal(err)
			}
			batch = &pgx.Batch{}
		}
	}
	if !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
}
