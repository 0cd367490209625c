package integration_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
)

// beforeBatches is the last release whose integrations converted and wrote each record separately.
const beforeBatches = "ccbc6bb5d"

const createStock = "CREATE TABLE stock (sku varchar(20) PRIMARY KEY, name varchar(80), qty integer, price numeric(10,2), day date, worth numeric(14,2))"

// article is a line of the file that testdata/nightly.yaml loads.
type article struct {
	sku, name  string
	qty, cents int
	day        time.Time
	deleted    bool
}

// articles returns a stock list with distinct, unsorted keys.
func articles(count int) []article {
	all := make([]article, count)
	for i := range all {
		all[i] = article{
			sku: fmt.Sprintf("A%08d", i*7907%count), name: fmt.Sprintf("Dübel S%d; weiß, Charge %d", i%70, i),
			qty: i * 37 % 2000, cents: i * 1009 % 500_000, day: time.Date(2024, 1, 1+i%1000, 0, 0, 0, 0, time.UTC), deleted: i%20 == 19,
		}
	}
	return all
}

func activeArticles(all []article) []article {
	return slices.DeleteFunc(slices.Clone(all), func(a article) bool { return a.deleted })
}

func articleFile(all []article) string {
	var file strings.Builder
	file.WriteString("sku;name;qty;price;day;status\n")
	for _, a := range all {
		status := "active"
		if a.deleted {
			status = "deleted"
		}
		fmt.Fprintf(&file, "%s;\"%s\";%d;%d,%02d;%s;%s\n", a.sku, a.name, a.qty, a.cents/100, a.cents%100, a.day.Format("02.01.2006"), status)
	}
	return file.String()
}

// hasStock checks that the table has exactly these rows.
func (s *site) hasStock(db database, stored []article) {
	s.t.Helper()
	want := make([]string, len(stored))
	for i, a := range stored {
		want[i] = fmt.Sprintf("%s,%s,%d,%d,%s,%d", a.sku, a.name, a.qty, a.cents, a.day.Format(time.DateOnly), a.qty*a.cents)
	}
	slices.Sort(want)
	const columns = "sku, name, qty, CAST(round(price * 100) AS integer), CAST(day AS char(10)), CAST(round(worth * 100) AS integer)"
	s.hasRows(db, "SELECT "+columns+" FROM stock ORDER BY sku, name", want...)
}

// siteOn starts a binary on a data directory.
func siteOn(t *testing.T, binary, dir string) (*nodetest.Process, *site) {
	t.Helper()
	p := nodetest.Up(t, binary, dir)
	return p, siteOf(t, &nodetest.Node{T: t, API: p.API, Info: node.Info{Dir: dir, Control: p.Control, CA: p.CA, Token: p.Token}})
}

// deployNightly deploys the package that a binary generates, after replacing pairs of old and new text in the model.
func (s *site) deployNightly(generator string, replacements ...string) {
	s.t.Helper()
	s.name, s.in = "nightly", filepath.Join(s.Dir, "files", "nightly")
	s.Apply("{kind: outgoing, name: nightly, spec: {type: folder, folder: {root: nightly}}}")
	s.deployWith(generator, strings.NewReplacer(replacements...).Replace(s.read("testdata", "nightly.yaml")))
}

// deployWith deploys the package that a binary generates from a model with the site's name.
func (s *site) deployWith(generator, text string) {
	s.t.Helper()
	dir := filepath.Join(s.t.TempDir(), s.name)
	s.must(os.Mkdir(dir, 0o700))
	s.must(os.WriteFile(filepath.Join(dir, "integration.yaml"), []byte(text), 0o600))
	for _, args := range [][]string{{"generate", dir}, {"deploy", dir}, {"apply", "-f", filepath.Join(dir, "definitions.yaml")}} {
		if out, err := exec.CommandContext(s.t.Context(), generator, append([]string{"--dir", s.Dir}, args...)...).CombinedOutput(); err != nil {
			s.t.Fatalf("signalbox %s: %v\n%s", args[0], err, out)
		}
	}
}

// A release generates the package, and is killed during a load. The current binary writes exactly the remaining rows.
func TestLoadResumesAfterUpgrade(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	for _, release := range []string{groupedRelease, beforeBatches} {
		t.Run(release, func(t *testing.T) {
			released, list := testkit.BinaryOf(t, release), articles(12_000)
			t.Run("upsert", func(t *testing.T) {
				t.Parallel()
				loadAcrossUpgrade(t, released, list, createStock)
			})
			t.Run("insert", func(t *testing.T) {
				t.Parallel()
				// Lines that equal those before the kill are further rows.
				withRepeats := slices.Concat(list, list[:1500])
				loadAcrossUpgrade(t, released, withRepeats, strings.Replace(createStock, " PRIMARY KEY", "", 1), "mode: upsert, key: [sku]", "mode: insert")
			})
		})
	}
}

func loadAcrossUpgrade(t *testing.T, released string, list []article, create string, replacements ...string) {
	t.Helper()
	testkit.NoRerun(t)
	dir, want := testkit.DataDir(t), activeArticles(list)
	process, s := siteOn(t, released, dir)
	db := s.useDatabase("postgres")
	s.exec(db, create, "ALTER TABLE stock ADD CHECK (qty < 5000)")
	s.deployNightly(released, replacements...)
	// On each side of the kill, a conversion rejects one line and the database another.
	const invalid = "early;a;1;1,00;30.02.2024;active\nearly;b;5000;1,00;01.02.2024;active\n"
	file := strings.Replace(articleFile(list), "\n", "\n"+invalid, 1) + strings.ReplaceAll(invalid, "early", "late")
	s.killWhileWriting(process, db, want[len(want)/2].sku, func() { s.drop("stock.csv", file) })

	// The edit reveals an upsert that is repeated.
	edit, err := db.client.ExecContext(t.Context(), "UPDATE stock SET name = 'edited'")
	s.must(err)
	committed, err := edit.RowsAffected()
	s.must(err)
	if committed == 0 || int(committed) > len(want)/2 {
		t.Fatalf("the release has written %d of %d rows; want some of the first half", committed, len(want))
	}
	for i := range committed {
		want[i].name = "edited"
	}

	_, s = siteOn(t, kittest.Binary(t), dir)
	s.name = "nightly"
	s.done(int64(len(want)), int64(len(list)-len(want)), 4)
	s.equal("rejected records", len(s.rejections()), 4)
	s.hasStock(db, want)
}

// killWhileWriting kills the node while PostgreSQL writes a row. That transaction never commits, so no row may repeat.
func (s *site) killWhileWriting(process *nodetest.Process, db database, sku string, start func()) {
	s.t.Helper()
	s.exec(db, "CREATE FUNCTION await_lock() RETURNS boolean LANGUAGE sql AS 'SELECT true FROM pg_advisory_xact_lock_shared(1)'",
		fmt.Sprintf("ALTER TABLE stock ADD CHECK (CASE WHEN sku = '%s' THEN await_lock() END)", sku))
	lock, err := db.client.BeginTx(s.t.Context(), nil)
	s.must(err)
	defer lock.Rollback()
	_, err = lock.ExecContext(s.t.Context(), "SELECT pg_advisory_xact_lock(1)")
	s.must(err)
	start()
	testkit.Eventually(s.t, "the node writes "+sku, func() (waits bool) {
		s.must(db.client.QueryRowContext(s.t.Context(), "SELECT count(*) > 0 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted").Scan(&waits))
		return waits
	})
	process.Kill()
}
