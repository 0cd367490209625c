package integration_test

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
)

const (
	createInserted = "CREATE TABLE inserted (id integer CHECK (id <> 7))"
	countInserted  = "SELECT count(*), count(DISTINCT id) FROM inserted"
)

// commitFault interrupts one COMMIT.
type commitFault struct {
	after   atomic.Int32 // so many others
	arrives bool         // at the database
	then    func()       // precedes the end of the connection; can be nil
}

// commitProxy forwards the connection "proxied" to a database.
type commitProxy struct{ fault atomic.Pointer[commitFault] }

func (s *site) proxyDatabase(db database) *commitProxy {
	s.t.Helper()
	listener, err := new(net.ListenConfig).Listen(s.t.Context(), "tcp", "127.0.0.1:0")
	s.must(err)
	p := &commitProxy{}
	var running sync.WaitGroup
	running.Go(func() {
		for {
			node, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := new(net.Dialer).DialContext(s.t.Context(), "tcp", fmt.Sprint("127.0.0.1:", db.server.Port))
			if err != nil {
				_ = node.Close()
				continue
			}
			running.Go(func() { p.forward(s.t.Context().Done(), node, server) })
		}
	})
	s.t.Cleanup(func() {
		_ = listener.Close()
		running.Wait()
	})
	// A prepared COMMIT would be sent without its text.
	s.connect("proxied", "type: sql, driver: %s, host: 127.0.0.1, port: %d, username: %s, password: %q, database: %s, options: {prepare: 'false'}",
		db.driver, listener.Addr().(*net.TCPAddr).Port, db.server.User, db.server.Password, db.server.Database)
	return p
}

func (p *commitProxy) interrupt(after int32, arrives bool, then func()) {
	fault := &commitFault{arrives: arrives, then: then}
	fault.after.Store(after)
	p.fault.Store(fault)
}

func (p *commitProxy) forward(done <-chan struct{}, node, server net.Conn) {
	var both sync.WaitGroup
	var dropping atomic.Pointer[commitFault]
	ended := make(chan struct{}, 2)
	pump := func(to io.Writer, from io.Reader, passes func([]byte) bool) {
		defer func() { ended <- struct{}{} }()
		for buffer := make([]byte, 64<<10); ; {
			n, err := from.Read(buffer)
			if err != nil || !passes(buffer[:n]) {
				return
			}
			_, _ = to.Write(buffer[:n]) // the other direction notices a failure
		}
	}
	both.Go(func() {
		pump(server, node, func(request []byte) bool {
			fault := p.fault.Load()
			if fault == nil || !bytes.Contains(request, []byte("COMMIT")) || fault.after.Add(-1) != -1 {
				return true
			}
			dropping.Store(fault)
			return fault.arrives
		})
	})
	both.Go(func() { pump(node, server, func([]byte) bool { return dropping.Load() == nil }) })
	select {
	case <-ended:
	case <-done:
	}
	if fault := dropping.Load(); fault != nil && fault.then != nil {
		fault.then()
	}
	_, _ = node.Close(), server.Close()
	both.Wait()
}

// unknownCommit waits for the only unknown outcome, and for so many messages to fail on it.
func (s *site) unknownCommit(messages int) (record outcomeapi.OnceRecord) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		lost, err := s.API.Call(s.t.Context(), outcomeapi.ListOnce, outcomeapi.ListOnceInput{Lost: true})
		s.must(err)
		failed, err := s.API.Call(s.t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Service: s.name + ".run", Unresolved: true})
		s.must(err)
		waiting := 0
		for _, m := range failed.Items {
			if m.Code != "record_rejected" {
				waiting++
			}
		}
		if len(lost.Items) != 1 || waiting != messages {
			return fmt.Errorf("got the unknown outcomes %+v and the messages %+v; want one and %d", lost.Items, failed.Items, messages)
		}
		record = lost.Items[0]
		return nil
	})
	s.equal("kind", record.Kind, "commit")
	if !strings.HasPrefix(record.Key, "signalbox/commit/") {
		s.t.Errorf("got the key %s; want one that names a commit", record.Key)
	}
	return record
}

// decideCommit records whether the table has the rows, and expects so many messages to succeed.
func (s *site) decideCommit(record outcomeapi.OnceRecord, stored bool, messages int) {
	s.t.Helper()
	decide := outcomeapi.ReleaseOnce
	if stored {
		decide = outcomeapi.SettleOnce
	}
	out, err := s.API.Call(s.t.Context(), decide, wire.WithBody(outcomeapi.OnceDecision{Key: record.Key, Version: record.Version}))
	s.must(err)
	done := 0
	for _, m := range out.Resent {
		if m.Outcome == "done" {
			done++
		}
	}
	if done != messages || len(out.Resent) != messages {
		s.t.Fatalf("the decision returned %+v; want %d successful resends", out, messages)
	}
}

// A commit without a response adds its rows once, whether or not it has reached the database.
func TestLostCommit(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	db := s.useDatabase("postgres")
	proxy := s.proxyDatabase(db)
	s.exec(db, createInserted, "CREATE TABLE source (id integer PRIMARY KEY, sent boolean)")
	const fileChannel = "channel: {transport: file, connection: inbox, file: {pattern: '*.csv', settle: 0s, every: 100ms}}"
	for _, arrives := range []bool{true, false} {
		run := func(name string, replacements []string, test func(*site)) {
			name = fmt.Sprint(name, "-", arrives)
			s.sub(name, func(s *site) {
				s.exec(db, "TRUNCATE inserted, source")
				s.deploy("inserted", append(replacements, "name: inserted", "name: "+name)...)
				test(s)
			})
		}
		run("file", nil, func(s *site) {
			proxy.interrupt(1, arrives, nil)
			s.drop("1.csv", "id\n"+numbered(3500, "%d\n", ""))
			record := s.unknownCommit(1)
			params := record.Cause.Params
			s.equal("question", []string{record.Cause.Code, record.Target, params["input"]}, []string{base.CauseCommitUnconfirmed, "inserted", "1.csv"})
			s.hasRows(db, fmt.Sprintf("SELECT count(*) = %s FROM inserted WHERE id + 1 BETWEEN %s AND %s", params["rows"], params["first"], params["last"]), fmt.Sprint(arrives))
			s.decideCommit(record, arrives, 1)
			s.hasRows(db, countInserted, "3499,3499")
		})
		run("queued", []string{fileChannel, "channel: {transport: http, async: true}", "format: csv", ""}, func(s *site) {
			proxy.interrupt(0, arrives, nil)
			s.post(`[{"id":1},{"id":2},{"id":3}]`)
			record := s.unknownCommit(1)
			s.equal("first row", record.Value, `{"id":"1"}`)
			s.post(`{"id":4}`)
			out, err := s.API.Call(s.t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{s.deadLetter()}}))
			if err != nil || len(out.Items) != 1 || !strings.Contains(out.Items[0].Error, "was not confirmed") {
				s.t.Fatalf("an undecided resend returned %+v, %v", out, err)
			}
			s.decideCommit(s.unknownCommit(1), arrives, 1)
			testkit.Eventually(s.t, "the later message is written", func() (found bool) {
				s.must(db.client.QueryRowContext(s.t.Context(), "SELECT count(*) > 0 FROM inserted WHERE id = 4").Scan(&found))
				return found
			})
			s.hasRows(db, countInserted, "4,4")
		})
		run("waiting", []string{fileChannel, "channel: {transport: http}", "format: csv", ""}, func(s *site) {
			proxy.interrupt(0, arrives, nil)
			if got := s.Do(http.MethodPost, "/"+s.name, `{"id":1}`, "Content-Type", "application/json"); got.Status < http.StatusBadRequest {
				s.t.Fatalf("got %d %s; want an error", got.Status, got.Body)
			}
			s.decideCommit(s.unknownCommit(1), arrives, 1)
			s.hasRows(db, countInserted, "1,1")
		})
		marking := []string{
			fileChannel, "job: {at: '2099-01-01 00:00', retries: 0}", "format: csv", "query: {connection: db, sql: SELECT id FROM source WHERE sent IS NULL}",
			"{from: id}, type: integer}", `{from: id}, type: integer}
  - {name: mark, connection: db, sql: {driver: postgres, table: source, mode: update, key: [id]}, fields: [{to: id, value: id, type: integer}, {to: sent, value: {constant: "true"}, type: boolean}]}`,
		}
		run("job", marking, func(s *site) {
			s.exec(db, "INSERT INTO source VALUES (1), (2), (3)")
			proxy.interrupt(0, arrives, nil)
			s.runJob()
			s.unknownCommit(1)
			s.runJob() // it reads the same rows
			s.decideCommit(s.unknownCommit(2), arrives, 2)
			s.hasRows(db, countInserted, "3,3")
			s.hasRows(db, "SELECT count(*) FROM source WHERE sent", "3")
		})
	}
	s.sub("upsert", func(s *site) {
		s.exec(db, "TRUNCATE inserted", "ALTER TABLE inserted ADD PRIMARY KEY (id)")
		s.deploy("inserted", "mode: insert", "mode: upsert, key: [id]")
		proxy.interrupt(0, true, nil)
		s.drop("1.csv", "id\n1\n2\n")
		s.equal("written", s.await("done").Counts.Written, 2)
		s.equal("interrupted", proxy.fault.Load().after.Load() < 0, true)
	})
}

// The table has the newer price, although its request has failed.
func TestUnconfirmedUpsertIsNewer(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	db := s.useDatabase("postgres")
	proxy := s.proxyDatabase(db)
	s.exec(db, "CREATE TABLE inserted (id integer PRIMARY KEY, price text)")
	s.deploy("inserted", "channel: {transport: file,", "channel: {transport: http} #", "format: csv", "", "fields: [{path: id, type: integer}]", "",
		"mode: insert", "mode: upsert, key: [id]", "{from: id}, type: integer}", "{from: id}, type: integer}\n      - {to: price, value: price}")
	fail := func(body string, arrives bool) {
		proxy.interrupt(0, arrives, nil)
		got := s.Do(http.MethodPost, "/"+s.name, body, "Content-Type", "application/json")
		s.equal("the request has failed", got.Status >= http.StatusInternalServerError, true)
	}
	fail(`[{"id":1,"price":"old"},{"id":2,"price":"only"}]`, false)
	older := s.hasUnresolved(1)
	fail(`{"id":1,"price":"new"}`, true)
	s.hasRows(db, "SELECT id, price FROM inserted", "1,new")
	s.resentAs(s.resendOne(messageapi.Resend{IDs: older}), "refused", 1, true)
	s.hasRows(db, "SELECT id, price FROM inserted ORDER BY id", "1,new", "2,only")
}

// The node is killed between a commit and its marks.
func TestKilledAfterCommit(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	dir, binary := testkit.DataDir(t), kittest.Binary(t)
	process, s := siteOn(t, binary, dir)
	db := s.useDatabase("postgres")
	s.exec(db, createInserted)
	var killed atomic.Bool
	s.proxyDatabase(db).interrupt(1, true, func() { process.Kill(); killed.Store(true) })
	s.deploy("inserted")
	s.drop("1.csv", "id\n"+numbered(3500, "%d\n", ""))
	testkit.Eventually(t, "the node is killed", killed.Load)

	_, s = siteOn(t, binary, dir)
	s.name = "inserted"
	s.decideCommit(s.unknownCommit(1), true, 1)
	s.hasRows(db, countInserted, "3499,3499")
	counts := s.await("done").Counts
	s.equal("written and rejected", []int64{counts.Written, counts.Rejected}, []int64{3499, 1})
}
