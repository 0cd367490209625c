package integration_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/integrationapi"
)

const berlin = "Europe/Berlin"

// builder uses the editor's routes on a node with the connection db.
type builder struct {
	*nodetest.Node
	driver string
	client []string        // the database's own client, without its last argument
	seen   map[string]bool // IDs of runs
}

func newBuilder(t *testing.T, driver string) *builder {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	b := &builder{driver: driver, seen: map[string]bool{}}
	spec := map[string]any{"database": "db.sqlite"}
	switch driver {
	case "postgres":
		s := testservers.Postgres(t)
		spec, b.client = serverConnection(s), []string{testservers.Program(t, "psql", "postgresql"), "-XqAt", "-d", s.DSN(), "-c", "SET timezone = 'UTC'", "-c"}
	case "mysql":
		s := testservers.MariaDB(t)
		spec, b.client = serverConnection(s), []string{
			testservers.Program(t, "mariadb", "mariadb-server"), "--no-defaults", "--skip-ssl", "-NB", "--default-character-set=utf8mb4", "--init-command=SET time_zone = '+00:00'",
			"-h", s.Host, "-P", strconv.Itoa(s.Port), "-u", s.User, "--password=" + s.Password, s.Database, "-e",
		}
		spec["options"] = map[string]string{"sql_mode": "NO_ENGINE_SUBSTITUTION"} // the server then adjusts values silently
	}
	b.Node = nodetest.Start(t, nodetest.Options{})
	spec["type"], spec["driver"] = "sql", driver
	kittest.Define(t, b.Node, "outgoing", "db", spec)
	b.call(t, "connections/db/tables", nil, new(any))
	if driver == "sqlite" {
		b.client = []string{testservers.Program(t, "sqlite3", "sqlite3"), "-init", os.DevNull, "-cmd", ".timeout 60000", testkit.Glob(t, b.Dir, "*/db.sqlite")[0]}
	}
	return b
}

func (b *builder) sql(t *testing.T, statement string) string {
	t.Helper()
	var problems strings.Builder
	cmd := exec.CommandContext(t.Context(), b.client[0], b.client[1:]...)
	cmd.Args, cmd.Stderr = append(cmd.Args, statement), &problems
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v: %s", statement, err, &problems)
	}
	return strings.TrimSpace(string(out))
}

func (b *builder) call(t *testing.T, path string, in, out any) {
	t.Helper()
	status, text := admin(t, b.Node, path, in)
	var failure struct{ Error string }
	if err := json.Unmarshal([]byte(text), &failure); err != nil || status/100 != 2 || failure.Error != "" {
		t.Fatalf("%s: got %d %s %.2000s", path, status, failure.Error, text)
	}
	kittest.Check(t, json.Unmarshal([]byte(text), out))
}

// newModel returns a model that reads a new folder into the table with the same name.
func (b *builder) newModel(t *testing.T, name string, source model.Source) model.Model {
	t.Helper()
	kittest.Define(t, b.Node, "outgoing", name, map[string]any{"type": "folder", "folder": map[string]any{"root": name}})
	source.Zone, source.Channel = berlin, map[string]any{"transport": "file", "connection": name, "file": map[string]any{"every": "100ms", "settle": "0s"}}
	target := model.Target{Name: "table", Connection: "db", SQL: &model.SQL{Driver: b.driver, Table: name, Mode: "insert"}}
	return model.Model{Version: model.Version, Name: name, Source: source, Targets: []model.Target{target}}
}

func (b *builder) describe(t *testing.T, m model.Model) model.Model {
	t.Helper()
	var out integrationapi.Description
	b.call(t, "integration-editor/describe", integrationapi.DescribeRequest{Model: m, Target: new(0)}, &out)
	return out.Model
}

func (b *builder) preview(t *testing.T, m model.Model, content string) integrationapi.Preview {
	t.Helper()
	var out integrationapi.Preview
	b.call(t, "integration-editor/preview", integrationapi.PreviewRequest{Model: m, Sample: &integrationapi.Sample{Content: []byte(content)}}, &out)
	return out
}

func (b *builder) save(t *testing.T, m model.Model, base string) string {
	t.Helper()
	var out integrationapi.Saved
	b.call(t, "integration-editor/save", integrationapi.SaveRequest{Model: m, Base: base}, &out)
	return out.Base
}

// deliver returns the finished run of a new file.
func (b *builder) deliver(t *testing.T, m model.Model, content string) (run integrationapi.Run) {
	t.Helper()
	folder := filepath.Join(b.Dir, "files", m.Name)
	kittest.Check(t, os.MkdirAll(folder, 0o700))
	kittest.Check(t, os.WriteFile(filepath.Join(folder, ".new"), []byte(content), 0o600))
	kittest.Check(t, os.Rename(filepath.Join(folder, ".new"), filepath.Join(folder, fmt.Sprintf("%d.%s", len(b.seen), m.Source.Format))))
	testkit.Succeeds(t, func() error {
		var activity integrationapi.Activity
		b.call(t, "integrations/"+m.Name+"/runs", nil, &activity)
		for _, run = range activity.Runs {
			if !b.seen[run.ID] && (run.State == integrationapi.RunDone || run.Error != "") {
				b.seen[run.ID] = true
				return nil
			}
		}
		return fmt.Errorf("no new run has finished: %+v", activity.Runs)
	})
	return run
}
