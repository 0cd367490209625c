package integration_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/rehearsalapi"
)

func TestRehearsalOfAQuery(t *testing.T) {
	t.Parallel()
	for _, driver := range []string{"sqlite", "postgres", "mysql"} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			s := newSite(t)
			db := s.useDatabase(driver)
			s.exec(db, "CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)",
				"INSERT INTO orders (id) VALUES "+numbered(1200, "(%d)", ","), "CREATE TABLE items (code integer, name varchar(20))", "INSERT INTO items VALUES (1, 'bolt')")
			const lookup = "steps: [{name: found, lookup: {table: {connection: db, driver: DRIVER, table: items, match: {code: {from: item}}}, fields: [{path: name}]}}]"
			model := strings.ReplaceAll(lookup+"\ntargets: ["+toMark+"]", "DRIVER", driver)
			s.deploy("export", "targets: []", model)
			withQuery := func(query string) rehearsalapi.Rehearsal {
				return s.rehearse(s.modelChange("export", "targets: []", model, unmarked, query))
			}

			s.wantRehearsal(withQuery(unmarked+" DESC"), rehearsalapi.VerdictEqual, rehearsalapi.Counts{Equal: 1})
			r := withQuery("SELECT id, item FROM orders WHERE id <> 1100 ORDER BY id")
			s.wantRehearsal(r, rehearsalapi.VerdictDifferent, rehearsalapi.Counts{Different: 1})
			s.equal("the number of differences", len(r.Differences), 1)
			kittest.WantText(t, kittest.JSON(t, r.Differences), `"kind":"removed"`, `"line":1100`)

			omitted := rehearsalapi.Counts{NotRehearsed: 1}
			s.wantRehearsal(withQuery(claiming), rehearsalapi.VerdictNotRehearsed, omitted, rehearsalapi.ReasonOperation)
			s.wantRehearsal(withQuery("SELECT id, item FROM nowhere"), rehearsalapi.VerdictNotRehearsed, omitted, rehearsalapi.ReasonReadFailed)
			if driver == "postgres" {
				s.exec(db, "CREATE FUNCTION claim() RETURNS SETOF orders LANGUAGE sql AS 'UPDATE orders SET done = 1 RETURNING *'")
				s.wantRehearsal(withQuery("SELECT id, item FROM claim()"), rehearsalapi.VerdictNotRehearsed, omitted, rehearsalapi.ReasonOperation)
			}
			s.hasRows(db, "SELECT count(*) FROM orders WHERE done = 0", "1200")

			s.exec(db, "DELETE FROM orders")
			s.wantRehearsal(withQuery(unmarked+" DESC"), rehearsalapi.VerdictNotRehearsed, omitted, rehearsalapi.ReasonJob)
		})
	}
}

func TestRehearsalOfADownload(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	var requests, status atomic.Int32
	status.Store(http.StatusOK)
	s.serve("api", "ping_every: 0s, breaker: {failures: 2}", func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.WriteHeader(int(status.Load()))
		_, _ = w.Write([]byte("sku,price\nA,1.50\nB,2\n"))
	})
	s.deploy("download")
	r := s.rehearse(s.modelChange("download", "value: price, type: decimal", "value: price, type: text"))
	s.wantRehearsal(r, rehearsalapi.VerdictDifferent, rehearsalapi.Counts{Different: 1})
	s.equal("the downloads", requests.Swap(0), int32(1))

	status.Store(http.StatusServiceUnavailable)
	r = s.rehearse(s.modelChange("download", "to: sku", "to: code"))
	s.wantRehearsal(r, rehearsalapi.VerdictNotRehearsed, rehearsalapi.Counts{NotRehearsed: 1}, rehearsalapi.ReasonReadFailed)
	s.equal("the attempts", requests.Load(), int32(1))
	s.equal("the files", len(s.files("*")), 0)
}
