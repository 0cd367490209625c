package tests_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/projectapi"
)

const (
	builderSource = `version: 1
name: prices
on_invalid: fail
source:
  channel: {transport: file, connection: inbox, attempts: 1, file: {settle: 0s, every: 20ms, after: delete}}
`
	builderCSV = builderSource + `  format: csv
  decimal: point
  zone: UTC
  fields: [{path: sku}, {path: name}, {path: stock, type: integer}, {path: price, type: decimal}, {path: day, type: date}]
`
	builderTable = `targets:
  - name: prices
    connection: shop
    sql: {driver: postgres, table: prices, mode: insert}
    fields:
      - {to: sku, value: {from: sku}, declared: text}
      - {to: name, value: {op: upper, args: [{from: name}]}, declared: text}
      - {to: stock, value: {from: stock}, type: integer, declared: integer}
      - {to: price, value: {from: price}, type: decimal, declared: "numeric(12,2)"}
      - {to: day, value: {from: day}, type: date, declared: date}
`
	builderLookup = `steps:
  - name: item
    lookup:
      table: {connection: shop, driver: postgres, table: items, match: {sku: {from: sku}}}
      fields: [{path: id, type: integer}]
`
	builderGroups = `steps: [{group: {by: [sku], totals: [{name: sum, op: sum, from: price}]}}]
targets:
  - name: groups
    connection: out
    file: {name: result, format: jsonl}
    fields: [{to: sku, value: {from: sku}}, {to: sum, value: {from: $sum}, type: decimal}, {to: "lines[].name", value: {from: "$rows[].name"}}]
`
	builderMove = `  format: bytes
targets: [{name: copy, connection: out, unchanged: true, file: {name: result, format: bytes, per: record}}]
`
	builderKeys = 10_000
)

// builderScale requires the bench tier, and returns the divisor of all sizes. With -short, the benchmarks only check
// their results.
func builderScale(t *testing.T) int {
	t.Helper()
	testkit.Needs(t, testkit.Bench)
	if testing.Short() {
		return 1000
	}
	return 1
}

func builderModel(t *testing.T, text string) model.Model {
	t.Helper()
	m, err := generate.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// unsortedRows returns a table with 80 bytes per row, in which equal keys are far apart.
func unsortedRows(rows int) []byte {
	table := []byte("sku,name,stock,price,day\n")
	for i := range rows {
		table = fmt.Appendf(table, "A%08d,\"Hex bolt M%02d, zinc-plated steel, lot %08d\",%d,%d.%02d,2027-03-%02d\n", i%builderKeys*7919%builderKeys, i%90, i, 100+i%500, 1000+i%2000, i%100, 1+i%28)
	}
	return table
}

func writeUnsorted(t *testing.T, rows int) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "prices.csv")
	if err := os.WriteFile(path, unsortedRows(rows), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// runBuilt is like streamFile for an integration. It also returns the path of its output.
func runBuilt(t *testing.T, path, text, definitions string) (took time.Duration, peak float64, result string) {
	t.Helper()
	return runBuiltOn(t, kittest.Binary(t), path, text, definitions)
}

func runBuiltOn(t *testing.T, binary, path, text, definitions string) (took time.Duration, peak float64, result string) {
	t.Helper()
	dir := t.TempDir()
	definitions += "{kind: outgoing, name: inbox, spec: {type: folder, folder: {root: inbox}}}\n---\n{kind: outgoing, name: out, spec: {type: folder, folder: {root: out}}}"
	took, peak = streamFileIn(t, binary, dir, path, func(api *client.Client) {
		_, err := api.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "connections.yaml", Text: definitions}}}))
		if err == nil {
			err = api.Do(t.Context(), integrationapi.SaveIntegration, wire.WithBody(integrationapi.SaveRequest{Model: builderModel(t, text)}))
		}
		if err != nil {
			t.Fatal(err)
		}
	})
	return took, peak, filepath.Join(dir, "files", "out", "result")
}

// TestBuilderLoadsPostgres loads 100 MB of CSV, and compares the rate with that of a handwritten service without a lookup.
func TestBuilderLoadsPostgres(t *testing.T) {
	rows := 1_250_000 / builderScale(t)
	server, db := openShop(t)
	path := writeUnsorted(t, rows)
	const items = `create table items (sku text primary key, id int);
		insert into items select 'A' || lpad(i::text, 8, '0'), i from generate_series(0, 9999) i`
	if _, err := db.Exec(t.Context(), items); err != nil {
		t.Fatal(err)
	}
	built := func(text string) float64 {
		took, _, _ := runBuilt(t, path, text, shopDefinition(server))
		return loadRate(t, db, rows, took)
	}
	var handwritten, mapping, lookup []float64
	for range 3 { // both models share the baseline's rounds
		mapping = append(mapping, built(builderCSV+builderTable))
		took, _ := streamFile(t, path, insertCode, shopDefinition(server)+batchChannel)
		handwritten = append(handwritten, loadRate(t, db, rows, took))
		lookup = append(lookup, built(builderCSV+builderLookup+strings.Replace(builderTable, "from: stock", "from: $item.id", 1)))
	}
	baseline := testkit.Median(handwritten)
	if !testing.Short() {
		testkit.Report(t, testkit.Measured("mapping", testkit.Median(mapping), "rows/s").Against("handwritten", baseline).AtLeast(0.3).Target(0.8))
		testkit.Report(t, testkit.Measured("with a lookup", testkit.Median(lookup), "rows/s").Against("handwritten", baseline).AtLeast(0.2).Target(0.6))
	}
}

// TestBuilderChecksNotation measures the worst case: a column of integers never shows its notation, so the check reads
// the whole file. A source without a decimal mark has no check.
func TestBuilderChecksNotation(t *testing.T) {
	rows := 500_000 / builderScale(t)
	server, db := openShop(t)
	path := writeUnsorted(t, rows)
	seconds := func(source string) float64 {
		took, _, _ := runBuilt(t, path, source+builderTable, shopDefinition(server))
		return float64(rows) / loadRate(t, db, rows, took)
	}
	var checked, unchecked []float64
	for range 3 {
		checked = append(checked, seconds(builderCSV))
		unchecked = append(unchecked, seconds(strings.Replace(builderCSV, "  decimal: point\n", "", 1)))
	}
	if !testing.Short() {
		testkit.Report(t, testkit.Measured("load with the check", testkit.Median(checked), "s").Against("without", testkit.Median(unchecked)).Under(1.25).Target(1.1))
	}
}

func checkBuilderMemory(t *testing.T, took time.Duration, peak float64) {
	t.Helper()
	testkit.Report(t, testkit.Took("duration", took))
	testkit.Report(t, testkit.Measured("peak RSS", peak, "MB").Under(250))
}

// TestBuilderGroupsAMillionRows compares the result and the time with those of the last release that computed totals in
// the script.
func TestBuilderGroupsAMillionRows(t *testing.T) {
	rows := 1_000_000 / builderScale(t)
	path := writeUnsorted(t, rows)
	released := testkit.BinaryOf(t, "ccbc6bb5d")
	before, _, result := runBuiltOn(t, released, path, builderCSV+builderGroups, "")
	want := readGroups(t, result, min(rows, builderKeys), rows)
	took, peak, result := runBuilt(t, path, builderCSV+builderGroups, "")
	if !bytes.Equal(readGroups(t, result, min(rows, builderKeys), rows), want) {
		t.Fatal("the result differs from that of the release")
	}
	if !testing.Short() {
		testkit.Report(t, testkit.Took("duration", took).Against("ccbc6bb5d", before.Seconds()).Under(0.6).Target(1.0/3))
	}
	testkit.Report(t, testkit.Measured("peak RSS", peak, "MB").Under(250))
}

// TestBuilderGroupsInLinearTime has the extremes: a group for each row, and 28 groups that are too large for the VM.
func TestBuilderGroupsInLinearTime(t *testing.T) {
	rows := 1_000_000 / builderScale(t)
	tenth, all := writeUnsorted(t, rows/10), writeUnsorted(t, rows)
	totals := strings.Replace(builderGroups, `, {to: "lines[].name", value: {from: "$rows[].name"}}`, "", 1)
	for field, groups := range map[string]int{"name": rows, "day": 28} {
		t.Run("by "+field, func(t *testing.T) {
			text := builderCSV + strings.Replace(totals, "by: [sku]", "by: ["+field+"]", 1)
			small, _, _ := runBuilt(t, tenth, text, "")
			took, peak, result := runBuilt(t, all, text, "")
			readGroups(t, result, groups, 0)
			if !testing.Short() {
				testkit.Report(t, testkit.Took("duration", took).Against("a tenth of the rows", small.Seconds()).Under(13))
			}
			testkit.Report(t, testkit.Measured("peak RSS", peak, "MB").Under(250))
		})
	}
}

// readGroups returns a result of builderGroups, and checks the numbers of its groups and lines.
func readGroups(t *testing.T, path string, groups, lines int) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	gotGroups, gotLines := bytes.Count(text, []byte(`"sum"`)), bytes.Count(text, []byte(`"name"`))
	if gotGroups != groups || gotLines != lines {
		t.Fatalf("got %d groups with %d lines, want %d with %d: %v", gotGroups, gotLines, groups, lines, err)
	}
	return text
}

func TestBuilderMovesAGigabyte(t *testing.T) {
	size := 1e9 / builderScale(t)
	path, _ := writeTable(t, size)
	took, peak, result := runBuilt(t, path, builderSource+builderMove, "")
	if info, err := os.Stat(result); err != nil || info.Size() < int64(size) {
		t.Fatalf("got %v, %v; want %d bytes", info, err, size)
	}
	checkBuilderMemory(t, took, peak)
}

// TestBuilderPreview changes the code before each preview, as a user does.
func TestBuilderPreview(t *testing.T) {
	builderScale(t)
	p := nodetest.Up(t, kittest.Binary(t), t.TempDir())
	defer p.Kill()
	in := integrationapi.PreviewRequest{Model: builderModel(t, builderCSV+builderTable), Sample: &integrationapi.Sample{Content: unsortedRows(100)}}
	var times []time.Duration
	for i := range 7 {
		in.Model.Targets[0].Fields[0].MaxLength = 20 + i
		var out integrationapi.Preview
		start := time.Now()
		out, err := p.API.Call(t.Context(), integrationapi.PreviewIntegration, wire.WithBody(in))
		if err != nil || out.Data == nil || out.Data.Counts.Written != 100 {
			t.Fatalf("got %+v, %q, %v; want 100 records", out.Data, out.Error, err)
		}
		times = append(times, time.Since(start).Round(time.Millisecond))
	}
	if slices.Sort(times); !testing.Short() {
		testkit.Report(t, testkit.Took("preview of 100 records", times[len(times)/2]).Under(0.5))
	}
}
