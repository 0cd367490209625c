package integration_test

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/emersion/go-smtp"
	"github.com/tidwall/gjson"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
)

// The parts of testdata/export.yaml.
const (
	unmarked = "SELECT id, item FROM orders WHERE done = 0 ORDER BY id"
	claiming = "UPDATE orders SET done = 1 WHERE done = 0 RETURNING id, item"

	toFile = "{name: file, connection: out, file: {name: 'NAME.csv', format: csv}, fields: [{to: id, value: id}]}"
	toMail = "{name: mail, connection: smtp, mail: {to: ada@example.com, subject: Orders, attachment: {name: a.csv, format: csv}}, fields: [{to: id, value: id}]}"
	toAPI  = "{name: api, connection: api, http: {method: POST}, fields: [{to: json.id, value: id}]}"
	toLog  = "{name: log, connection: db, sql: {driver: DRIVER, table: log, mode: insert, create: true}, fields: [{to: id, value: id, type: integer}]}"
	toMark = "{name: mark, connection: db, sql: {driver: DRIVER, table: orders, mode: update, key: id}, " +
		"fields: [{to: id, value: id, type: integer}, {to: done, value: 1, type: integer}]}"
)

// deployExport creates a table of orders, and a job that passes them to targets. settings are further lines of the model.
func (s *site) deployExport(db database, orders int, query, settings string, targets ...string) {
	s.t.Helper()
	name := strings.ToLower(strings.NewReplacer("/", "-", "_", "-").Replace(s.t.Name()))
	s.exec(db, "DROP TABLE IF EXISTS orders", "DROP TABLE IF EXISTS log",
		"CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)",
		"INSERT INTO orders (id) VALUES "+numbered(orders, "(%d)", ","))
	list := strings.NewReplacer("DRIVER", db.driver, "NAME", name).Replace(strings.Join(targets, ", "))
	s.deploy("export", "name: export", "name: "+name, unmarked, query, "targets: []", settings+"\ntargets: ["+list+"]")
}

// failJob runs the job, and waits until its last attempt has failed.
func (s *site) failJob(reason string) {
	s.t.Helper()
	s.runJob()
	s.failed(reason)
	s.failedRun()
}

// failedRun waits for the message of the job's failed run.
func (s *site) failedRun() (id string) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		page, err := s.API.Messages(s.t.Context(), client.MessageQuery{Service: s.name + ".run", Unresolved: true})
		i := slices.IndexFunc(page.Items, func(m client.Message) bool { return m.Code != "record_rejected" })
		if i < 0 {
			runs, _ := s.API.Runs(s.t.Context(), client.RunQuery{Job: s.name})
			return fmt.Errorf("got the unresolved messages %+v, %w, and the runs %+v; want a failed run", page.Items, err, runs.Items)
		}
		id = page.Items[i].ID
		return nil
	})
	return id
}

func (s *site) hasMarked(db database, ids ...string) {
	s.t.Helper()
	s.hasRows(db, "SELECT id FROM orders WHERE done = 1 ORDER BY id", ids...)
}

// orderAPI stores the IDs that it accepts. It ignores idempotency keys.
type orderAPI struct {
	mu       sync.Mutex
	statuses map[string]int // of the IDs that it does not accept
	accepted []string
}

func (s *site) useOrderAPI(statuses map[string]int) *orderAPI {
	api := &orderAPI{statuses: statuses}
	s.serve("api", "retries: 0", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		api.mu.Lock()
		defer api.mu.Unlock()
		if id := gjson.GetBytes(body, "id").String(); api.statuses[id] != 0 {
			w.WriteHeader(api.statuses[id])
		} else {
			api.accepted = append(api.accepted, id)
		}
	})
	return api
}

func (a *orderAPI) accept(id string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.statuses, id)
}

func (a *orderAPI) String() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return strings.Join(slices.Sorted(slices.Values(a.accepted)), " ")
}

func TestOrder(t *testing.T) {
	t.Parallel()
	for driver, tests := range map[string]map[string]func(*site, database){
		"postgres": {
			"sftp": exportToSFTP, "mail": exportByMail, "tables": markAfterAPI, "rejected": markOnlyAccepted, "claim": commitAfterDelivery,
			"routines": callPostgresRoutines, "lookup": lookUpInsideQuery, "select": commitPlainQuery,
			"indirect": markIndirectly, "copy": copyBeforeAPI, "claiming-lookup": markInLookup, "committing-lookup": commitInLookup,
		},
		"mysql": {
			"tables": markAfterAPI, "claim": commitAfterDelivery, "routines": callMySQLRoutines, "select": commitPlainQuery,
			"indirect": markIndirectly, "copy": copyBeforeAPI, "claiming-lookup": markInLookup,
		},
		"sqlite": {
			"claim": commitAfterDelivery, "parts": exportNewRowsInPart, "reply": recognizeWrittenFile, "first": markFirst,
			"strict": rollBackInvalid, "file": archiveThenStore, "grouped": retainGroupedOrder,
			"indirect": markIndirectly, "copy": copyBeforeAPI, "claiming-lookup": markInLookup,
		},
	} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			s := newSite(t)
			db := s.useDatabase(driver)
			for name, test := range tests {
				s.sub(name, func(s *site) { test(s, db) })
			}
		})
	}
}

func exportToSFTP(s *site, db database) {
	server := testservers.OpenSSH(s.t)
	connect := func(port int) {
		s.connect("sftp", "type: sftp, host: 127.0.0.1, port: %d, username: %s, sftp: {folder: %q, private_key: %q, host_key: %q}",
			port, server.User, server.Root, server.Key, server.Fingerprints["ed25519"])
	}
	connect(testkit.Port(s.t))
	s.deployExport(db, 2500, unmarked, "on_invalid: fail", strings.Replace(toFile, "connection: out", "connection: sftp", 1), toMark)
	s.failJob("sftp")
	s.hasMarked(db)
	s.exec(db, "INSERT INTO orders (id) VALUES (2501)")
	connect(server.Port)
	s.resend(s.failedRun(), "")
	s.equal("file", s.read(server.Root, s.name+".csv"), "id\n"+numbered(2501, "%d\n", ""))
	s.hasRows(db, "SELECT count(*) FROM orders WHERE done = 1", "2501")
}

func exportByMail(s *site, db database) {
	var accepts atomic.Bool
	var attachments atomic.Value
	server := mailtest.NewSMTP(s.t, mailtest.SMTPOptions{Deliver: func(r mailtest.Received) error {
		if !accepts.Load() {
			return &smtp.SMTPError{Code: 451, Message: "try later"}
		}
		m, err := mail.Parse(r.Raw, "utf-8", 1<<20)
		if err == nil {
			before, _ := attachments.Load().(string)
			attachments.Store(before + string(m.Attachments[0].Content))
		}
		return err
	}})
	s.connect("smtp", "type: smtp, host: 127.0.0.1, port: %d, tls: {mode: none}, smtp: {from: node@example.com}", server.Port)
	s.deployExport(db, 2, unmarked, "", toMail, toMark)
	s.failJob("451")
	s.hasMarked(db)
	accepts.Store(true)
	s.resend(s.failedRun(), "")
	s.equal("attachments", strings.Fields(fmt.Sprint(attachments.Load())), "[id 1 2]")
	s.hasMarked(db, "1", "2")
}

func markAfterAPI(s *site, db database) {
	api := s.useOrderAPI(map[string]int{"2": http.StatusServiceUnavailable})
	s.deployExport(db, 3, unmarked, "", toLog, toAPI, toMark)
	s.failJob("503")
	s.hasMarked(db)
	s.exec(db, "INSERT INTO orders (id) VALUES (0)")
	api.accept("2")
	s.resend(s.failedRun(), "")
	s.equal("accepted", api, "0 1 2 3")
	s.hasMarked(db, "0", "1", "2", "3")
	s.hasRows(db, "SELECT id FROM log ORDER BY id", "0", "1", "2", "3")
}

// The resend of a record that was rejected after the file does not write it to a file again.
func markOnlyAccepted(s *site, db database) {
	api := s.useOrderAPI(map[string]int{"2": http.StatusUnprocessableEntity})
	s.deployExport(db, 3, unmarked, "", toFile, toAPI, toMark)
	s.runJob()
	s.done(2, 0, 1)
	s.hasMarked(db, "1", "3")
	api.accept("2")
	s.resend(s.rejected(2, "422"), "")
	s.equal("accepted", api, "1 2 3")
	s.hasMarked(db, "1", "2", "3")
	s.equal("files", s.files(s.name+"*"), []string{s.name + ".csv"})
}

// exportWith checks that a query which marks its rows is committed only when the API has them all.
func (s *site) exportWith(db database, query string, definitions ...string) {
	s.t.Helper()
	api := s.useOrderAPI(map[string]int{"2": http.StatusServiceUnavailable})
	s.deployExport(db, 3, query, "", toLog, toAPI)
	s.exec(db, definitions...)
	s.failJob("503")
	s.hasRows(db, "SELECT count(*) FROM orders WHERE done = 0", "3")
	s.exec(db, "INSERT INTO orders (id) VALUES (0)")
	api.accept("2")
	s.resend(s.failedRun(), "")
	s.equal("accepted", api, "0 1 2 3")
	s.hasRows(db, "SELECT count(*) FROM orders WHERE done = 0", "0")
	s.hasRows(db, "SELECT id FROM log ORDER BY id", "0", "1", "2", "3")
}

func commitAfterDelivery(s *site, db database) {
	if db.driver != "mysql" {
		s.sub("update", func(s *site) { s.exportWith(db, claiming) })
	}
	s.sub("delete", func(s *site) { s.exportWith(db, "DELETE FROM orders WHERE done = 0 RETURNING id, item") })
}

func callPostgresRoutines(s *site, db database) {
	s.sub("function", func(s *site) {
		s.exportWith(db, "SELECT * FROM claim()", "CREATE FUNCTION claim() RETURNS TABLE (id integer, item varchar) LANGUAGE sql AS '"+claiming+"'")
	})
	s.sub("commit", func(s *site) {
		api := s.useOrderAPI(nil)
		s.deployExport(db, 1, "CALL commits(NULL)", "", toAPI)
		s.exec(db, "CREATE PROCEDURE commits(INOUT id integer) LANGUAGE plpgsql AS 'BEGIN UPDATE orders SET done = done + 1; COMMIT; id := 1; END'")
		s.runJob()
		s.done(1, 0, 0)
		s.equal("accepted", api, "1")
		s.hasMarked(db, "1")
	})
}

func callMySQLRoutines(s *site, db database) {
	s.sub("procedure", func(s *site) {
		s.exportWith(db, "CALL claim()", "CREATE PROCEDURE claim() BEGIN "+unmarked+" FOR UPDATE; UPDATE orders SET done = 1; END")
	})
	s.sub("function", func(s *site) {
		s.exportWith(db, "SELECT mark(n) AS id FROM numbers WHERE is_due(n)",
			"CREATE TABLE numbers (n integer)", "INSERT INTO numbers VALUES (0), (1), (2), (3)",
			"CREATE FUNCTION is_due(n integer) RETURNS integer RETURN (SELECT count(*) FROM orders WHERE id = n AND done = 0)",
			"CREATE FUNCTION mark(n integer) RETURNS integer BEGIN UPDATE orders SET done = 1 WHERE id = n; RETURN n; END")
	})
}

// Neither a lookup's error nor a rejected row aborts the query's transaction. The rejected records remain resendable.
func lookUpInsideQuery(s *site, db database) {
	const lookup = "steps: [{name: found, lookup: {table: {connection: db, driver: postgres, table: orders, match: {id: item}}}}]"
	api := s.useOrderAPI(nil)
	s.deployExport(db, 4, claiming, lookup, toLog, toAPI)
	s.exec(db, "UPDATE orders SET item = CASE id WHEN 2 THEN 'x' ELSE id::text END", "CREATE TABLE log (id bigint CONSTRAINT not_3 CHECK (id <> 3))")
	s.runJob()
	s.done(2, 0, 2)
	s.equal("accepted", api, "1 4")
	s.exec(db, "ALTER TABLE log DROP CONSTRAINT not_3")
	for _, record := range s.rejections() {
		if strings.Contains(record.Reason, "not_3") {
			s.resend(record.ID, "")
		}
	}
	s.equal("accepted after the resend", api, "1 3 4")
	s.hasRows(db, "SELECT id FROM log ORDER BY id", "1", "3", "4")
}

// A query that only reads leaves no transaction open, so the table is written before the API is called. It also
// survives a change of its columns.
func commitPlainQuery(s *site, db database) {
	var logged atomic.Int32
	s.serve("api", "", func(_ http.ResponseWriter, r *http.Request) {
		var n int32
		if db.client.QueryRowContext(r.Context(), "SELECT count(*) FROM log").Scan(&n) == nil {
			logged.Store(n)
		}
	})
	s.deployExport(db, 2, "SELECT orders.*, lower(item) AS name FROM orders ORDER BY name", "", toLog, toAPI)
	s.runJob()
	s.done(2, 0, 0)
	s.equal("rows that the API saw", logged.Load(), 2)
	s.exec(db, "ALTER TABLE orders ADD note text")
	s.runJob()
	s.done(2, 0, 0)
}

// Rows that arrive after the file was delivered get a second file.
func exportNewRowsInPart(s *site, db database) {
	api := s.useOrderAPI(map[string]int{"1": http.StatusServiceUnavailable})
	s.deployExport(db, 2, unmarked, "", toFile, toAPI, toMark)
	s.failJob("503")
	s.exec(db, "INSERT INTO orders (id) VALUES (0)")
	api.accept("1")
	s.resend(s.failedRun(), "")
	s.equal("first file", s.read(s.out, s.name+".csv"), "id\n1\n2\n")
	s.equal("second file", s.read(s.out, s.name+"-2.csv"), "id\n0\n")
	s.hasMarked(db, "0", "1", "2")
}

// The attempt fails although its file exists afterwards, as when the server's reply is lost.
func recognizeWrittenFile(s *site, db database) {
	s.deployExport(db, 2, unmarked, "", toFile, toMark)
	path := filepath.Join(s.out, s.name+".csv")
	s.must(os.MkdirAll(s.out, 0o700))
	s.must(os.WriteFile(path, []byte("other"), 0o600))
	s.failJob("already exists")
	s.must(os.WriteFile(path, []byte("id\n1\n2\n"), 0o600))
	s.exec(db, "INSERT INTO orders (id) VALUES (0)")
	s.resend(s.failedRun(), "")
	s.equal("second file", s.read(s.out, s.name+"-2.csv"), "id\n0\n")
	s.hasMarked(db, "0", "1", "2")
}

func markFirst(s *site, db database) {
	api := s.useOrderAPI(map[string]int{"2": http.StatusServiceUnavailable})
	s.deployExport(db, 2, unmarked, "order: listed", toMark, toAPI)
	s.failJob("503")
	s.hasMarked(db)
	api.accept("2")
	s.resend(s.failedRun(), "")
	s.equal("accepted", api, "1 2")
	s.hasMarked(db, "1", "2")
}

// survivesOutage checks that the deployed job delivers its two orders although the API is down at first.
func (s *site) survivesOutage(db database, definitions, cleanup []string) {
	s.t.Helper()
	api := s.useOrderAPI(map[string]int{"1": http.StatusServiceUnavailable})
	s.exec(db, definitions...)
	defer s.exec(db, cleanup...)
	s.failJob("503")
	api.accept("1")
	s.resend(s.failedRun(), "")
	s.equal("accepted", api, "1 2")
}

// The query does not name the table that hides its rows.
func markIndirectly(s *site, db database) {
	const createLog, fromView = "CREATE TABLE log (id bigint)", "SELECT id FROM due ORDER BY id"
	s.sub("view", func(s *site) {
		s.deployExport(db, 2, fromView, "", toMark, toAPI)
		s.survivesOutage(db, []string{"CREATE VIEW inner_due AS " + unmarked, "CREATE VIEW due AS SELECT * FROM inner_due"},
			[]string{"DROP VIEW due", "DROP VIEW inner_due"})
		s.hasMarked(db, "1", "2")
	})
	s.sub("sent", func(s *site) {
		s.deployExport(db, 2, fromView, "", toLog, toAPI)
		s.survivesOutage(db, []string{createLog, "CREATE VIEW due AS SELECT id FROM orders WHERE id NOT IN (SELECT id FROM log)"}, []string{"DROP VIEW due"})
		s.hasRows(db, "SELECT id FROM log ORDER BY id", "1", "2")
	})
	s.sub("trigger", func(s *site) {
		const trigger, mark = "CREATE TRIGGER logged AFTER INSERT ON log FOR EACH ROW ", "UPDATE orders SET done = 1 WHERE id = NEW.id;"
		definitions := []string{createLog, trigger + "BEGIN " + mark + " END"}
		if db.driver == "postgres" {
			definitions = []string{
				createLog, "CREATE FUNCTION logged() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN " + mark + " RETURN NEW; END'", trigger + "EXECUTE FUNCTION logged()",
			}
		}
		s.deployExport(db, 2, unmarked, "", toLog, toAPI)
		s.survivesOutage(db, definitions, nil)
		s.hasMarked(db, "1", "2")
	})
	if db.driver != "postgres" {
		return
	}
	s.sub("function", func(s *site) {
		s.deployExport(db, 2, "SELECT * FROM next_due()", "", toMark, toAPI)
		s.survivesOutage(db, []string{"CREATE FUNCTION next_due() RETURNS TABLE (id integer, item varchar) STABLE LANGUAGE sql AS '" + unmarked + "'"}, nil)
	})
	s.sub("inherited", func(s *site) {
		s.deployExport(db, 2, "SELECT id FROM child WHERE done = 0 ORDER BY id", "", toMark, toAPI)
		s.survivesOutage(db, []string{"CREATE TABLE child () INHERITS (orders)", "INSERT INTO child SELECT * FROM orders", "DELETE FROM ONLY orders"},
			[]string{"DROP TABLE child"})
	})
}

// A table that the query cannot read is committed before the API is called, also if the query reads a view.
func copyBeforeAPI(s *site, db database) {
	var copied atomic.Int32
	s.serve("api", "", func(_ http.ResponseWriter, r *http.Request) {
		var n int32
		if db.client.QueryRowContext(r.Context(), "SELECT count(*) FROM log").Scan(&n) == nil {
			copied.Store(n)
		}
	})
	query := "SELECT id FROM due"
	if db.driver == "mysql" {
		query = unmarked
	}
	lookup := lookupOf("SELECT item FROM orders WHERE id = :id")
	s.deployExport(db, 2, query, lookup, strings.Replace(toLog, "mode: insert", "mode: upsert, key: id", 1), toAPI)
	s.exec(db, "CREATE VIEW due AS "+unmarked)
	defer s.exec(db, "DROP VIEW due")
	s.runJob()
	s.done(2, 0, 0)
	s.equal("rows that the API saw", copied.Load(), 2)
}

func lookupOf(sql string) string {
	return "steps: [{name: m, lookup: {query: {connection: db, sql: '" + sql + "', params: {id: id}}}}]"
}

func markInLookup(s *site, db database) {
	s.sub("statement", func(s *site) {
		s.deployExport(db, 2, unmarked, lookupOf("DELETE FROM orders WHERE id = :id RETURNING id"), toAPI)
		s.survivesOutage(db, nil, nil)
		s.hasRows(db, "SELECT count(*) FROM orders", "0")
	})
	function := map[string]string{
		"postgres": "CREATE FUNCTION mark_one(n integer) RETURNS integer LANGUAGE sql AS 'UPDATE orders SET done = 1 WHERE id = n RETURNING id'",
		"mysql":    "CREATE FUNCTION mark_one(n integer) RETURNS integer BEGIN UPDATE orders SET done = 1 WHERE id = n; RETURN n; END",
	}[db.driver]
	if function == "" {
		return
	}
	s.sub("function", func(s *site) {
		s.deployExport(db, 2, unmarked, lookupOf("SELECT mark_one(:id) AS id"), toAPI)
		s.survivesOutage(db, []string{function}, nil)
		s.hasMarked(db, "1", "2")
	})
}

// A procedure that commits cannot join the query's transaction, but still runs.
func commitInLookup(s *site, db database) {
	s.useOrderAPI(nil)
	s.deployExport(db, 2, unmarked, lookupOf("CALL commit_one(:id)"), toAPI)
	s.exec(db, "CREATE PROCEDURE commit_one(INOUT n integer) LANGUAGE plpgsql AS 'BEGIN UPDATE orders SET done = 1 WHERE id = n; COMMIT; END'")
	s.runJob()
	s.done(2, 0, 0)
	s.hasMarked(db, "1", "2")
}

func rollBackInvalid(s *site, db database) {
	api := s.useOrderAPI(map[string]int{"2": http.StatusUnprocessableEntity})
	s.deployExport(db, 3, claiming, "on_invalid: fail", toAPI)
	s.failJob("422")
	s.hasMarked(db)
	api.accept("2")
	s.resend(s.failedRun(), "")
	s.equal("accepted", api, "1 2 3")
	s.hasMarked(db, "1", "2", "3")
}

// The records wait for the file outside the VM, and retain their values there.
func archiveThenStore(s *site, db database) {
	note := strings.Repeat("😀", 300)
	s.exec(db, "CREATE TABLE archived (id integer CHECK (id <> 1500), note text, amount bigint)")
	s.deploy("archive")
	s.drop("a.csv", "id,note,amount\n"+numbered(2100, "%d,"+note+",9007199254740993\n", ""))
	s.done(2099, 0, 1)
	s.equal("file", s.read(s.out, "archive-a.csv"), "id\n"+numbered(2100, "%d\n", ""))
	s.hasRows(db, "SELECT count(*), note, amount FROM archived GROUP BY 2, 3", "2099,"+note+",9007199254740993")
	refused := s.tryResend(s.rejected(1501, "CHECK"), client.Resend{Input: new(`{"id":"0","note":"","amount":"1"}`)})
	s.equal("a correction of what the file has is refused", strings.Contains(fmt.Sprint(refused), "already delivered to file"), true)
}

// Without order: listed, a file still comes last if no table can mark the query's rows.
func retainGroupedOrder(s *site, db database) {
	s.useOrderAPI(map[string]int{"2": http.StatusUnprocessableEntity})
	s.deployExport(db, 3, unmarked, "", toFile, toAPI)
	s.runJob()
	s.done(2, 0, 1)
	s.equal("file", s.read(s.out, s.name+".csv"), "id\n1\n3\n")
}

// groupedRelease is the last release that ignored the order of the targets.
const groupedRelease = "e047736"

// The released node deploys the integrations and is interrupted in their runs. The upgraded one resumes them.
func TestOrderAfterUpgrade(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	testkit.NoRerun(t)
	t.Parallel()
	dir := testkit.DataDir(t)
	up := func(binary string) (*nodetest.Process, *site) {
		p := nodetest.Up(t, binary, dir)
		return p, siteOf(t, &nodetest.Node{T: t, API: p.API, Info: node.Info{Dir: dir, Control: p.Control, CA: p.CA, Token: p.Token}})
	}
	process, s := up(testkit.BinaryOf(t, groupedRelease))
	db, api := s.useDatabase("sqlite"), s.useOrderAPI(map[string]int{"2": http.StatusServiceUnavailable})
	s.exec(db, "CREATE TABLE orders (id integer PRIMARY KEY, item text, done integer DEFAULT 0)", "INSERT INTO orders (id) VALUES (1), (2), (5)")
	deploy := func(name, rows, retries string, targets ...string) {
		list := strings.ReplaceAll(strings.Join(targets, ", "), "DRIVER", db.driver)
		s.deploy("export", "name: export", "name: "+name, "retries: 0", retries, "done = 0", "done = 0 AND "+rows, "targets: []", "targets: ["+list+"]")
	}
	deploy("intact", "id < 5", "retries: 0", toAPI, toMark)
	s.failJob("503")

	var killed, down atomic.Bool
	kill := sync.OnceFunc(func() { process.Kill(); killed.Store(true) })
	s.serve("late", "retries: 0", func(w http.ResponseWriter, _ *http.Request) {
		kill()
		if down.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	deploy("early", "id >= 5", "retries: 1000, backoff: 1s", toLog, strings.Replace(toAPI, "connection: api", "connection: late", 1), toMark)
	s.runJob()
	testkit.Eventually(t, "the node is killed", killed.Load)
	s.hasMarked(db, "5")
	s.exec(db, "INSERT INTO orders (id) VALUES (0), (6)")

	_, s = up(kittest.Binary(t))
	s.name = "early"
	s.failed("wrote rows of this run to mark before it delivered them to api")
	_, err := s.API.Discard(t.Context(), client.Discard{IDs: []string{s.failedRun()}}) // no retry is pending
	s.must(err)
	s.name = "intact"
	api.accept("2")
	s.resend(s.failedRun(), "")
	s.equal("accepted", api, "0 1 2")
	s.hasMarked(db, "0", "1", "2", "5", "6")

	// The package that the released node deployed now has the listed order.
	down.Store(true)
	s.exec(db, "INSERT INTO orders (id) VALUES (7)")
	s.name = "early"
	s.runJob()
	s.failed("503")
	s.hasMarked(db, "0", "1", "2", "5", "6")
}

// An older member would ignore the order, so only integrations without it can be deployed during the upgrade.
func TestListedOrderWaitsForEveryMember(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: testkit.BinaryOf(t, groupedRelease), Older: true, Nodes: 3, ODB: "replicated", Fixed: true})
	f.Upgrade(kittest.Binary(t))
	s, first := &site{t: t}, f.Boxes[0]
	upgrade := func(b *nodetest.Box) {
		testkit.Eventually(t, "the ODB tolerates the loss of a node", func() bool {
			group, err := first.API.ODBGroup(t.Context())
			return err == nil && group.Spare > 0
		})
		s.must(b.Stop())
		b.Start()
	}
	deploy := func(order string) error {
		m, err := generate.Parse([]byte("{version: 1, name: relay, source: {channel: {}}, targets: {name: t, unchanged: true, publish: {broker: topic, topic: t}}}"))
		s.must(err)
		m.Order = order
		files := map[string][]byte{}
		for path, text := range generate.Generate(m).Files {
			files[path] = []byte(text)
		}
		_, err = first.API.Deploy(t.Context(), client.DeployRequest{Packages: []client.Package{client.NewPackage(m.Name, files)}})
		return err
	}
	upgrade(first)
	testkit.Succeeds(t, func() error { return deploy("") })
	s.refused(deploy("listed"), "uses order: listed, which is not supported by node ")
	for _, b := range f.Boxes[1:] {
		upgrade(b)
	}
	testkit.Succeeds(t, func() error { return deploy("listed") })
}
