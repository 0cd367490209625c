package integration_test

import (
	"fmt"
	"io"
	"net/http"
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
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/messageapi"
)

// The parts of testdata/export.yaml.
const (
	unmarked = "SELECT id, item FROM orders WHERE done = 0 ORDER BY id"
	claiming = "UPDATE orders SET done = 1 WHERE done = 0 RETURNING id, item"

	toFile = "{name: file, connection: out, file: {name: 'NAME.csv', format: csv}, fields: [{to: id, value: id}]}"
	toMail = "{name: mail, connection: smtp, mail: {to: ada@example.com, subject: Orders, attachment: {name: a.csv, format: csv, for: program}}, fields: [{to: id, value: id}]}"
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
		page, err := s.API.Call(s.t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Service: s.name + ".run", Unresolved: true})
		i := slices.IndexFunc(page.Items, func(m messageapi.Message) bool { return m.Code != "record_rejected" })
		if i < 0 {
			runs, _ := s.API.Call(s.t.Context(), jobapi.ListRuns, jobapi.ListRunsInput{Job: s.name})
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
	s := newSite(t)
	db := s.useDatabase("postgres")
	s.sub("sftp", func(s *site) { exportToSFTP(s, db) })
	s.sub("mail", func(s *site) { exportByMail(s, db) })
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
	released := testkit.BinaryOf(t, groupedRelease)
	process, s := up(released)
	db, api := s.useDatabase("sqlite"), s.useOrderAPI(map[string]int{"2": http.StatusServiceUnavailable})
	s.exec(db, "CREATE TABLE orders (id integer PRIMARY KEY, item text, done integer DEFAULT 0)", "INSERT INTO orders (id) VALUES (1), (2), (5)")
	deploy := func(name, rows, retries string, targets ...string) {
		list := strings.ReplaceAll(strings.Join(targets, ", "), "DRIVER", db.driver)
		changes := strings.NewReplacer("name: export", "name: "+name, "retries: 0", retries, "done = 0", "done = 0 AND "+rows, "targets: []", "targets: ["+list+"]")
		s.name = name
		s.deployWith(released, changes.Replace(s.read("testdata", "export.yaml")))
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
	_, err := s.API.Call(t.Context(), messageapi.DiscardMessages, wire.WithBody(messageapi.Discard{IDs: []string{s.failedRun()}})) // no retry is pending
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
