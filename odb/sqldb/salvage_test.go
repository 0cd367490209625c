package sqldb

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

const testPage = 1024

var quietSalvage = SalvageConfig{Log: slog.New(slog.DiscardHandler)}

// salvageFixture returns an ODB whose free pages contain revoked tokens.
func salvageFixture(t *testing.T) *DB {
	ctx, db := t.Context(), openDSN(t, "sqlite:"+newFile(t))
	fillDefinitions(t, db)
	fillDurable(t, db)
	mustDo(t, errors.Join(publish(ctx, db, "orders", 150, 600), publish(ctx, db, "large", 5, 3000)))
	_, err := db.AppendAudit(ctx, slices.Repeat([]odb.AuditEntry{{Action: "test", Outcome: odb.AuditDone}}, 40))
	mustDo(t, err)
	_, err = db.BeginOnce(ctx, "payment", "node", time.Hour, false)
	mustDo(t, err)
	_, err = db.Apply(ctx, odb.ChangeSet{Changes: []odb.Change{{
		Op: odb.Create, Kind: "identity", Name: "sso", Spec: []byte(`{"issuer":"https://id.example.com","client_id":"a","roles":{"g":"admin"}}`),
	}}})
	mustDo(t, err)
	mustDo(t, db.CreateAccount(ctx, odb.Account{Name: "sso:left", Role: odb.Admin, Password: "$identity$h$s$sso", Disabled: true}))
	_, err = db.write.db.ExecContext(ctx, `PRAGMA secure_delete = off;
		WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 120)
		INSERT INTO odb_token SELECT i, 'admin', 'admin', IIF(i > 30, 'revoked', 'valid'), printf('%064d', i), 1, 0 FROM n`)
	mustDo(t, err)
	_, err = db.write.db.ExecContext(ctx, `DELETE FROM odb_token WHERE note = 'revoked'`)
	mustDo(t, err)
	return db
}

func contentOf(t *testing.T, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(path)
	mustDo(t, err)
	return content
}

func imageOf(t *testing.T, db *DB) []byte {
	_, err := db.write.db.ExecContext(t.Context(), truncateWAL)
	mustDo(t, err)
	return contentOf(t, db.where)
}

// pagesByKind classifies the pages of an intact file by its pointer map. A page of a b-tree is also
// listed as "NAME KIND".
func pagesByKind(t *testing.T, db *DB, image []byte) map[string][]int {
	const span = testPage/5 + 1
	names := map[string]string{"1": "schema"}
	for _, row := range texts(t, db, `SELECT rootpage, name FROM sqlite_master`, 2) {
		names[row[0]] = row[1]
	}
	entry := func(n int) []byte { return image[((n-2)/span*span+1)*testPage+((n-2)%span-1)*5:] }
	kinds := map[string][]int{"header": {1}}
	for n := 2; n <= len(image)/testPage; n++ {
		kind, root := map[byte]string{2: "index", 10: "index", 5: "interior", 13: "leaf"}[image[(n-1)*testPage]], n
		switch {
		case (n-2)%span == 0:
			kind = "map"
		case entry(n)[0] == 2:
			kind = "free"
		default:
			if entry(n)[0] == 3 || entry(n)[0] == 4 {
				kind = "overflow"
			}
			for root != 1 && entry(root)[0] != 1 {
				root = int(binary.BigEndian.Uint32(entry(root)[1:]))
			}
			name := names[fmt.Sprint(root)] + " " + kind
			kinds[name] = append(kinds[name], n)
		}
		kinds[kind] = append(kinds[kind], n)
	}
	return kinds
}

// damagedFile writes an image whose pages are overwritten, with zeros if rnd is nil.
func damagedFile(t *testing.T, image []byte, rnd *rand.Rand, pages ...int) string {
	image = bytes.Clone(image)
	for _, n := range pages {
		page := image[(n-1)*testPage:][:testPage]
		if clear(page); rnd != nil && rnd.IntN(2) == 0 {
			for i := range page {
				page[i] = byte(rnd.Uint32())
			}
		}
	}
	path := filepath.Join(testkit.DataDir(t), "odb.sqlite")
	mustDo(t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, image, 0o600)))
	return path
}

// primaryRows returns the rows of the tables that a salvage does not derive from others.
func primaryRows(t *testing.T, db *DB) map[string]map[string]bool {
	all := map[string]map[string]bool{}
	for _, tab := range tables() {
		if tab.seeded || slices.Contains([]string{"odb_queue", "odb_dead_count", "odb_log_start"}, tab.name) {
			continue
		}
		var columns []string
		for _, c := range tab.columns {
			if c.name != "at_us" || tab.name != "odb_definition" {
				columns = append(columns, "COALESCE("+c.name+", 'NULL')")
			}
		}
		all[tab.name] = map[string]bool{}
		for _, row := range texts(t, db, "SELECT "+strings.Join(columns, ", ")+" FROM "+tab.name, len(columns)) {
			if tab.name == "odb_definition" && row[1] == "identity" { // it can be disabled
				row = row[:3]
			}
			if tab.name == "odb_workflow_event" && row[1] == "-1" && row[2] == "0" { // replaces a lost body
				continue
			}
			all[tab.name][strings.Join(row, "|")] = true
		}
	}
	return all
}

// checkedSalvage verifies what must hold after any damage.
func checkedSalvage(t *testing.T, path string, before map[string]map[string]bool) odb.SalvageReport {
	damaged := contentOf(t, path)
	report, err := Salvage(t.Context(), path, quietSalvage)
	mustDo(t, err)
	original := filepath.Join(report.Retained, "odb.sqlite")
	if report.Intact {
		original = path
	}
	if !bytes.Equal(contentOf(t, original), damaged) {
		t.Error("the original has changed")
	}
	db := openDSN(t, "sqlite:"+path)
	causes := map[string]string{"odb_token": "odb_account", "odb_ref": "odb_definition", "odb_claim": "odb_definition", "odb_change": "odb_change_set odb_log_start"}
	causes["odb_workflow_event"] = "odb_workflow_run"
	for name, rows := range primaryRows(t, db) {
		missing := maps.Clone(before[name])
		for row := range rows {
			if delete(missing, row); !before[name][row] && !strings.HasPrefix(name, "odb_change") && name != "odb_lease" {
				t.Errorf("%s has gained the row %.100q", name, row)
			}
		}
		if len(missing) == 0 || lostRows(&report, strings.Fields(causes[name])...) {
			continue
		}
		i := slices.IndexFunc(report.Tables, func(l odb.TableLoss) bool { return l.Table == name && !l.Rebuilt })
		if i < 0 || report.Tables[i].Exact && report.Tables[i].Lost != int64(len(missing)) && name != "odb_change" ||
			(name == "odb_once" || name == "odb_cursor") && !report.Paused || (name == "odb_account" || name == "odb_token") && !report.AccessAffected {
			t.Errorf("%s has lost %d rows, but the report is %+v", name, len(missing), report)
		}
	}
	snap, err := db.Load(t.Context())
	mustDo(t, err)
	if sso, exists := odb.Find[*odb.IdentitySpec](snap, "identity", "sso"); exists && sso.Enabled {
		if account, err := db.Account(t.Context(), "sso:left"); err != nil || !account.Disabled {
			t.Errorf("a disabled user can sign in again: %v", err)
		}
	}
	mustDo(t, errors.Join(addService(t.Context(), db, "later"), publish(t.Context(), db, "orders", 1, 1)))
	for _, f := range checkAt(t, "sqlite:"+path).Findings {
		if f.Level == odb.FindingFault && f.Check != "disk" && (f.Check != "references" || !lostRows(&report, "odb_definition")) {
			t.Errorf("the check finds %+v after %+v", f, report)
		}
	}
	return report
}

func TestSalvageRandomDamage(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	testkit.Sequential(t)
	t.Parallel()
	db, rnd := salvageFixture(t), testkit.Rand(t)
	image, before := imageOf(t, db), primaryRows(t, db)
	kinds := pagesByKind(t, db, image)
	if !slices.ContainsFunc(kinds["free"], func(n int) bool { return bytes.Contains(image[(n-1)*testPage:][:testPage], []byte("revoked")) }) {
		t.Fatal("no free page contains a revoked token")
	}
	pick := func(kind string) int { return kinds[kind][rnd.IntN(len(kinds[kind]))] }
	for name, pages := range map[string][]int{
		"header": {1}, "first sector": {1, 2, 3, 4}, "schema": kinds["schema leaf"], "interior": kinds["interior"], "index": kinds["index"],
		"map": kinds["map"], "definitions": kinds["odb_definition leaf"], "counters": kinds["odb_queue leaf"],
	} {
		t.Run("lossless "+name, func(t *testing.T) {
			report := checkedSalvage(t, damagedFile(t, image, rnd, pages...), before)
			if report.Intact || report.Paused || slices.ContainsFunc(report.Tables, func(l odb.TableLoss) bool { return !l.Rebuilt }) {
				t.Errorf("the report is %+v", report)
			}
		})
	}
	cases := [][]int{slices.Concat(kinds["odb_token interior"], kinds["map"]), {pick("odb_account leaf"), pick("odb_once leaf")}, {pick("overflow"), pick("odb_change leaf"), pick("odb_audit leaf")}}
	names, total := slices.Sorted(maps.Keys(kinds)), 15
	if testkit.In(testkit.Chaos) {
		total = 300
	}
	for len(cases) < total {
		pages := []int{pick([]string{"leaf", "interior", "overflow", "index", "schema leaf", "header"}[len(cases)%6])}
		for range rnd.IntN(20) {
			pages = append(pages, pick(names[rnd.IntN(len(names))]))
		}
		cases = append(cases, pages)
	}
	for i, pages := range cases {
		t.Run(fmt.Sprint(i), func(t *testing.T) { checkedSalvage(t, damagedFile(t, image, rnd, pages...), before) })
	}
	for range total / 5 {
		checkedSalvage(t, damagedFile(t, image[:len(image)/3+rnd.IntN(len(image)/2)], nil), before)
		// Changed bytes can leave a row valid, so its content is not compared.
		changed := bytes.Clone(image)
		for range 300 {
			changed[rnd.IntN(len(image)/testPage)*testPage+rnd.IntN(16<<rnd.IntN(7))] = byte(rnd.Uint32())
		}
		path := damagedFile(t, changed, nil)
		if _, err := Salvage(t.Context(), path, quietSalvage); err != nil {
			if t.Log(err); !bytes.Equal(contentOf(t, path), changed) {
				t.Error("a failed salvage has changed the file")
			}
		}
	}
}

func TestSalvageWriteAheadLog(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	db := salvageFixture(t)
	image := imageOf(t, db)
	mustDo(t, errors.Join(db.DeleteToken(t.Context(), "1"), publish(t.Context(), db, "orders", 3, 600)))
	for name, at := range map[string]int{"intact": -1, "header": 10, "frame": 500} {
		path, wal := damagedFile(t, image, nil), contentOf(t, db.where+"-wal")
		if at < 0 {
			mustDo(t, os.WriteFile(path+"-wal", wal, 0o600))
			if report := checkedSalvage(t, path, primaryRows(t, db)); report.RecentLost || len(report.Tables) > 0 {
				t.Errorf("%s: %+v", name, report)
			}
			continue
		}
		wal[at]++
		mustDo(t, os.WriteFile(path+"-wal", wal, 0o600))
		report, err := Salvage(t.Context(), path, quietSalvage)
		mustDo(t, err)
		access := texts(t, openDSN(t, "sqlite:"+path), `SELECT id FROM odb_token UNION SELECT name FROM odb_account WHERE NOT disabled`, 1)
		if len(access) > 0 || !report.Paused || !report.AccessAffected || !bytes.Equal(contentOf(t, filepath.Join(report.Retained, "odb.sqlite-wal")), wal) {
			t.Errorf("%s: %v have access after %+v", name, access, report)
		}
	}
}

func TestSalvageChangesNothingUnlessComplete(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	db := salvageFixture(t)
	if _, err := Salvage(t.Context(), db.where, quietSalvage); err == nil || !strings.Contains(err.Error(), "in use") {
		t.Errorf("salvaging an open file: %v", err)
	}
	path := damagedFile(t, imageOf(t, db), nil, 1)
	unchanged := func(cfg SalvageConfig, files int) (odb.SalvageReport, error) {
		content := contentOf(t, path)
		report, err := Salvage(t.Context(), path, cfg)
		if left := testkit.Glob(t, filepath.Dir(path), "*"); !bytes.Equal(contentOf(t, path), content) || len(left) != files {
			t.Errorf("the file has changed, or these remain: %v", left)
		}
		return report, err
	}
	failing := SalvageConfig{Log: quietSalvage.Log, Finish: func(ctx context.Context, db *DB, _ *odb.SalvageReport) error {
		db.write.db.ExecContext(ctx, `PRAGMA max_page_count = 1`) // as on a full disk
		return publish(ctx, db, "q", 1, 1<<20)
	}}
	if _, err := unchanged(failing, 1); err == nil {
		t.Error("a failed write is not reported")
	}
	_, err := unchanged(SalvageConfig{Log: quietSalvage.Log, DryRun: true}, 1)
	mustDo(t, err)
	first, err := Salvage(t.Context(), path, quietSalvage)
	mustDo(t, err)
	// Undoing the last renames recreates each state that a crash can leave.
	work := filepath.Join(filepath.Dir(path), "salvage-odb.sqlite")
	damaged, salvaged := contentOf(t, filepath.Join(first.Retained, "odb.sqlite")), contentOf(t, path)
	for steps, report := 1, first; steps <= 3; steps++ {
		for _, undo := range [][2]string{{report.Retained, work}, {path, filepath.Join(work, "replacement")}, {filepath.Join(work, "odb.sqlite"), path}}[:steps] {
			mustDo(t, os.Rename(undo[0], undo[1]))
		}
		if _, err := Open(t.Context(), testConfig("sqlite:"+path)); err == nil || !strings.Contains(err.Error(), "odb salvage") {
			t.Fatalf("opening after an interruption: %v", err)
		}
		report, err = Salvage(t.Context(), path, quietSalvage)
		if err != nil || report.Rows != first.Rows || !bytes.Equal(contentOf(t, path), salvaged) || !bytes.Equal(contentOf(t, filepath.Join(report.Retained, "odb.sqlite")), damaged) {
			t.Fatalf("with %d steps left: %+v, %v", steps, report, err)
		}
	}
	if report, err := unchanged(quietSalvage, 2); err != nil || !report.Intact {
		t.Errorf("the second salvage: %+v, %v", report, err)
	}
}
