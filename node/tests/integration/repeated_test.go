package integration_test

import (
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
)

const toSecondAPI = "{name: second, connection: second, http: {method: POST}, fields: [{to: json.id, value: id}]}"

// keyedAPI stores the bodies that it accepts, and the idempotency keys of all requests. It does not honor them.
type keyedAPI struct {
	mu       sync.Mutex
	statuses map[string]int
	accepted []string
	keys     map[string]map[string]bool // by ID
	before   func(id string)
}

func (s *site) useKeyedAPI(connection string, statuses map[string]int) *keyedAPI {
	api := &keyedAPI{statuses: statuses, keys: map[string]map[string]bool{}}
	s.serve(connection, "retries: 0", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		id := gjson.GetBytes(body, "id").String()
		var before func(string)
		api.update(func() { before = api.before })
		if before != nil {
			before(id)
		}
		api.update(func() {
			if api.keys[id] == nil {
				api.keys[id] = map[string]bool{}
			}
			api.keys[id][r.Header.Get("Idempotency-Key")] = true
			if api.statuses[id] != 0 {
				w.WriteHeader(api.statuses[id])
				return
			}
			api.accepted = append(api.accepted, id)
			w.Header().Set("Content-Type", "application/json")
			_, _ = io.WriteString(w, `{"id":"a`+id+`"}`)
		})
	})
	return api
}

func (a *keyedAPI) update(change func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	change()
}

func (a *keyedAPI) accept(id string) { a.update(func() { delete(a.statuses, id) }) }

func (a *keyedAPI) String() (text string) {
	a.update(func() { text = strings.Join(a.accepted, " ") })
	return text
}

// open checks the number of the integration's rejected records, and returns them, newest first.
func (s *site) open(want int) []integrationapi.RejectedRecord {
	s.t.Helper()
	var page integrationapi.RejectedRecords
	s.get("/rejected", &page)
	if len(page.Items) != want {
		s.t.Fatalf("got the rejected records %+v; want %d", page.Items, want)
	}
	return page.Items
}

func (s *site) runs(written, rejected int64) {
	s.t.Helper()
	s.runJob()
	s.done(written, 0, rejected)
}

func (s *site) resendOne(in messageapi.Resend) messageapi.Resent {
	s.t.Helper()
	out, err := s.API.Call(s.t.Context(), messageapi.ResendMessages, wire.WithBody(in))
	if err != nil || len(out.Items) != 1 {
		s.t.Fatalf("the resend returned %+v, %v; want one result", out, err)
	}
	return out.Items[0]
}

func TestRepeatedRejections(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	db := s.useDatabase("sqlite")
	for name, test := range map[string]func(*site, database){
		"lookup": resendAfterThreeRuns, "later-run": deliverInLaterRun, "equal": retainEqualRows, "consumed": retainConsumedRows,
		"concurrent": resendDuringRun, "interrupted": resendAfterInterruptedRun, "response": reuseResponse, "corrected": leaveCorrection,
	} {
		s.sub(name, func(s *site) { test(s, db) })
	}
}

func resendAfterThreeRuns(s *site, db database) {
	api := s.useKeyedAPI("api", nil)
	s.exec(db, "CREATE TABLE customers (id integer)", "INSERT INTO customers VALUES (1)")
	const lookup = "steps: [{name: c, lookup: {query: {connection: db, sql: 'SELECT id FROM customers WHERE id = :id', params: {id: {from: id}}}, fields: [{path: id}]}}]"
	s.deployExport(db, 2, unmarked, lookup, toAPI, toLog, toMark)
	s.runs(1, 1)
	first := s.open(1)[0]
	s.runs(0, 1)
	s.runs(0, 1)
	last := s.open(1)[0]
	s.equal("the entry", []any{last.ID, last.At, last.Run}, []any{first.ID, first.At, s.last.ID})
	s.exec(db, "INSERT INTO customers VALUES (2)")
	s.equal("the outcome", s.resendOne(messageapi.Resend{Query: &messageapi.MessageQuery{Service: s.name + ".run", Unresolved: true}}).Outcome, "done")
	s.runs(0, 0)
	s.equal("requests", api, "1 2")
	s.hasRows(db, "SELECT id FROM log ORDER BY id", "1", "2")
}

func deliverInLaterRun(s *site, db database) {
	first, second := s.useKeyedAPI("api", nil), s.useKeyedAPI("second", map[string]int{"2": 422})
	s.deployExport(db, 2, unmarked, "on_invalid: reject", toFile, toAPI, toSecondAPI, toMark)
	s.runs(1, 1)
	s.runs(0, 1)
	s.runs(0, 1)
	entry := s.open(1)[0]
	s.equal("the targets that have it", entry.Delivered, "[file api]")
	second.accept("2")
	s.runs(1, 0)
	s.open(0)
	s.equal("a resend", s.resendOne(messageapi.Resend{IDs: []string{entry.ID}}).Outcome, "skipped")
	s.equal("requests", []any{first, second}, "[1 2 1 2]")
	s.equal("files", len(s.files(s.name+"*")), 1)
	second.update(func() { s.equal("idempotency keys", len(second.keys["2"]), 1) })
	s.hasMarked(db, "1", "2")
	page, err := s.API.Call(s.t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Service: s.name + ".run", Unresolved: true})
	s.must(err)
	s.equal("unresolved messages", len(page.Items), 0)
}

func retainEqualRows(s *site, db database) {
	api := s.useKeyedAPI("api", map[string]int{"2": 422})
	s.deployExport(db, 3, "SELECT min(id, 2) AS id FROM orders ORDER BY 1", "", toAPI)
	s.runs(1, 2)
	s.runs(1, 2)
	api.accept("2")
	for _, entry := range s.open(2) {
		s.resend(entry.ID, "")
	}
	s.equal("requests", api, "1 1 2 2")
}

func retainConsumedRows(s *site, db database) {
	api := s.useKeyedAPI("api", map[string]int{"2": 422})
	s.deployExport(db, 2, "DELETE FROM orders RETURNING id", "", toAPI)
	s.runs(1, 1)
	s.exec(db, "INSERT INTO orders (id) VALUES (1), (2)")
	s.runs(1, 1)
	oldest := s.open(2)[1]

	// An earlier release has stored such entries for a plain query too.
	s.deployExport(db, 2, "SELECT id FROM orders", "", toAPI)
	s.runs(1, 1)
	s.equal("the remaining entry", s.open(1)[0].ID, oldest.ID)
	api.accept("2")
	s.runs(2, 0)
	s.open(0)
	s.equal("requests", api, "1 1 1 1 2")
}

func resendDuringRun(s *site, db database) {
	api := s.useKeyedAPI("api", map[string]int{"1001": 422, "1002": 422})
	// The first batch has one record to send, and the second those with entries.
	const filter = "steps: [{filter: {field: id, is: greater, value: 999, type: integer}}]"
	s.deployExport(db, 1002, unmarked, filter, toAPI)
	s.runJob()
	s.done(1, 999, 2)
	entries := s.open(2)
	outcomes := make(chan string, 2)
	api.update(func() {
		api.statuses = nil
		api.before = func(id string) {
			if entry, ok := map[string]int{"1000": 1, "1002": 0}[id]; ok {
				out, _ := s.API.Call(s.t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{entries[entry].ID}}))
				outcomes <- out.Items[0].Outcome
			}
		}
	})
	s.runJob()
	s.done(2, 999, 1)
	s.equal("the resends before and after the run's claim", []string{<-outcomes, <-outcomes}, "[done skipped]")
	s.equal("requests", api, "1000 1001 1000 1002")
	s.open(0)
}

func resendAfterInterruptedRun(s *site, db database) {
	first, second := s.useKeyedAPI("api", map[string]int{"2": 422}), s.useKeyedAPI("second", map[string]int{"2": 500})
	s.deployExport(db, 2, unmarked, "", toAPI, toSecondAPI, toMark)
	s.runs(1, 1)
	first.accept("2")
	s.failJob("500")
	second.accept("2")
	s.resend(s.open(1)[0].ID, "")
	s.equal("requests", []any{first, second}, "[1 2 1 2]")
	second.update(func() { s.equal("idempotency keys", len(second.keys["2"]), 1) })
}

func reuseResponse(s *site, db database) {
	first, second := s.useKeyedAPI("api", nil), s.useKeyedAPI("second", map[string]int{"a2": 422})
	s.deployExport(db, 2, unmarked, "order: listed", strings.Replace(toAPI, "fields", "response: account, fields", 1), strings.Replace(toSecondAPI, "value: id", "value: $account.id", 1), toMark)
	s.runs(1, 1)
	s.runs(0, 1)
	second.accept("a2")
	s.runs(1, 0)
	s.open(0)
	s.equal("requests", []any{first, second}, "[1 2 a1 a2]")
}

func leaveCorrection(s *site, db database) {
	first, second := s.useKeyedAPI("api", map[string]int{"2": 422}), s.useKeyedAPI("second", map[string]int{"7": 422})
	s.deployExport(db, 2, "SELECT id FROM orders", "", toAPI, toSecondAPI)
	s.runs(1, 1)
	id, corrected := s.open(1)[0].ID, `{"id":7}`
	s.equal("the correction", s.resendOne(messageapi.Resend{IDs: []string{id}, Input: &corrected}).Outcome, "refused")
	first.accept("2")
	s.runs(1, 1)
	second.accept("7")
	s.resend(s.open(1)[0].ID, corrected)
	s.equal("requests", []any{first, second}, "[1 7 1 1 1 7]")
}
