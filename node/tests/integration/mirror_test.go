package integration_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/todoapi"
)

const mirrorQuestion = "confirm or decline"

// mirrorSite is an integration that mirrors into the table mirrored.
type mirrorSite struct {
	*site
	db database
}

// deployMirror starts with the rows 1 to 4.
func deployMirror(s *site, db database, replacements ...string) mirrorSite {
	s.t.Helper()
	name := strings.ToLower(strings.ReplaceAll(s.t.Name(), "/", "-"))
	s.exec(db, "DROP TABLE IF EXISTS mirrored", "CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))",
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
	run := m.await(integrationapi.RunDone, integrationapi.RunFailed)
	var got any = run.Counts.Removed
	if run.NotRemoved != nil {
		got = run.NotRemoved.Reason
	}
	if run.State != integrationapi.RunDone || fmt.Sprint(got) != fmt.Sprint(want) {
		m.t.Fatalf("got the run %+v with %v; want %v", run, got, want)
	}
}

// awaitTodo waits until the integration's items have the given kinds.
func (m mirrorSite) awaitTodo(kinds ...string) (items []todoapi.TodoItem) {
	m.t.Helper()
	testkit.Succeeds(m.t, func() error {
		list, err := m.API.Call(m.t.Context(), todoapi.ListTodoWithContent, wire.None{})
		items = slices.DeleteFunc(list.Items, func(item todoapi.TodoItem) bool { return item.Service != m.name+".run" })
		if err != nil || !slices.EqualFunc(items, kinds, func(item todoapi.TodoItem, kind string) bool { return item.Kind == kind }) {
			return fmt.Errorf("got the items %+v, %w; want %v", items, err, kinds)
		}
		return nil
	})
	return items
}

// asked waits for a run that stops, and returns its question.
func (m mirrorSite) asked(reason string, absent int64) integrationapi.Removal {
	m.t.Helper()
	m.failed(mirrorQuestion)
	m.failedRun()
	r := *m.awaitTodo(todoapi.KindRemoval)[0].Removal
	m.equal("the question", []any{r.Reason, r.Absent}, []any{reason, absent})
	return r
}

func (m mirrorSite) decision(r integrationapi.Removal) wire.NameAndBody[integrationapi.RemovalDecision] {
	return wire.WithNameAndBody(m.name, integrationapi.RemovalDecision{ID: r.ID})
}

func (m mirrorSite) confirm(r integrationapi.Removal, outcome string) {
	m.t.Helper()
	out, err := m.API.Call(m.t.Context(), integrationapi.ConfirmRemoval, m.decision(r))
	if err != nil || out.Outcome != outcome {
		m.t.Fatalf("the confirmation returned %+v, %v; want %s", out, err, outcome)
	}
}

func TestMirror(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	db := s.useDatabase("sqlite")
	for name, test := range map[string]func(*site, database){
		"sample": mirrorSample, "question": mirrorAsks, "overlap": mirrorOverlap, "corrected": mirrorCorrectedFile,
	} {
		s.sub(name, func(s *site) { test(s, db) })
	}
}

func mirrorSample(s *site, db database) {
	m := deployMirror(s, db)
	sample := channelapi.ChannelMessage{File: "a.csv", Content: []byte(stockFile("1,1 2,1 3,1")), Sample: true}
	_, err := s.API.Call(s.t.Context(), channelapi.SendMessage, wire.WithNameAndBody(s.name, sample))
	s.must(err)
	m.finished(integrationapi.NotRemovedSample)
	m.has("1 2 3 4")
	s.drop("real.csv", stockFile("1,1 2,1 3,100"))
	m.finished(1)
	s.drop("cut.csv", "sku,qty\n1,1\n2,1")
	s.failed("may be truncated")
	m.has("1 2 3")
}

func mirrorAsks(s *site, db database) {
	m := deployMirror(s, db)
	s.drop("1.csv", stockFile("1,1"))
	late := m.asked(integrationapi.RemovalTooMany, 3)
	s.equal("examples", late.Examples, "[2 3 4]")
	s.drop("2.csv", stockFile("1,1 2,1 3,1 4,1"))
	m.finished(0)
	m.awaitTodo()
	_, err := s.API.Call(s.t.Context(), integrationapi.ConfirmRemoval, m.decision(late))
	kittest.WantProblem(s.t, err, http.StatusConflict, "a later run")
	m.has("1 2 3 4")

	s.drop("3.csv", stockFile("2,1"))
	m.confirm(m.asked(integrationapi.RemovalTooMany, 3), integrationapi.RunDone)
	m.finished(3)
	m.has("2")
	m.awaitTodo()
}

func mirrorCorrectedFile(s *site, db database) {
	m := deployMirror(s, db)
	s.drop("1.csv", stockFile("1,1"))
	m.asked(integrationapi.RemovalTooMany, 3)
	older := s.failedRun()
	s.drop("2.csv", stockFile("1,x 2,x 5,x"))
	s.failed("no record is valid")
	newer := m.awaitTodo(todoapi.KindRemoval, todoapi.KindFailedMessages)[1].Failure.Sample.ID
	s.resend(newer, stockFile("1,1 2,1 5,1"))
	m.finished(integrationapi.NotRemovedCorrection)
	s.resend(older, "")
	m.finished(integrationapi.NotRemovedOutdated)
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
	s.await(integrationapi.RunRunning)
	s.await(integrationapi.RunRunning)
	m.has("1 2 3 4 5")
	close(proceed)
	m.finished(1)
	m.finished(1)
	m.has("1 2 3 6")
}
