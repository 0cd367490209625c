package generate_test

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	httpconnector "signalbox.internal/node/internal/connector/http"
	"signalbox.internal/node/internal/connector/sql"
	"signalbox.internal/node/internal/integration/effective"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

var update = flag.Bool("update", false, "record the present results in testdata/recorded")

const maxDifferences = 10 // per section

// TestRecordedIntegrations compares whole runs with those of release ccbc6bb5d, which are in testdata/recorded/*.gz;
// read them with zcat. If an ID or an idempotency key changes, a run that resumes after an upgrade repeats its record.
// Use -update only on a checkout of a release.
func TestRecordedIntegrations(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	engine, err := quickjs.New(quickjs.Config{Models: generate.Load, Log: slog.New(slog.DiscardHandler), LoadTimeout: testkit.Patience})
	must(t, err)
	t.Cleanup(engine.Close)
	for name := range strings.FieldsSeq("insert upsert lookups totals rows requests") {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join("testdata", "recorded", name)
			got := runRecorded(t, engine, path+".txtar")
			if *update {
				writeSections(t, path+".gz", got)
			}
			want := readSections(t, path+".gz")
			if name == "upsert" { // the release inserted rows with empty values out of order
				slices.Sort(got["table"])
				slices.Sort(want["table"])
			}
			normalizeRejections(t, got["rejections"])
			normalizeRejections(t, want["rejections"])
			compareSections(t, got, want)
		})
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// sections are the lines of a run by their subject. Only the order within a subject matters, so that the sizes of
// batches and the times of commits can change.
type sections map[string][]string

// recorder is the ledger and the API of a run.
type recorder struct {
	mu       sync.Mutex
	sections sections
	intended []store.Marks // those of the commit that is under way
}

func (r *recorder) add(section string, lines ...string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sections[section] = append(r.sections[section], lines...)
}

func (r *recorder) store(context.Context, *service.Call) store.Store {
	begin := func(store.Start) (store.Begun, error) {
		return store.Begun{Run: "run", Time: "2027-03-01T00:00:00Z"}, nil
	}
	return store.Transient{OnBegin: begin, OnCommit: r.commit}
}

func (r *recorder) commit(in store.Commit) error {
	switch intent := cmp.Or(in.Intent, &store.Intent{}); intent.State {
	case store.IntentOpen:
		r.intended = intent.Marks
	case store.IntentCommitted:
		in.Marks = slices.Concat(r.intended, in.Marks)
	}
	for _, marks := range in.Marks {
		for _, id := range marks.IDs {
			r.add("marks of "+marks.Scope, id)
		}
	}
	for _, rejection := range in.Rejected {
		rejection.Code, rejection.Params, rejection.Route, rejection.Overwrites = "", nil, "", nil // the release had none
		line, err := value.Marshal(rejection)
		if err != nil {
			return err
		}
		r.add("rejections", string(line))
	}
	return nil
}

// normalizeRejections removes the differences that have no meaning: the order of the keys outside the record, and a
// flag that is false. It also removes sendsNulls, by whose absence a run recognizes the release's targets.
func normalizeRejections(t *testing.T, lines []string) {
	t.Helper()
	flags := strings.NewReplacer(`,"sendsNulls":true`, "", `,"used":false`, "")
	for i, line := range lines {
		var rejection struct {
			State  any                       `json:"state"`
			Others map[string]jsontext.Value `json:",embed"`
		}
		must(t, jsonv2.Unmarshal([]byte(flags.Replace(line)), &rejection))
		text, err := jsonv2.Marshal(rejection, jsonv2.Deterministic(true))
		must(t, err)
		lines[i] = string(text)
	}
}

func (r *recorder) serve(w http.ResponseWriter, request *http.Request) {
	if request.Method != http.MethodPost {
		return
	}
	body, _ := io.ReadAll(request.Body)
	r.add("requests", fmt.Sprintf("%s %s %s", request.Header.Get("Idempotency-Key"), request.RequestURI, body))
	if bytes.Contains(body, []byte(`"qty":13`)) {
		http.Error(w, "sold out", http.StatusUnprocessableEntity)
	}
}

// runRecorded runs the model of an archive on SQLite and an API.
func runRecorded(t *testing.T, engine *quickjs.Engine, path string) sections {
	t.Helper()
	archive, err := txtar.ParseFile(path)
	must(t, err)
	m, err := generate.Parse(archive.Files[0].Data)
	must(t, err)
	generated := generate.Generate(m)
	if !generate.Valid(generated.Problems) {
		t.Fatalf("problems: %+v", generated.Problems)
	}

	r := &recorder{sections: sections{}}
	connections := connectortest.New(t, sql.Connector{Files: t.TempDir()}, httpconnector.Connector{})
	connections.Put(connectortest.Specs{
		"db":  `{"type": "sql", "driver": "sqlite", "database": "db.sqlite", "options": {"synchronous": "off"}}`,
		"api": connectortest.HTTPSpec(connectortest.Peer(t, r.serve).URL, ""),
	})
	execute := func(operation, statement string) string {
		return connections.Must(operation, fmt.Sprintf(`{"connection": "db", "sql": %s}`, connectortest.Quote(statement)))
	}
	for statement := range strings.Lines(string(archive.Files[1].Data)) {
		execute("sql.exec", statement)
	}
	host, err := service.NewHost(connections.Operations())
	must(t, err)

	name := generate.ServiceName(m)
	registry := deployGenerated(t, engine, name, generated.Files)
	invoker := service.NewInvoker(service.Config{Registry: registry, Host: host.With(store.Provider(r.store)), Log: slog.New(slog.DiscardHandler), Timeout: time.Hour})
	counts, err := invoker.Invoke(t.Context(), &service.Call{Service: name, Input: seededInput(m.Source.Format), Message: &service.Message{ID: "m"}})
	must(t, err)
	r.add("counts", string(counts))

	var table struct{ Rows []json.RawMessage }
	must(t, json.Unmarshal([]byte(execute("sql.query", "SELECT * FROM result ORDER BY rowid")), &table))
	for _, row := range table.Rows {
		r.add("table", string(row))
	}
	return r.sections
}

func deployGenerated(t *testing.T, engine *quickjs.Engine, name string, files map[string]string) *service.Registry {
	t.Helper()
	source := quickjs.Source{Name: "recorded", Hash: name, Files: map[string][]byte{}}
	for path, text := range files {
		source.Files[path] = []byte(text)
	}
	code := effective.Code(source.Files)
	source.Files, source.Direct = code.Over(source.Files), code.Direct
	module, err := engine.Load(t.Context(), source)
	must(t, err)
	prepared, err := service.Prepare(module)
	must(t, err)
	defer prepared.Release()
	registry := service.NewRegistry()
	t.Cleanup(registry.Close)
	must(t, registry.Switch([]service.Binding{{Name: name, From: prepared}}))
	return registry
}

func compareSections(t *testing.T, got, want sections) {
	t.Helper()
	names := slices.Sorted(maps.Keys(want))
	if found := slices.Sorted(maps.Keys(got)); !slices.Equal(found, names) {
		t.Errorf("sections:\nwant %q\n got %q", names, found)
	}
	for _, name := range names {
		if len(got[name]) != len(want[name]) {
			t.Errorf("%s: want %d lines, got %d", name, len(want[name]), len(got[name]))
		}
		differences := 0
		for i := 0; i < min(len(got[name]), len(want[name])) && differences < maxDifferences; i++ {
			if got[name][i] != want[name][i] {
				differences++
				t.Errorf("%s, line %d:\nwant %s\n got %s", name, i+1, want[name][i], got[name][i])
			}
		}
	}
}

// writeSections writes each name, and then its lines after a tab.
func writeSections(t *testing.T, path string, all sections) {
	t.Helper()
	var packed bytes.Buffer
	writer, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		fmt.Fprintf(writer, "%s\n\t%s\n", name, strings.Join(all[name], "\n\t"))
	}
	must(t, writer.Close())
	must(t, os.WriteFile(path, packed.Bytes(), 0o644))
}

func readSections(t *testing.T, path string) sections {
	t.Helper()
	packed, err := os.ReadFile(path)
	must(t, err)
	reader, err := gzip.NewReader(bytes.NewReader(packed))
	must(t, err)
	text, err := io.ReadAll(reader)
	must(t, err)
	all, name := sections{}, ""
	for line := range strings.Lines(string(text)) {
		if content, isIndented := strings.CutPrefix(strings.TrimSuffix(line, "\n"), "\t"); isIndented {
			all[name] = append(all[name], content)
		} else {
			name = content
		}
	}
	return all
}
