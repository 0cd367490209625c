package integration_test

import (
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/todoapi"
)

func TestRepairsEnd(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.sub("resend after a later run", resendAfterLaterRun)
	s.sub("adapted input", adaptedInput)
}

func TestConfirmedArrivalDropsNothing(t *testing.T) {
	t.Parallel()
	for name, run := range map[string]func(*site){
		"file": arrivalInFile, "needed response": arrivalWithoutNeededResponse, "batch": arrivalOfBatch, "dead letter": arrivalOfDeadLetter,
		"early failure": arrivalBeforeFailure,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run(newSite(t))
		})
	}
}

// itemsAre waits for the kinds and actions of the integration's items, and returns the last one.
func (s *site) itemsAre(want string) (last todoapi.TodoItem) {
	s.t.Helper()
	s.becomes("the items", want, func() (any, error) {
		list, err := s.API.Call(s.t.Context(), todoapi.ListTodo, wire.None{})
		var all []string
		for _, item := range list.Items {
			if strings.HasPrefix(item.Subject, s.name) {
				all, last = append(all, item.Kind+" "+item.Action), item
			}
		}
		return strings.Join(all, ", "), err
	})
	return last
}

func resendAfterLaterRun(s *site) {
	db := s.useDatabase("sqlite")
	var posts atomic.Int64
	s.serve("catalog", "", func(http.ResponseWriter, *http.Request) { posts.Add(1) })
	s.exec(db, "CREATE TABLE articles (code text); INSERT INTO articles VALUES ('K-1'), ('K-2')")
	s.saveYAML(`{name: articles, source: {job: {cron: '0 0 1 1 *', retries: 0}, query: {connection: db, sql: SELECT sku FROM articles}},
		targets: [{name: api, connection: catalog, http: {method: POST}, fields: [{to: json.sku, value: sku}]}]}`)
	id := s.failWithFinding("failed")
	before := s.itemsAre("failed_messages resend")
	s.equal("the runs before a later one", s.summary().BeforeLaterRun, 0)
	s.equal("the missing column", before.Failure.Sample.Diagnosis.Params["column"], "sku")
	s.exec(db, "ALTER TABLE articles RENAME code TO sku")
	s.runJob()
	s.jobStates("done failed")

	item := s.itemsAre("failed_messages review")
	s.equal("the item", []string{item.ID, item.Reason}, []string{before.ID, todoapi.ReasonLaterRun})
	s.equal("the runs before a later one", s.summary().BeforeLaterRun, 1)
	kittest.WantText(s.t, s.typed("todo"), "another run has succeeded", "--overwrite-newer")
	held := s.tryResend(id, messageapi.Resend{})
	s.equal("the resend", []any{held.Outcome, held.Held, held.Diagnosis.Code}, "[skipped true resend_later_run]")
	kittest.WantText(s.t, s.typed("messages resend --service articles.run"), "held back")
	s.equal("the requests", posts.Load(), 2)

	s.equal("the confirmed resend", s.tryResend(id, messageapi.Resend{OverwriteNewer: true}).Outcome, "done")
	s.equal("the requests", posts.Load(), 4)
	s.isSettled()
}

// losingPartner notes the orders that it receives, and sends no response to some.
type losingPartner struct {
	mu     sync.Mutex
	orders []string
}

func (s *site) useLosingPartner(connection string, lost ...string) *losingPartner {
	p := &losingPartner{}
	s.serve(connection, "retries: 0", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		order := regexp.MustCompile(`Z-\d`).FindString(string(body))
		p.mu.Lock()
		defer p.mu.Unlock()
		p.orders = append(p.orders, order)
		if slices.Contains(lost, order) {
			panic(http.ErrAbortHandler)
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = fmt.Fprintf(w, `{"id":%q}`, order)
	})
	return p
}

// take returns the orders since its last call, sorted.
func (p *losingPartner) take() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	orders := p.orders
	p.orders = nil
	slices.Sort(orders)
	return strings.Join(orders, " ")
}

// dropPayments sends a file of four orders to the bank, with its settings, and then to the books, with their fields.
func (s *site) dropPayments(name, bank, books string) {
	s.useInbox(name)
	s.saveYAML(fmt.Sprintf(`{name: %[1]s, keys: {order: no}, source: {format: csv, fields: [{path: no}, {path: qty}],
		channel: {transport: file, connection: %[1]s.inbox, attempts: 1, file: {pattern: '*.csv', settle: 0s, every: 100ms}}}, targets: [
		{name: bank, connection: %[1]s.bank, %[2]s}, {name: books, connection: %[1]s.books, http: {method: POST}, %[3]s}]}`, name, bank, books))
	s.drop("payments.csv", "no,qty\nZ-1,1\nZ-2,2\nZ-3,3\nZ-4,4\n")
}

// awaitLost waits for the item of a request without a response.
func (s *site) awaitLost(want string) (item todoapi.TodoItem) {
	s.t.Helper()
	s.becomes("the lost request", want, func() (any, error) {
		item = s.itemsAre("failed_messages settle")
		lost := item.Failure.Sample.LostRequest()
		if lost == nil {
			return item.Failure.Sample.Diagnosis, nil
		}
		return lost.Params["target"] + " " + lost.Params["line"], nil
	})
	return item
}

func arrivalInFile(s *site) {
	bank, books := s.useLosingPartner("transfers.bank", "Z-2"), s.useLosingPartner("transfers.books", "Z-3")
	s.dropPayments("transfers", "http: {method: POST}, "+orderFields, orderFields)
	item := s.awaitLost("bank 3")
	s.equal("the first requests", []string{bank.take(), books.take()}, []string{"Z-1 Z-2 Z-2", ""}) // an attempt with progress is retried
	s.targetsHave("Z-2", "bank unknown, books undelivered")
	kittest.WantText(s.t, s.typed("todo"), "line 3 at bank", "--arrived")

	kittest.WantText(s.t, s.typed("messages resend --arrived --cause "+item.Failure.Cause), "line 3 counts as delivered to bank")
	item = s.awaitLost("books 4")
	s.equal("the requests after one confirmation", []string{bank.take(), books.take()}, []string{"Z-3 Z-4", "Z-1 Z-2 Z-3"})
	s.targetsHave("Z-2", "bank delivered, books delivered")
	s.targetsHave("Z-3", "bank delivered, books unknown")
	s.targetsHave("Z-4", "bank delivered, books undelivered")

	s.equal("the second confirmation", s.tryResend(item.Failure.Sample.ID, messageapi.Resend{Arrived: true}).Outcome, "done")
	s.equal("the last requests", []string{bank.take(), books.take()}, []string{"", "Z-4"})
	for _, order := range []string{"Z-1", "Z-2", "Z-3", "Z-4"} {
		s.targetsHave(order, "bank delivered, books delivered")
	}
	s.itemsAre("")
	s.equal("the written records", s.await("done").Counts.Written, 4)
	s.equal("another confirmation", s.tryResend(item.Failure.Sample.ID, messageapi.Resend{Arrived: true, Key: "again"}).Outcome, "skipped")
	s.equal("its requests", bank.take()+books.take(), "")
}

func arrivalWithoutNeededResponse(s *site) {
	bank, books := s.useLosingPartner("receipts.bank", "Z-2"), s.useLosingPartner("receipts.books")
	s.dropPayments("receipts", `http: {method: POST}, parallel: 2, response: receipt, response_example: '{"id": "Z-0"}', `+orderFields, "fields: [{to: json.no, value: $receipt.id}]")
	item := s.awaitLost("bank 3")
	before := bank.take()
	s.equal("the confirmation", s.tryResend(item.Failure.Sample.ID, messageapi.Resend{Arrived: true}).Outcome, "done")
	after := bank.take()
	s.equal("the confirmed request is repeated", strings.Contains(after, "Z-2"), false)
	s.equal("the other requests", strings.Fields(strings.ReplaceAll(before+" "+after, "Z-2", "")), "[Z-1 Z-3 Z-4]")
	s.equal("the books", books.take(), "Z-1 Z-3 Z-4")
	s.targetsHave("Z-2", "bank delivered, books rejected!")
}

func arrivalOfBatch(s *site) {
	bank, books := s.useLosingPartner("bundles.bank", "Z-1"), s.useLosingPartner("bundles.books")
	s.dropPayments("bundles", `http: {method: POST, batch: {size: 2, list: "json.all[]"}}, fields: [{to: "json.all[].no", value: no}]`, orderFields)
	item := s.itemsAre("failed_messages settle")
	got := s.tryResend(item.Failure.Sample.ID, messageapi.Resend{Arrived: true})
	s.equal("the confirmation", []string{got.Outcome, got.Diagnosis.Code}, "[skipped resend_no_lost_request]")
	s.equal("the requests", []string{bank.take(), books.take()}, []string{"Z-1", ""})
	s.targetsHave("Z-2", "bank unknown, books undelivered")
}

func arrivalOfDeadLetter(s *site) {
	bank, books := s.useLosingPartner("bank", "Z-1"), s.useLosingPartner("books")
	s.saveYAML(fmt.Sprintf(`{name: payments, source: {channel: {async: true, attempts: 2, backoff: 10ms}}, keys: {order: no},
		targets: [{name: bank, connection: bank, http: {method: POST}, %[1]s}, {name: books, connection: books, http: {method: POST}, %[1]s}]}`, orderFields))
	s.post(`{"no":"Z-1","qty":1}`)
	item := s.awaitLost("bank 1")
	s.equal("the cause", []string{item.Cause.Code, item.Cause.Params["count"]}, "[response_lost_repeatedly 2]")
	kittest.WantText(s.t, s.typed("todo"), "in its 2 attempts")

	kittest.WantText(s.t, s.typed("messages resend --arrived --cause "+item.Failure.Cause), "done")
	s.equal("the requests", []string{bank.take(), books.take()}, []string{"Z-1 Z-1", "Z-1"})
	s.targetsHave("Z-1", "bank delivered, books delivered")
	s.itemsAre("")
}

func arrivalBeforeFailure(s *site) {
	db := s.useDatabase("sqlite")
	s.exec(db, "CREATE TABLE limits (no text PRIMARY KEY); INSERT INTO limits VALUES ('Z-1')")
	bank, books := s.useLosingPartner("bank", "Z-1"), s.useLosingPartner("books")
	s.saveYAML(fmt.Sprintf(`{name: credits, source: {channel: {async: true, attempts: 1}}, keys: {order: no},
		steps: [{name: limit, lookup: {table: {connection: db, driver: sqlite, table: limits, match: {no: no}}}}],
		targets: [{name: bank, connection: bank, http: {method: POST}, %[1]s}, {name: books, connection: books, http: {method: POST}, %[1]s}]}`, orderFields))
	s.post(`{"no":"Z-1","qty":1}`)
	id := s.awaitLost("bank 1").Failure.Sample.ID
	bank.take()

	s.exec(db, "ALTER TABLE limits RENAME TO hidden")
	s.equal("the confirmation", s.tryResend(id, messageapi.Resend{Arrived: true}).Outcome, "failed")
	s.exec(db, "ALTER TABLE hidden RENAME TO limits")
	s.equal("the next resend", s.tryResend(id, messageapi.Resend{Key: "next"}).Outcome, "done")
	s.equal("the requests", []string{bank.take(), books.take()}, []string{"", "Z-1"})
	s.targetsHave("Z-1", "bank delivered, books delivered")
}

func adaptedInput(s *site) {
	db := s.useDatabase("sqlite")
	s.exec(db, "CREATE TABLE shelves (sku text PRIMARY KEY, qty integer)")
	s.useInbox("shelves")
	s.saveYAML(`{name: shelves, keys: {sku: sku}, source: {format: csv, fields: [{path: sku}, {path: qty}],
		channel: {transport: file, connection: shelves.inbox, file: {pattern: '*.csv', settle: 0s, every: 100ms}}},
		targets: [{name: table, connection: db, sql: {driver: sqlite, table: shelves, mode: upsert, key: [sku]}, fields: [{to: sku, value: sku}, {to: qty, value: qty, type: integer}]}]}`)
	rename := func(column string) {
		s.saveEdited(false, func(m *model.Model) {
			m.Source.Fields[1].Path, m.Targets[0].Fields[1].Value = column, &model.Value{From: column}
		})
	}
	s.delivers("ok.csv", "sku,qty", "L-1=1")
	s.drop("new.csv", "sku,amount\nL-2,2\n")
	s.itemsAre("changed_input edit")
	rename("amount")
	s.itemsAre("changed_input resend")
	kittest.WantText(s.t, s.typed("messages resend --service shelves.run"), "done")
	s.itemsAre("")

	rename("count") // the file that was delivered last lacks it
	kittest.WantText(s.t, s.followTodo("new.csv"), "was not delivered again")
	s.itemsAre("affected_inputs confirm")
	s.targetsHave("L-2", "table delivered")
	s.equal("the integration", []any{s.summary().Missing, s.summary().Last.State}, "[[] done]")

	s.drop("wrong.csv", "sku,other\nL-3,3\n")
	item := s.itemsAre("changed_input edit")
	kittest.WantText(s.t, s.typed("integrations accept shelves "+item.Input.ID), "dismissed the changed input")
	s.discard()

	s.drop("again.csv", "sku,other\nL-4,4\n")
	s.itemsAre("changed_input edit")
	s.discard()
	s.itemsAre("affected_inputs confirm")
	s.equal("the missing fields", s.summary().Missing, "[]")
}
