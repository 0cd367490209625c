package integration_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channels"
	"signalbox.internal/node/wire/integrations"
	"signalbox.internal/node/wire/todo"
)

const (
	mirrorChannel  = "channel: {transport: file, connection: inbox, file: {settle: 0s, every: 100ms}}\n  format: csv"
	mirrorQuestion = "confirm or decline"
)

// mirrorSite is an integration that mirrors into the table mirrored.
type mirrorSite struct {
	*site
	db database
}

// deployMirror starts with the rows 1 to 4.
func deployMirror(s *site, db database, replacements ...string) mirrorSite {
	s.t.Helper()
	name := strings.ToLower(strings.ReplaceAll(s.t.Name(), "/", "-"))
	s.exec(db, "DROP TABLE IF EXISTS mirror_user", "DROP TABLE IF EXISTS mirrored", "CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))",
		"INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)")
	s.deploy("mirror", append(replacements, "name: mirror", "name: "+name, "driver: sqlite", "driver: "+db.driver)...)
	return mirrorSite{s, db}
}

func stockFile(rows string) string { return "sku,qty\n" + strings.ReplaceAll(rows, " ", "\n") + "\n" }

func (m mirrorSite) has(skus string) {
	m.t.Helper()
	m.hasRows(m.db, "SELECT sku FROM mirrored ORDER BY sku", strings.Fields(skus)...)
}

// finished checks the next run's number of removed rows, or why it has removed none.
func (m mirrorSite) finished(want any) {
	m.t.Helper()
	run := m.await(integrations.RunDone, integrations.RunFailed)
	var got any = run.Counts.Removed
	if run.NotRemoved != nil {
		got = run.NotRemoved.Reason
	}
	if run.State != integrations.RunDone || fmt.Sprint(got) != fmt.Sprint(want) {
		m.t.Fatalf("got the run %+v with %v; want %v", run, got, want)
	}
}

// awaitTodo waits until the integration's items have the given kinds.
func (m mirrorSite) awaitTodo(kinds ...string) (items []todo.TodoItem) {
	m.t.Helper()
	testkit.Succeeds(m.t, func() error {
		list, err := client.Call(m.t.Context(), m.API, todo.ListTodoWithContent, wire.None{})
		items = slices.DeleteFunc(list.Items, func(item todo.TodoItem) bool { return item.Service != m.name+".run" })
		if err != nil || !slices.EqualFunc(items, kinds, func(item todo.TodoItem, kind string) bool { return item.Kind == kind }) {
			return fmt.Errorf("got the items %+v, %w; want %v", items, err, kinds)
		}
		return nil
	})
	return items
}

// asked waits for a run that stops, and returns its question.
func (m mirrorSite) asked(reason string, absent int64) integrations.Removal {
	m.t.Helper()
	m.failed(mirrorQuestion)
	m.failedRun()
	r := *m.awaitTodo(todo.KindRemoval)[0].Removal
	m.equal("the question", []any{r.Reason, r.Absent}, []any{reason, absent})
	return r
}

func (m mirrorSite) decision(r integrations.Removal) wire.NameAndBody[integrations.RemovalDecision] {
	return wire.NameAndBody[integrations.RemovalDecision]{Name: m.name, Body: integrations.RemovalDecision{ID: r.ID}}
}

func (m mirrorSite) confirm(r integrations.Removal, outcome string) {
	m.t.Helper()
	out, err := client.Call(m.t.Context(), m.API, integrations.ConfirmRemoval, m.decision(r))
	if err != nil || out.Outcome != outcome {
		m.t.Fatalf("the confirmation returned %+v, %v; want %s", out, err, outcome)
	}
}

func TestMirror(t *testing.T) {
	t.Parallel()
	common := map[string]func(*site, database){
		"keys": mirrorComparesKeys, "referenced": mirrorReferencedRow, "present": mirrorRetainsPresent, "job": mirrorQuery,
		"restored": mirrorRestoresRows, "shared": mirrorSharedRow,
	}
	for driver, own := range map[string]map[string]func(*site, database){
		"postgres": {"empty-values": retainEmptyValues},
		"mysql":    {},
		"sqlite": {
			"incomplete": mirrorIncomplete, "question": mirrorAsks, "wrong": mirrorWrongFileTwice, "older": mirrorOlderFile,
			"overlap": mirrorOverlap, "changed": mirrorUnchanged, "hidden": mirrorHidesExamples, "cut": mirrorCutDocument,
			"corrected": mirrorCorrectedFile, "cut-value": mirrorCutValue, "entries": mirrorArchiveEntries, "other-key": mirrorChangedKey,
			"numbered": mirrorNumberedEntries, "download": mirrorCutDownload, "header": mirrorHeader, "computed-header": mirrorComputedHeader,
			"queried-header": mirrorQueriedHeader, "stale": mirrorRewritesOnlyIfStale, "excluded": mirrorExcludesUnchanged,
			"response-header": mirrorHeaderOfResponse, "otherwise-header": mirrorHeaderOtherwise, "retried-header": mirrorRetriedHeader,
			"overtaken": mirrorOvertakenJob,
		},
	} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			s := newSite(t)
			db := s.useDatabase(driver)
			for _, tests := range []map[string]func(*site, database){common, own} {
				for name, test := range tests {
					s.sub(name, func(s *site) { test(s, db) })
				}
			}
		})
	}
}

func mirrorComparesKeys(s *site, db database) {
	m := deployMirror(s, db, "key: [sku]", "key: [sku, code, at]",
		"{to: qty, value: qty, type: integer}", "{to: qty, value: qty, type: integer}\n      - {to: code, value: code}\n      - {to: at, value: at, type: datetime}")
	types := map[string]string{"postgres": "code text, at timestamptz", "mysql": "code varchar(9), at datetime(6)", "sqlite": "code text COLLATE NOCASE, at text"}[db.driver]
	s.exec(db, "DROP TABLE mirrored", "CREATE TABLE mirrored (sku integer, qty integer, "+types+", UNIQUE (sku, code, at))")
	s.drop("1.csv", "sku,qty,code,at\n7,1,a,2027-03-01T10:00:00Z\n7,2,b,2027-03-01T10:00:00Z\n7,3,a,2027-03-02T10:00:00Z\n8,4,a,2027-03-01T10:00:00Z\n")
	m.finished(0)
	s.exec(db, "INSERT INTO mirrored (qty) VALUES (5)")
	// The first two are rejected, so only their keys, in other notations, retain their rows.
	code := map[string]string{"postgres": "b", "mysql": "B", "sqlite": "B"}[db.driver]
	s.drop("2.csv", "sku,qty,code,at\n007,x,a,2027-03-01T10:00:00.000Z\n7,x,"+code+",2027-03-01T10:00:00Z\n8,6,a,2027-03-01T10:00:00Z\n")
	m.finished(2)
	s.hasRows(db, "SELECT qty FROM mirrored ORDER BY qty", "1", "2", "6")
}

func mirrorReferencedRow(s *site, db database) {
	m := deployMirror(s, db)
	s.exec(db, "CREATE TABLE mirror_user (sku integer, FOREIGN KEY (sku) REFERENCES mirrored (sku))", "INSERT INTO mirror_user VALUES (4)")
	s.drop("1.csv", stockFile("1,1 2,1"))
	s.failed("a foreign key or trigger protects")
	m.has("1 2 3 4")
	s.exec(db, "DELETE FROM mirror_user")
	s.resend(s.failedRun(), "")
	m.finished(2)
	m.has("1 2")
}

func mirrorRetainsPresent(s *site, db database) {
	m := deployMirror(s, db)
	s.drop("1.csv", stockFile("1,x 2,-1 3,gone 5,1 5,2 5,2"))
	m.finished(2)
	s.equal("counts", s.last.Counts, integrations.Counts{Read: 6, Written: 3, Skipped: 1, Rejected: 2, Removed: 2, Repeated: 1})
	m.has("1 2 5")
	s.resend(s.rejected(2, "not a"), `{"sku": "1", "qty": "9"}`)
	m.has("1 2 5")
}

func mirrorQuery(s *site, db database) {
	s.exec(db, "DROP TABLE IF EXISTS mirror_source", "CREATE TABLE mirror_source (sku integer, qty integer)", "INSERT INTO mirror_source VALUES (1, 1), (5, 1)")
	m := deployMirror(s, db, mirrorChannel, "job: {at: '2099-01-01 00:00', retries: 3}\n  query: {connection: db, sql: 'SELECT sku, qty FROM mirror_source'}")
	s.runJob()
	first := m.asked(integrations.RemovalTooMany, 3)
	s.runJob()
	s.equal("the ID of the same question", m.asked(integrations.RemovalTooMany, 3).ID, first.ID)
	// Before the confirmation, the source comes to lack as many rows, but other ones.
	s.exec(db, "UPDATE mirror_source SET sku = 2 WHERE sku = 1")
	m.confirm(first, integrations.RunFailed)
	second := *m.awaitTodo(todo.KindRemoval)[0].Removal
	s.equal("the question is new", second.ID != first.ID, true)
	s.exec(db, "DELETE FROM mirror_source WHERE sku = 2")
	m.confirm(second, integrations.RunFailed)
	m.has("1 2 3 4 5")
	m.confirm(*m.awaitTodo(todo.KindRemoval)[0].Removal, integrations.RunDone)
	m.has("5")
	m.awaitTodo()
}

// Between the attempts of a run, another one overwrites one of its rows and removes a second.
func mirrorOvertakenJob(s *site, db database) {
	const original = "INSERT INTO mirror_source VALUES (1, 1), (2, 1), (3, 1), (4, 1)"
	const api = "  - {name: api, connection: api, http: {method: POST}, fields: [{to: json.id, value: sku}]}\norder: listed"
	s.exec(db, "DROP TABLE IF EXISTS mirror_source", "CREATE TABLE mirror_source (sku integer, qty integer)", original)
	partner := s.useOrderAPI(map[string]int{"4": http.StatusInternalServerError})
	deployMirror(s, db, mirrorChannel, "job: {at: '2099-01-01 00:00', retries: 0}\n  query: {connection: db, sql: 'SELECT sku, qty FROM mirror_source'}", "order: listed", api)
	s.failJob("500")
	first := s.failedRun()

	s.exec(db, "DELETE FROM mirror_source WHERE sku > 2", "UPDATE mirror_source SET qty = 9 WHERE sku = 1")
	s.runJob()
	s.await(integrations.RunDone)
	s.hasRows(db, allMirrored, "1,9", "2,1")

	s.exec(db, "DELETE FROM mirror_source", original)
	partner.accept("4")
	s.resend(first, "")
	s.hasRows(db, allMirrored, "1,1", "2,1", "3,1", "4,1")
	s.equal("the requests of both runs", partner, "1 1 2 2 3 4")
}

func mirrorIncomplete(s *site, db database) {
	m := deployMirror(s, db)
	for i, c := range [][2]string{
		{"sku,qty\n", integrations.NotRemovedEmpty},
		{stockFile("1,1 2,1 3,1 x,1"), integrations.NotRemovedUnreadable},
		{"sku,qty\n1,1\n2,1\n3", integrations.NotRemovedUnreadable},
	} {
		s.drop(fmt.Sprint(i, ".csv"), c[0])
		m.finished(c[1])
	}
	sample := channels.ChannelMessage{File: "a.csv", Content: []byte(stockFile("1,1 2,1 3,1")), Sample: true}
	_, err := client.Call(s.t.Context(), s.API, channels.SendMessage, wire.NameAndBody[channels.ChannelMessage]{Name: s.name, Body: sample})
	s.must(err)
	m.finished(integrations.NotRemovedSample)
	m.has("1 2 3 4")
	s.drop("real.csv", stockFile("1,1 2,1 3,100"))
	m.finished(1)
	s.drop("cut.csv", "sku,qty\n1,1\n2,1")
	s.failed("may be truncated")
	m.has("1 2 3")
}

// The first batch is written before the reader finds that the document is truncated.
func mirrorCutDocument(s *site, db database) {
	m := deployMirror(s, db, "format: csv", "format: json", "key: [sku]", "key: [sku], max_removed: 100")
	s.drop("1.json", "["+numbered(2100, `{"sku": 10%d, "qty": 1}`, ",")+`,{"sku": 1, "q`)
	s.failed("")
	s.hasRows(db, "SELECT COUNT(*) FROM mirrored WHERE sku < 5", "4")
	s.drop("2.json", `[{"sku": 1, "qty": 1}]`)
	s.await(integrations.RunDone)
	m.has("1")
}

func mirrorAsks(s *site, db database) {
	m := deployMirror(s, db)
	s.drop("1.csv", stockFile("1,1"))
	late := m.asked(integrations.RemovalTooMany, 3)
	s.equal("examples", late.Examples, "[2 3 4]")
	s.drop("2.csv", stockFile("1,1 2,1 3,1 4,1"))
	m.finished(0)
	m.awaitTodo()
	_, err := client.Call(s.t.Context(), s.API, integrations.ConfirmRemoval, m.decision(late))
	kittest.WantProblem(s.t, err, http.StatusConflict, "a later run")
	m.has("1 2 3 4")

	s.drop("3.csv", stockFile("2,1"))
	m.confirm(m.asked(integrations.RemovalTooMany, 3), integrations.RunDone)
	m.finished(3)
	m.has("2")
	m.awaitTodo()
}

// The rows that a wrong file has added must not let it pass the second time.
func mirrorWrongFileTwice(s *site, db database) {
	m := deployMirror(s, db)
	for _, name := range []string{"1.csv", "2.csv"} {
		s.drop(name, stockFile("5,1 6,1 7,1 8,1 9,1"))
		_, err := client.Call(s.t.Context(), s.API, integrations.DeclineRemoval, m.decision(m.asked(integrations.RemovalTooMany, 4)))
		s.must(err)
		m.awaitTodo()
	}
	m.has("1 2 3 4 5 6 7 8 9")
}

func mirrorOlderFile(s *site, db database) {
	m := deployMirror(s, db)
	s.exec(db, "ALTER TABLE mirrored RENAME COLUMN qty TO other")
	s.drop("1.csv", stockFile("1,-1 2,x"))
	s.await(integrations.RunFailed)
	s.exec(db, "ALTER TABLE mirrored RENAME COLUMN other TO qty")
	older := s.failedRun()
	s.drop("2.csv", stockFile("1,1 2,1 3,1 5,1"))
	m.finished(1)
	s.resend(older, stockFile("1,1 2,1 3,1"))
	m.finished(integrations.NotRemovedOutdated)
	m.has("1 2 3 5")
}

func mirrorCorrectedFile(s *site, db database) {
	m := deployMirror(s, db)
	s.drop("1.csv", stockFile("1,1"))
	m.asked(integrations.RemovalTooMany, 3)
	older := s.failedRun()
	s.drop("2.csv", stockFile("1,x 2,x 5,x"))
	s.failed("no record is valid")
	newer := m.awaitTodo(todo.KindRemoval, todo.KindFailedMessages)[1].Failure.Sample.ID
	s.resend(newer, stockFile("1,1 2,1 5,1"))
	m.finished(integrations.NotRemovedCorrection)
	s.resend(older, "")
	m.finished(integrations.NotRemovedOutdated)
	m.has("1 2 3 4 5")
}

// The first file waits in a request while the second arrives.
func mirrorOverlap(s *site, db database) {
	arrived, proceed := make(chan struct{}), make(chan struct{})
	var first sync.Once
	s.serve("api", "retries: 0", func(http.ResponseWriter, *http.Request) {
		first.Do(func() {
			close(arrived)
			<-proceed
		})
	})
	api := "  - {name: api, connection: api, http: {method: POST}, when: {field: sku, is: equal, value: 5}, fields: [{to: json.id, value: sku}]}\norder: listed"
	m := deployMirror(s, db, "order: listed", api, "transport: file,", "transport: file, max_in_flight: 2,")
	s.drop("1.csv", stockFile("1,1 2,1 3,1 5,1"))
	<-arrived
	s.drop("2.csv", stockFile("1,1 2,1 3,1 6,1"))
	s.await(integrations.RunRunning)
	s.await(integrations.RunRunning)
	m.has("1 2 3 4 5")
	close(proceed)
	m.finished(1)
	m.finished(1)
	m.has("1 2 3 6")
}

func mirrorUnchanged(s *site, db database) {
	m := deployMirror(s, db, "targets:", "  - changed: {key: [sku]}\n  - filter: {field: qty, is: not_equal, value: 0}\ntargets:")
	for i, c := range []struct {
		rows, want string
		removed    int
	}{
		{"1,1 2,1 3,1 4,1", "1 2 3 4", 0},
		{"1,1 2,1 3,2", "1 2 3", 1},
		{"1,1 2,1 3,2 4,1", "1 2 3 4", 0},
		{"1,1 2,1 3,2 4,0", "1 2 3", 1},
		{"1,1 2,1 3,2 4,1", "1 2 3 4", 0},
	} {
		s.drop(fmt.Sprint(i, ".csv"), stockFile(c.rows))
		m.finished(c.removed)
		m.has(c.want)
	}
}

func mirrorHidesExamples(s *site, db database) {
	m := deployMirror(s, db, "transport: file,", "transport: file, messages: {redact: [qty]},", "key: [sku]", "key: [sku], max_removed: 0")
	s.drop("1.csv", stockFile("1,1 2,1 3,1"))
	s.equal("examples", m.asked(integrations.RemovalTooMany, 1).Examples, "[]")
}

func retainEmptyValues(s *site, db database) {
	m := deployMirror(s, db, "mode: mirror", "mode: upsert, on_empty: retain")
	s.drop("1.csv", stockFile("1, 2,7 5,"))
	m.finished(0)
	s.hasRows(db, "SELECT COALESCE(qty, -1) FROM mirrored ORDER BY sku", "1", "7", "1", "1", "-1")
}
