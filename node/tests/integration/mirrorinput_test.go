package integration_test

import (
	"archive/zip"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"

	"signalbox.internal/node/wire/integrations"
	"signalbox.internal/node/wire/todo"
)

const allMirrored = "SELECT sku, qty FROM mirrored ORDER BY sku"

func mirrorCutValue(s *site, db database) {
	m := deployMirror(s, db)
	s.drop("1.csv", stockFile("1,100 2,200 3,300 4,400"))
	m.finished(0)
	s.drop("2.csv", "sku,qty\n1,100\n2,200\n3,300\n4,40")
	m.asked(integrations.RemovalTruncated, 0)
	s.drop("3.csv", "sku,qty\n1,100\n2,200\n3,30")
	s.failed("may be truncated")
	s.hasRows(db, allMirrored, "1,100", "2,200", "3,300", "4,400")
	s.drop("4.csv", stockFile("1,100 2,200 3,300 4,400"))
	m.finished(0)
	m.awaitTodo()

	s.drop("5.csv", "sku,qty\n1,100\n2,200\n3,3")
	m.confirm(m.asked(integrations.RemovalTruncated, 0), integrations.RunDone)
	m.finished(1)
	s.drop("6.csv", "sku,qty\n1,100\n2,2")
	m.finished(1)
	s.hasRows(db, allMirrored, "1,100", "2,2")
}

// dropEntries delivers an archive. nameOf names each entry by its index.
func (m mirrorSite) dropEntries(file string, nameOf func(int) string, entries ...string) {
	var archive strings.Builder
	w := zip.NewWriter(&archive)
	for i, content := range entries {
		entry, err := w.Create(nameOf(i))
		m.must(err)
		_, err = entry.Write([]byte(content))
		m.must(err)
	}
	m.must(w.Close())
	m.drop(file, archive.String())
}

// The names of the entries differ only in numbers, and only one of them ends with a line break.
func mirrorNumberedEntries(s *site, db database) {
	m := deployMirror(s, db, "format: csv", "format: csv\n  entries: '*.csv'")
	nameOf := func(i int) string { return fmt.Sprintf("p%d.csv", i) }
	const unterminated, cut = "sku,qty\n3,30\n4,40", "sku,qty\n1,1"
	terminated := stockFile("1,10 2,20")
	for _, file := range []string{"1.zip", "2.zip"} {
		m.dropEntries(file, nameOf, terminated, unterminated)
		m.finished(0)
	}
	m.dropEntries("3.zip", nameOf, cut, unterminated)
	m.confirm(m.asked(integrations.RemovalTruncated, 0), integrations.RunDone)
	m.finished(1)

	m.dropEntries("4.zip", nameOf, unterminated, terminated)
	m.finished(0)
	m.dropEntries("5.zip", nameOf, unterminated, cut)
	m.asked(integrations.RemovalTruncated, 0)
	s.hasRows(db, allMirrored, "1,10", "2,20", "3,30", "4,40")
}

func mirrorCutDownload(s *site, db database) {
	serve := s.switchable("")
	m := deployMirror(s, db, mirrorChannel, "job: {at: '2099-01-01 00:00', retries: 0}\n  request: {connection: api, path: /stock.csv}\n  format: csv")
	serve(respond(200, stockFile("1,100 2,200 3,300 4,400")))
	s.runJob()
	m.finished(0)
	serve(respond(200, "sku,qty\n1,100\n2,200\n3,30"))
	s.runJob()
	first := m.asked(integrations.RemovalTruncated, 0)

	// The server has another file at the time of the confirmation.
	serve(respond(200, "sku,qty\n1,100\n2,200\n3,3"))
	m.confirm(first, integrations.RunFailed)
	s.hasRows(db, allMirrored, "1,100", "2,200", "3,300", "4,400")
	second := *m.awaitTodo(todo.KindRemoval)[0].Removal
	s.equal("the question is new", second.ID != first.ID, true)
	m.confirm(second, integrations.RunDone)
	m.finished(1)

	serve(respondRaw("\r\nsku,qty\n1,100\n2,2"))
	s.runJob()
	s.failed("have the server send a Content-Length")
	s.hasRows(db, allMirrored, "1,100", "2,200", "3,3")
}

func mirrorArchiveEntries(s *site, db database) {
	m := deployMirror(s, db, "format: csv", "format: csv\n  entries: '*.csv'")
	number := 0
	drop := func(entries ...string) {
		number++
		nameOf := func(i int) string { return fmt.Sprintf("%c-%d.csv", 'a'+i, number) }
		m.dropEntries(fmt.Sprint(number, ".zip"), nameOf, entries...)
	}
	const unterminated = "sku,qty\n3,30\n4,40"
	first := stockFile("1,10 2,20")
	for range 2 { // the second entry never ends with a line break
		drop(first, unterminated)
		m.finished(0)
	}
	for _, empty := range []string{"", "sku,qty\n"} {
		drop(first, empty)
		m.finished(integrations.NotRemovedEmpty)
	}
	drop("sku,qty\n1,1", unterminated)
	m.asked(integrations.RemovalTruncated, 0)
	s.hasRows(db, allMirrored, "1,10", "2,20", "3,30", "4,40")
}

// The table's key is neither the key of the step nor compared.
func mirrorChangedKey(s *site, db database) {
	m := deployMirror(s, db, "targets:", "  - changed: {key: [id], compare: [qty]}\ntargets:")
	s.drop("1.csv", "id,sku,qty\na,1,1\nb,2,1\nc,3,1\n")
	m.finished(1)
	s.drop("2.csv", "id,sku,qty\na,1,1\nb,2,1\nc,9,1\n")
	m.finished(1)
	s.equal("written", s.last.Counts.Written, 1)
	m.has("1 2 9")
}

func mirrorRestoresRows(s *site, db database) {
	m := deployMirror(s, db, "targets:", "  - changed: {key: [sku]}\ntargets:")
	for i, written := range []int{5, 0, 2, 0} {
		s.drop(fmt.Sprint(i, ".csv"), stockFile("1,1 2,1 3,1 4,1 4,1 5,1"))
		m.finished(0)
		s.equal("written", s.last.Counts.Written, written)
		if i == 0 {
			s.exec(db, "DELETE FROM mirrored WHERE sku IN (2, 5)")
		}
	}
	m.has("1 2 3 4 5")
}

// The step tells a from A. Only in PostgreSQL are they two rows.
func mirrorSharedRow(s *site, db database) {
	m := deployMirror(s, db, "targets:", "  - changed: {key: [sku]}\ntargets:", "value: sku, type: integer", "value: sku")
	column := map[string]string{"postgres": "text", "mysql": "varchar(9)", "sqlite": "text COLLATE NOCASE"}[db.driver]
	s.exec(db, "DROP TABLE mirrored", "CREATE TABLE mirrored (sku "+column+" UNIQUE, qty integer)")
	removed := 0
	if db.driver == "postgres" {
		removed = 1
	}
	s.drop("1.csv", stockFile("a,1 A,5 b,2 b,2"))
	m.finished(0)
	s.drop("2.csv", stockFile("a,1 b,2"))
	m.finished(removed)
	s.equal("written", s.last.Counts.Written, 0)
	s.hasRows(db, "SELECT qty FROM mirrored ORDER BY qty", "1", "2")
}

// deployOrders mirrors headers and lines, and sends each line to an API, which fails for the note "fail". deliver takes
// lines of sku, line, the header's qty and a note, and checks the number of accepted requests and the headers.
func deployOrders(s *site, db database, steps, qty string, replacements ...string) (deliver func(lines string, requests int, headers ...string)) {
	var received atomic.Int32
	s.serve("api", "retries: 0", func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); strings.Contains(string(body), "fail") {
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		received.Add(1)
	})
	s.exec(db, "DROP TABLE IF EXISTS mirror_lines", "CREATE TABLE mirror_lines (sku text, line text, UNIQUE (sku, line))")
	const others = `  - name: lines
    connection: db
    sql: {driver: sqlite, table: mirror_lines, mode: mirror, key: [sku, line]}
    fields: [{to: sku, value: sku}, {to: line, value: line}]
  - {name: api, connection: api, http: {method: POST}, fields: [{to: json.note, value: note}]}
order: listed`
	m := deployMirror(s, db, append(replacements, "targets:", "  - changed: {key: [sku, line]}\n"+steps+"targets:", "value: qty,", "value: "+qty+",",
		"order: listed", others, "transport: file,", "transport: file, attempts: 1,")...)
	number := 0
	return func(lines string, requests int, headers ...string) {
		s.t.Helper()
		number++
		file := fmt.Sprint(number, ".csv")
		s.drop(file, "sku,line,qty,note\n"+strings.ReplaceAll(lines, " ", "\n")+"\n")
		if strings.Contains(lines, "fail") {
			m.failed("500")
			s.awaitFailedFile(file)
		} else {
			m.await(integrations.RunDone)
		}
		s.equal(fmt.Sprint("the requests of input ", number), int(received.Swap(0)), requests)
		s.hasRows(db, allMirrored, headers...)
	}
}

func mirrorHeader(s *site, db database) { checkHeaders(deployOrders(s, db, "", "qty")) }

func mirrorComputedHeader(s *site, db database) {
	checkHeaders(deployOrders(s, db, "  - {name: total, compute: qty}\n", "$total"))
}

// checkHeaders expects the header of each order's last line, and a request only for a changed line.
func checkHeaders(deliver func(lines string, requests int, headers ...string)) {
	deliver("1,a,5,x 1,b,5,x 2,a,6,x", 3, "1,5", "2,6")
	deliver("1,a,5,x 1,b,5,x 2,a,6,x", 0, "1,5", "2,6")
	// A changed and a new line have the header of the unchanged ones.
	deliver("1,a,5,x 1,b,5,y 2,a,6,x 2,b,6,x", 2, "1,5", "2,6")
	deliver("1,a,5,x 1,b,5,y 2,a,6,x 2,b,6,x", 0, "1,5", "2,6")
	// A line overwrites the header of an unchanged one, and then leaves.
	deliver("1,a,5,x 1,b,7,y 2,a,6,x 2,b,6,x", 1, "1,7", "2,6")
	deliver("1,a,5,x 2,a,6,x 2,b,6,x", 0, "1,5", "2,6")
	// Only an earlier line changes, and then only the order of the lines.
	deliver("1,a,5,x 2,a,8,x 2,b,6,x", 1, "1,5", "2,6")
	deliver("1,a,5,x 2,b,6,x 2,a,8,x", 0, "1,5", "2,8")
	deliver("1,a,5,x 2,b,6,x", 0, "1,5", "2,6")
	// A run overwrites a header and fails, with and without the remembered line.
	for _, failing := range []string{"1,a,5,x 1,c,9,fail 2,b,6,x", "1,c,9,fail 2,b,6,x"} {
		deliver(failing, 0, "1,9", "2,6")
		deliver("1,a,5,x 2,b,6,x", 0, "1,5", "2,6")
	}
}

// A rewrite would undo the edit, so this shows which runs cause one.
func mirrorRewritesOnlyIfStale(s *site, db database) {
	m := deployMirror(s, db, "targets:", "  - changed: {key: [sku]}\ntargets:")
	s.drop("1.csv", stockFile("1,1 2,1 3,1"))
	m.finished(1)
	s.exec(db, "UPDATE mirrored SET qty = 7 WHERE sku = 1")
	s.drop("2.csv", stockFile("1,1 2,-1 3,1"))
	m.finished(0)
	s.hasRows(db, allMirrored, "1,7", "2,1", "3,1")
	s.resend(s.rejected(3, "CHECK"), `{"sku": "2", "qty": "9"}`)
	s.drop("3.csv", stockFile("1,1 2,9 3,-1 4,4"))
	m.await(integrations.RunDone)
	for s.last.Counts.Read != 4 { // the resend may be listed too
		m.await(integrations.RunDone)
	}
	s.hasRows(db, allMirrored, "1,1", "2,9", "3,1", "4,4")
}

func mirrorExcludesUnchanged(s *site, db database) {
	s.exec(db, "DROP TABLE IF EXISTS mirror_active", "CREATE TABLE mirror_active (sku text)", "INSERT INTO mirror_active VALUES ('1'), ('2'), ('3'), ('4')")
	const steps = `  - changed: {key: [sku]}
  - {name: active, lookup: {table: {connection: db, driver: sqlite, table: mirror_active, match: {sku: sku}}, on_missing: skip}}
  - filter: {field: sku, is: not_equal, value: %d}
targets:`
	m := deployMirror(s, db, "targets:", fmt.Sprintf(steps, 9))
	deliver := func(file string, removed int, want string) {
		s.drop(file, stockFile("1,1 2,1 3,1 4,1"))
		m.finished(removed)
		m.has(want)
	}
	deliver("1.csv", 0, "1 2 3 4")
	s.exec(db, "DELETE FROM mirror_active WHERE sku = '3'")
	deliver("2.csv", 1, "1 2 4")
	s.exec(db, "INSERT INTO mirror_active VALUES ('3')")
	deliver("3.csv", 0, "1 2 3 4")
	s.equal("written", s.last.Counts.Written, 1)
	deployMirror(s, db, "targets:", fmt.Sprintf(steps, 2))
	deliver("4.csv", 1, "1 3 4")
}

const queryStep = "  - {name: total, lookup: {query: {connection: db, sql: 'SELECT :qty AS qty', params: {qty: qty}}}}\n"

// The header needs a step that unchanged records do not reach.
func mirrorQueriedHeader(s *site, db database) {
	deliver := deployOrders(s, db, queryStep, "$total.qty")
	deliver("1,a,5,x 1,b,5,x 2,a,6,x", 3, "1,5", "2,6")
	deliver("1,a,5,x 1,b,5,x 2,a,6,x", 0, "1,5", "2,6")
	deliver("1,a,5,x 1,b,5,y 2,a,6,x", 2, "1,5", "2,6")
	deliver("1,a,5,x 1,b,5,y 2,a,6,x", 0, "1,5", "2,6")
	deliver("1,a,5,x 1,b,7,y 2,a,6,x", 2, "1,7", "2,6")
	deliver("1,a,5,x 2,a,6,x", 1, "1,5", "2,6")
	checkRepair(deliver)
}

// checkRepair continues after an input with the lines 1,a,5,x and 2,a,6,x. The second one is never sent again.
func checkRepair(deliver func(lines string, requests int, headers ...string)) {
	// A run overwrites a header and fails, without and with the remembered line.
	for requests, failing := range []string{"1,c,9,fail 2,a,6,x", "1,a,5,x 1,c,9,fail 2,a,6,x"} {
		deliver(failing, requests, "1,9", "2,6")
		deliver("1,a,5,x 2,a,6,x", 1, "1,5", "2,6")
		deliver("1,a,5,x 2,a,6,x", 0, "1,5", "2,6")
	}
	// A new line precedes the unchanged one, which then leaves.
	deliver("1,b,7,x 1,a,5,x 2,a,6,x", 2, "1,5", "2,6")
	deliver("1,b,7,x 2,a,6,x", 1, "1,7", "2,6")
}

func mirrorHeaderOfResponse(s *site, db database) {
	s.serve("echo", "retries: 0", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(body)
	})
	const echo = "  - {name: echo, connection: echo, http: {method: POST}, response: r, fields: [{to: json.qty, value: qty}]}\n  - name: table"
	deliver := deployOrders(s, db, "", "$r.qty", "  - name: table", echo)
	deliver("1,a,5,x 2,a,6,x", 2, "1,5", "2,6")
	checkRepair(deliver)
}

func mirrorHeaderOtherwise(s *site, db database) {
	s.serve("special", "retries: 0", func(http.ResponseWriter, *http.Request) {})
	const routed = `  - {name: special, connection: special, http: {method: POST}, when: {field: note, is: equal, value: special}, fields: [{to: json.sku, value: sku}]}
  - name: table
    otherwise: true`
	deliver := deployOrders(s, db, "", "qty", "  - name: table", routed)
	deliver("1,a,5,x 2,a,6,x", 2, "1,5", "2,6")
	checkRepair(deliver)
	// In another batch than an unchanged line of the other route, a line adds a header, and then leaves.
	const unchanged = "1,b,7,x 2,a,6,x 3,a,1,special"
	deliver(unchanged, 1, "1,7", "2,6")
	deliver(unchanged+filteredBatch+" 3,b,2,x", 1, "1,7", "2,6", "3,2")
	deliver(unchanged, 1, "1,7", "2,6")
	deliver(unchanged, 0, "1,7", "2,6")
}

// filteredBatch puts the following lines into another batch.
var filteredBatch = strings.Repeat(" 9,a,gone,x", 1000)

// The second attempt passes the first line too, and must then write the last one's header again.
func mirrorRetriedHeader(s *site, db database) {
	deliver := deployOrders(s, db, queryStep, "$total.qty", "transport: file,", "transport: file, attempts: 2, backoff: 10ms,")
	deliver("1,a,5,x 2,a,6,x", 2, "1,5", "2,6")
	deliver("1,a,5,x 2,a,6,x"+filteredBatch+" 1,c,9,fail", 1, "1,9", "2,6")
}
