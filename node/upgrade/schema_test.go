//go:build unix

package upgrade_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb/sqldb"
)

// laterSchema is the schema of a [laterProgram].
var laterSchema = sqldb.SchemaVersion() + 1

// laterProgram builds, once, a program that has one more step to make in the ODB. That
// fails while there is a definition in-the-way.
type laterProgram struct {
	once sync.Once
	dir  string
}

func (l *laterProgram) program(t *testing.T) string {
	t.Helper()
	testkit.Needs(t, testkit.Chaos) // it builds a second binary
	l.once.Do(func() { l.build(t) })
	if l.dir == "" {
		t.Fatal("there is no later program")
	}
	return filepath.Join(l.dir, "signalbox")
}

func (l *laterProgram) build(t *testing.T) {
	t.Helper()
	const begins = "func steps() []step {\n"
	schema, err := filepath.Abs("../../odb/sqldb/schema.go")
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(schema)
	if err != nil || strings.Count(string(text), begins) != 1 {
		t.Fatalf("%s has no %q: %v", schema, begins, err)
	}
	changed := strings.Replace(string(text), begins, begins+`	return append(stepsBefore(), step{"later", "INSERT INTO odb_revision (id, rev) SELECT 1, 0 FROM odb_definition WHERE name = 'in-the-way'"})
}

func stepsBefore() []step {
`, 1)
	dir, err := os.MkdirTemp("", "signalbox-later-") // TestMain removes it
	if err != nil {
		t.Fatal(err)
	}
	path := func(name string) string { return filepath.Join(dir, name) }
	overlay, err := json.Marshal(map[string]map[string]string{"Replace": {schema: path("schema.go")}})
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"schema.go": changed, "overlay.json": string(overlay)} {
		if err := os.WriteFile(path(name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	out, err := testkit.Go(t, "build", "-overlay", path("overlay.json"), "-o", path("signalbox"), "signalbox.internal/node/cmd/signalbox").CombinedOutput()
	if err != nil {
		t.Fatalf("build a later program: %v\n%s", err, out)
	}
	l.dir = dir
}

// schema is what the tables of the node's ODB are at.
func (b *box) schema() int {
	b.T.Helper()
	out, err := exec.CommandContext(b.T.Context(), builder.Binary(b.T), "odb", "migrate", "--plan", "-o", "json", "--odb", "sqlite:"+filepath.Join(b.dir, "odb.sqlite")).Output()
	var now struct{ Schema int }
	if err == nil {
		err = json.Unmarshal(out, &now)
	}
	if err != nil {
		b.T.Fatalf("read the schema: %v\n%s", err, out)
	}
	return now.Schema
}

// The ODB stays as the old program knows it until the new one may serve: when that dies
// before, the old one goes on with it.
func TestMigrationWaits(t *testing.T) {
	t.Parallel()
	later := next.program(t)
	b := start(t)
	end := b.load()
	before, old := b.schema(), b.PID
	pidFile, fifo := filepath.Join(b.tmp, "pid"), filepath.Join(b.tmp, "hears")
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	// It says that it is ready, and never hears that it may go on.
	deaf := b.program(`case "$*" in version*|*--try*) ;; *) echo $$ >` + pidFile + `; exec 9<&4 4<>` + fifo + `;; esac; exec ` + later + ` "$@"`)
	said := make(chan string)
	go func() {
		_, text := b.upgrade(deaf)
		said <- text
	}()
	testkit.Eventually(t, "the new program is ready without its ODB", func() bool {
		return strings.Contains(b.log(), "must not be migrated to "+strconv.Itoa(laterSchema)+" yet")
	})
	if now := b.schema(); now != before {
		t.Errorf("the ODB is at schema %d before the new program was accepted, and was at %d", now, before)
	}
	text, err := os.ReadFile(pidFile)
	if err != nil {
		t.Fatal(err)
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil {
		t.Fatal(err)
	}
	_ = syscall.Kill(pid, syscall.SIGKILL)
	if text := <-said; !strings.Contains(text, "it exited (signal: killed)") || !strings.Contains(text, "is still serving") {
		t.Errorf("the command says %s", text)
	}
	if err := b.look(); err != nil || b.PID != old || b.schema() != before {
		t.Errorf("process %d runs the node, not %d, with schema %d (%v)", b.PID, old, b.schema(), err)
	}
	b.Apply("kind: balancer\nname: balancer\nspec: {local_first: false}\n") // the ODB takes changes of the old one
	b.migrates(later, laterSchema)
	end()
}

// migrates has the node go on with a program that has a migration to make, for good.
func (b *box) migrates(later string, schema int) {
	b.T.Helper()
	if code, said := b.upgrade(later); code != 0 {
		b.T.Fatalf("exit code %d: %s", code, said)
	}
	out, err := exec.CommandContext(b.T.Context(), later, "odb", "migrate", "--plan", "-o", "json", "--odb", "sqlite:"+filepath.Join(b.dir, "odb.sqlite")).Output()
	if err != nil || !strings.Contains(string(out), `"schema": `+strconv.Itoa(schema)) {
		b.T.Errorf("the ODB is not at schema %d: %s (%v)", schema, out, err)
	}
	if code, said := b.upgrade(builder.Binary(b.T)); code == 0 || !strings.Contains(said, "this binary supports only up to "+strconv.Itoa(sqldb.SchemaVersion())) {
		b.T.Errorf("back to the old program: exit code %d: %s", code, said)
	}
}

// A migration that fails is told of, and the new program serves all the same.
func TestMigrationFails(t *testing.T) {
	t.Parallel()
	later := next.program(t)
	b := start(t)
	b.Apply("kind: outgoing\nname: in-the-way\nspec: {type: http, url: https://erp.example}\n")
	before, old := b.schema(), b.PID
	end := b.load()
	code, said := b.upgrade(later)
	if code != 1 || !strings.Contains(said, "cannot migrate the database") || !strings.Contains(said, "(later)") {
		t.Errorf("exit code %d: %s", code, said)
	}
	if err := b.look(); err != nil || b.PID == old || b.schema() >= laterSchema {
		t.Errorf("process %d runs the node after %d, with schema %d after %d (%v)", b.PID, old, b.schema(), before, err)
	}
	end()
}
