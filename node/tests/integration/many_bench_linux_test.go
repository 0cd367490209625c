package integration_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
)

const copiedModel = `name: NAME
source:
  channel: {transport: file, connection: NAME, file: {settle: 0s}}
  format: csv
steps: [{filter: {field: qty, is: not_empty}}]
targets:
  - name: stock
    connection: db
    sql: {driver: sqlite, table: stock, mode: upsert, key: [origin, sku]}
    fields:
      - {to: origin, value: {constant: NAME}}
      - {to: sku, value: {op: upper, args: sku}}
      - {to: qty, value: qty, type: integer}
      - {to: day, value: day, type: date}`

// deployCopies deploys integrations in one revision, each with a folder of its name, and returns their names.
func (s *site) deployCopies(count int) (names []string) {
	s.t.Helper()
	var request projectapi.ApplyRequest
	for i := range count {
		name := fmt.Sprint("copy", i)
		result := generate.Generate(kittest.Must(generate.Parse([]byte(strings.ReplaceAll(copiedModel, "NAME", name))))(s.t))
		files := map[string][]byte{}
		for path, text := range result.Files {
			files[path] = []byte(text)
		}
		channel := kittest.Must(json.Marshal(map[string]any{"kind": "channel", "name": name, "spec": result.Definitions[0].Spec}))(s.t)
		text := fmt.Sprintf("{kind: outgoing, name: %s, spec: {type: folder, folder: {root: %[1]s}}}\n---\n%s", name, channel)
		request.Packages = append(request.Packages, api.NewPackage(name, files))
		request.Documents = append(request.Documents, projectapi.Document{Name: name, Text: text})
		names = append(names, name)
	}
	s.must(s.API.Do(s.t.Context(), projectapi.Apply, wire.WithBody(request)))
	return names
}

// anonymousMemory returns the megabytes that the node of a [processSite] has in memory, without its mapped files.
func (s *site) anonymousMemory() float64 {
	s.t.Helper()
	_, rest, _ := strings.Cut(s.procFile("status"), "RssAnon:")
	return kittest.Must(strconv.ParseFloat(strings.Fields(rest)[0], 64))(s.t) * 1024 / 1e6
}

// procFile reads a file of the node's process.
func (s *site) procFile(name string) string {
	s.t.Helper()
	var info struct{ PID int }
	s.must(json.Unmarshal([]byte(s.read(s.Dir, datadir.Info)), &info))
	return s.read("/proc", strconv.Itoa(info.PID), name)
}

// TestManyIntegrations restarts a node with 200 integrations, and then gives each a file of 200 rows.
func TestManyIntegrations(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const count, rows = 200, 200
	dir := t.TempDir()
	process, s := siteOn(t, kittest.Binary(t), dir)
	s.exec(s.useDatabase("sqlite"), "CREATE TABLE stock (origin text, sku text, qty integer, day date, PRIMARY KEY (origin, sku))")
	names := s.deployCopies(count)
	s.must(process.Stop())

	_, s = siteOn(t, kittest.Binary(t), dir)
	testkit.Report(t, testkit.Measured("CPU to start 200 integrations", s.totalCPU(), "s").AtMost(3))
	for _, name := range names {
		s.in = filepath.Join(dir, "files", name)
		s.drop("1.csv", "sku;qty;day\n"+numbered(rows, "a%d;%[1]d;2027-03-01\n", ""))
	}
	for _, s.name = range names {
		s.done(rows, 0, 0)
	}
	testkit.Report(t, testkit.Measured("anonymous memory after a file each", s.anonymousMemory(), "MB").AtMost(200))
}
