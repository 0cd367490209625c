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

	"github.com/tidwall/gjson"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/integrations"
)

// accountsAPI numbers the accounts that it creates. It ignores idempotency keys, so that every repetition shows.
type accountsAPI struct {
	mu       sync.Mutex
	bodies   map[string]string // by name: the response instead of the usual one
	statuses map[string]int    // by name: the status with which a request fails
	accounts []string
	contacts []string            // as NAME@ACCOUNT
	keys     map[string][]string // by name: the idempotency key of each request
	observe  func(name string)
}

func newAccountsAPI() *accountsAPI {
	return &accountsAPI{bodies: map[string]string{}, statuses: map[string]int{}, keys: map[string][]string{}, observe: func(string) {}}
}

func (a *accountsAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	request, _ := io.ReadAll(r.Body)
	a.mu.Lock()
	defer a.mu.Unlock()
	name := gjson.GetBytes(request, "name").String()
	a.keys[name] = append(a.keys[name], r.Header.Get("Idempotency-Key"))
	a.observe(name)
	if status := a.statuses[name]; status != 0 {
		w.WriteHeader(status)
		return
	}
	body := "{}"
	if parts := strings.Split(r.URL.Path, "/"); len(parts) > 3 {
		a.contacts = append(a.contacts, name+"@"+parts[3])
	} else {
		a.accounts = append(a.accounts, name)
		body = fmt.Sprintf(`{"id": %d, "number": "N%[1]d", "error": null, "errors": []}`, len(a.accounts))
		w.Header().Set("Location", fmt.Sprintf("/v1/accounts/L%d?view=full", len(a.accounts)))
	}
	if special, ok := a.bodies[name]; ok {
		body = special
	}
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprint(w, body)
}

func (a *accountsAPI) fail(name string, status int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.statuses[name] = status
}

func (a *accountsAPI) respond(name, body string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.bodies[name] = body
}

// distinctKeys returns how many idempotency keys the requests with a name had.
func (a *accountsAPI) distinctKeys(name string) int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(slices.Compact(slices.Sorted(slices.Values(a.keys[name]))))
}

func (a *accountsAPI) String() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return fmt.Sprint(a.accounts, a.contacts)
}

const contactHeader = "company,person,age\n"

// deployAccounts deploys testdata/accounts.yaml under the name of the subtest.
func (s *site) deployAccounts(replacements ...string) {
	s.t.Helper()
	name := "accounts-" + strings.ToLower(s.t.Name()[strings.LastIndex(s.t.Name(), "/")+1:])
	s.deploy("accounts", append(replacements, "NAME", name)...)
}

func TestResponses(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	db := s.useDatabase("sqlite")
	for name, test := range map[string]func(*site, *accountsAPI){
		"resend": resendContact, "retry": retryContact, "unusable": supplyResponse, "changed": changeFirstRequest,
		"errors": rejectErrorDocuments, "hidden": hideResponse, "each": respondPerElement, "route": routeByResponse, "soap": useSOAPResponse,
		"memory": continueInNextFile, "mail": checkMailEarly,
		"insert": func(s *site, api *accountsAPI) { insertNewIDs(s, api, db) },
		"mark":   func(s *site, api *accountsAPI) { markWithNewID(s, api, db) },
	} {
		s.sub(name, func(s *site) {
			api := newAccountsAPI()
			s.serve("crm", "retries: 0, max_answer: 64KiB", api.ServeHTTP)
			test(s, api)
		})
	}
}

func resendContact(s *site, api *accountsAPI) {
	api.fail("Bob", http.StatusUnprocessableEntity)
	api.fail("Dan", http.StatusUnprocessableEntity)
	api.respond("Big", `{"id": 9007199254740993}`)
	s.deployAccounts()
	s.drop("a.csv", contactHeader+"Acme,Ann,1\nAcme,Ann,1\nBolt,Bob,2\nCore,Cy,old\nDyn,Dan,4\nBig,Eve,5\n")
	s.done(3, 0, 3)
	s.equal("first run", api, "[Acme Acme Bolt Dyn Big] [Ann@1 Ann@2 Eve@9007199254740993]")
	s.equal("keys of equal records", api.distinctKeys("Ann"), 2)
	bob, dan := s.rejected(4, "422"), s.rejected(6, "422")
	s.rejected(5, "not a")

	s.equal("unchanged resend", s.tryResend(bob, client.Resend{Key: "first"}).Outcome != "done", true)
	api.fail("Bob", 0)
	s.resend(bob, "")
	s.equal("keys of one request", api.distinctKeys("Bob"), 1)
	// The target and its response have other names, and the mapping uses a field that it did not use before.
	s.deployAccounts("- name: account", "- name: firm", "response: account", "response: firm", "$account.id", "$firm.number")
	s.resend(dan, `{"company":"Dyn","person":"Don","age":"4"}`)
	s.equal("after the resends", api, "[Acme Acme Bolt Dyn Big] [Ann@1 Ann@2 Eve@9007199254740993 Bob@3 Don@N4]")
}

func retryContact(s *site, api *accountsAPI) {
	const file = "- {name: ids, connection: out, file: {name: account-ids.csv, format: csv}, fields: [{to: id, value: $account.id}, {to: who, value: person}]}"
	api.fail("Bob", http.StatusInternalServerError)
	s.deployAccounts("# last", file)
	s.drop("a.csv", contactHeader+"Acme,Ann,1\nAcme,Bob,2\nCore,Cy,3\n")
	s.failed("500")
	id := s.deadLetter()
	api.fail("Bob", 0)
	// Equal requests change places, and Cy's record has changed.
	s.resend(id, contactHeader+"Acme,Bob,2\nAcme,Ann,1\nCore,Cyd,3\n")
	s.equal("received", api, "[Acme Acme Core] [Ann@1 Bob@2 Cyd@3]")
	s.equal("keys of one request", api.distinctKeys("Bob"), 1)
	s.equal("file", s.read(s.out, "account-ids.csv"), "id,who\n2,Bob\n1,Ann\n3,Cyd\n")
}

func supplyResponse(s *site, api *accountsAPI) {
	long := strings.Repeat("x", 5000)
	for name, body := range map[string]string{
		"Empty": "", "Page": "<html>", "Null": `{"id": null}`, "Long": `{"id": "` + long + `"}`,
		"Huge": `{"id": 1, "log": "` + strings.Repeat(long, 20) + `"}`, "Wide": `{"log": "` + long + `", "id": "W"}`,
	} {
		api.respond(name, body)
	}
	s.deployAccounts()
	s.drop("a.csv", contactHeader+"Empty,A,1\nPage,B,1\nNull,C,1\nLong,D,1\nHuge,E,1\nWide,F,1\n")
	s.done(1, 0, 5)
	empty, page, huge := s.rejected(2, "lacks the field id (it is empty)"), s.rejected(3, "lacks the field id"), s.rejected(6, "too large")
	s.rejected(4, "lacks the field id")
	s.rejected(5, "too large")
	s.equal("missing", s.rejections()[0].Missing, "[$responses.account.id]")
	var summary integrations.Summary
	s.get("", &summary)
	s.equal("changed input", summary.Missing, "[]")

	s.equal("unchanged resend", s.tryResend(empty, client.Resend{Key: "first"}).Outcome != "done", true)
	s.resend(empty, `{"company":"Empty","person":"A","age":"1","$responses":{"account":{"id":"17"}}}`)
	s.resend(huge, `{"company":"Huge","person":"E","age":"1","$responses":{"account":{"id":"18"}}}`)
	s.deployAccounts("$account.id", "$account.$location_id")
	s.resend(page, "")
	s.equal("received", api, "[Empty Page Null Long Huge Wide] [F@W A@17 E@18 B@L2]")
}

func changeFirstRequest(s *site, api *accountsAPI) {
	const note = "- {name: note, connection: crm, http: {method: POST, path: /accounts/notes/x}, fields: [{to: json.name, value: age}]}"
	api.fail("Ann", http.StatusUnprocessableEntity)
	api.fail("0", http.StatusUnprocessableEntity)
	s.deployAccounts("# last", note)
	s.drop("a.csv", contactHeader+"Acme,Ann,1\nBolt,Ann,1\nCore,Cy,0\nDyn,Dan,0\n")
	s.done(0, 0, 4)
	ask := func(id, record, want string) {
		s.t.Helper()
		if got := s.tryResend(id, client.Resend{Key: "ask" + id, Input: &record}); !strings.Contains(fmt.Sprint(got), "already delivered to "+want+" and") {
			s.t.Fatalf("got %+v; want a question about %s", got, want)
		}
	}
	acme, bolt, core, dyn := s.rejected(2, "422"), s.rejected(3, "422"), s.rejected(4, "422"), s.rejected(5, "422")
	ask(acme, `{"company":"Acme2","person":"Al","age":"1"}`, "account")
	s.resend(acme, `{"company":"Acme2","person":"Al","age":"1","$targets":{"account":"skip"}}`)
	// The new account is created once, although its contact is rejected again.
	again := `{"company":"Bolt2","person":"Ann","age":"1","$targets":{"account":"send"}}`
	s.equal("rejected again", s.tryResend(bolt, client.Resend{Key: "first", Input: &again}).Outcome != "done", true)
	s.resend(bolt, strings.Replace(again, "Ann", "Bo", 1))
	// A contact that was delivered would refer to the old account.
	ask(core, `{"company":"Core2","person":"Cy","age":"0","$targets":{"account":"send"}}`, "account, contact")
	api.fail("0", 0)
	s.resend(core, `{"company":"Core2","person":"Cy","age":"0","$targets":{"account":"send","contact":"send"}}`)
	s.resend(dyn, `{"company":"Dyn","person":"Dan","age":"0","unused":"x"}`)
	s.equal("received", api, "[Acme Bolt Core Dyn Bolt2 Core2] [Cy@3 Dan@4 Al@1 1@notes Bo@5 1@notes Cy@6 0@notes 0@notes]")
}

func rejectErrorDocuments(s *site, api *accountsAPI) {
	failures := []string{
		`{"ok":false,"error":"channel_not_found"}`, `{"Success":"false"}`, `{"errors":[{"message":"invalid token in name"}]}`, `{"status":"error","message":"no"}`, `[{"success":false}]`,
	}
	successes := []string{
		`{"error":null}`, `{"errors":[]}`, `{"errors":{"name":[]}}`, `{"error":{"code":0,"message":""}}`, `{"error":"none"}`, `{"error":false}`,
		`{"ok":true,"errors":["deprecated"]}`, `{"id":1,"status":"failed"}`, `{"error":"echo"}`, ``, `OK`,
	}
	input := contactHeader
	for i, body := range slices.Concat(failures, successes) {
		api.respond(fmt.Sprint("p", i), body)
		input += fmt.Sprintf("Acme,p%d,1\n", i)
	}
	echo := []string{"{to: json.age, value: age, type: integer}", "{to: json.error, value: {constant: echo}}"}
	s.deployAccounts(echo...)
	s.drop("a.csv", input)
	s.done(int64(len(successes)), 0, int64(len(failures)))
	s.rejected(2, "channel_not_found")
	const partlyThrottled = `[{"ok":true},{"ok":false,"error":"ratelimited"}]`
	for body, want := range map[string]string{partlyThrottled: "throttled", `{"error":{"code":403,"message":"key k1"}}`: "rejected login"} {
		api.respond("Wait", body)
		s.drop(want[:3]+".csv", contactHeader+"Wait,Ann,1\n")
		s.failed(want)
		s.equal("rejected records", len(s.rejections()), 0)
	}
	api.respond("Wait", `{"error":{"code":401,"message":"key k1"}}`)
	s.drop("login.csv", contactHeader+"Wait,Ann,1\n")
	s.failed("rejected login")
	api.respond("Wait", `{"id":1}`)
	s.equal("the file has waited for the login", s.await(integrations.RunDone).Counts, integrations.Counts{Read: 1, Written: 1})
	s.deployAccounts("contacts', error_response: reject}", "contacts', error_response: accept}")
	s.drop("accepted.csv", contactHeader+"Acme,p0,1\n")
	s.done(1, 0, 0)
	api.respond("Good", `{"result":{"code":"A"}}`)
	s.deployAccounts("contacts', error_response: reject}", "contacts'}\n    success_when: {field: result.code, is: equal, value: A}")
	s.drop("condition.csv", contactHeader+"Acme,Good,1\nAcme,Other,1\n")
	s.done(1, 0, 1)
	s.rejected(3, "reports a failure")
}

func hideResponse(s *site, api *accountsAPI) {
	api.respond("Acme", `{"classified":"classified"}`)
	api.respond("Bolt", `{"error":"classified"}`)
	s.deployAccounts("messages: {}", "messages: {redact: [token]}")
	s.drop("a.csv", contactHeader+"Acme,Ann,1\nBolt,Bob,1\n")
	s.done(0, 0, 2)
	shown := kittest.JSON(s.t, []any{s.rejections(), s.tryResend(s.rejected(2, "lacks the field id"), client.Resend{DryRun: true, Edit: true})})
	s.equal("shows the response", strings.Contains(shown, "classified"), false)
}

func respondPerElement(s *site, api *accountsAPI) {
	api.fail("Cy", http.StatusUnprocessableEntity)
	const each = "each: '$rows[]'\n    when: {field: '$rows[].age', is: not_equal, value: '0'}\n    "
	s.deployAccounts("order: listed", "order: listed\nsteps: [{group: {by: company}}]",
		"response: account", each+"response: account", "value: company}", "value: {template: 'of {$rows[].person}'}}",
		"- name: contact\n    ", "- name: contact\n    "+each, "$account.id", "'$rows[].$account.id'", "value: person", "value: '$rows[].person'",
		"value: age", "value: '$rows[].age'")
	s.drop("a.csv", contactHeader+"Acme,Ann,1\nAcme,Bob,0\nAcme,Cy,3\nDyn,Dan,0\n")
	s.done(0, 1, 3)
	api.fail("Cy", 0)
	s.resend(s.rejections()[0].ID, "")
	s.equal("received", api, "[of Ann of Cy] [Ann@1 Cy@2]")
}

func routeByResponse(s *site, api *accountsAPI) {
	const rest = "- {name: rest, otherwise: true, connection: out, file: {name: 'account-{$account.number}.json', format: json, per: record}, unchanged: true}"
	const first = "- {name: all, connection: out, file: {name: all-accounts.csv, format: csv}, fields: [{to: company, value: company}]}"
	s.deployAccounts("# between", first, "- name: contact", "- name: contact\n    when: {field: $account.number, is: equal, value: N1}", "# last", rest)
	s.drop("a.csv", contactHeader+"Acme,Ann,1\nBolt,Bob,old\n")
	s.done(2, 0, 0)
	s.equal("received", api, "[Acme Bolt] [Ann@1]")
	s.equal("files", s.files("account-N*"), "[account-N2.json]")
	s.equal("file", gjson.Get(s.read(s.out, "account-N2.json"), "@ugly").Raw, `{"company":"Bolt","person":"Bob","age":"old"}`)
}

func useSOAPResponse(s *site, api *accountsAPI) {
	const envelope = `<e:Envelope xmlns:e="http://schemas.xmlsoap.org/soap/envelope/"><e:Body><s:ReserveResponse xmlns:s="urn:stock"><total>T%d</total></s:ReserveResponse></e:Body></e:Envelope>`
	var calls atomic.Int64
	s.serve("erp", fmt.Sprintf("soap: {wsdl: %q}", s.read("../services/testdata/zato/stock.wsdl")), func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/xml")
		fmt.Fprintf(w, envelope, calls.Add(1))
	})
	const reserve = "- {name: stock, connection: erp, soap: {operation: Reserve}, response: stock, success_when: {field: total, is: not_equal, value: T2}, " +
		"fields: [{to: sku, value: $account.number}, {to: quantity, value: age, type: integer}]}"
	s.deployAccounts("# between", reserve, "$account.id", "{template: '{$account.id}-{$stock.total}'}")
	s.drop("a.csv", contactHeader+"Acme,Ann,1\nBolt,Bob,2\n")
	s.done(1, 0, 1)
	s.resend(s.rejected(3, "T2"), "")
	s.equal("received", api, "[Acme Bolt] [Ann@1-T1 Bob@2-T3]")

	s.serve("erp", fmt.Sprintf("soap: {wsdl: %q}", s.read("../services/testdata/zato/stock.wsdl")),
		respond(200, strings.Replace(envelope, "%d</total>", "</total><errorMessage>out of stock</errorMessage>", 1), "Content-Type", "text/xml"))
	s.drop("b.csv", contactHeader+"Core,Cy,1\n")
	s.done(0, 0, 1)
	s.rejected(2, "out of stock")
	s.deployAccounts("# between", strings.Replace(reserve, "Reserve}", "Reserve, error_response: accept}", 1))
	s.drop("c.csv", contactHeader+"Dyn,Dan,1\n")
	s.done(1, 0, 0)
}

func continueInNextFile(s *site, api *accountsAPI) {
	api.fail("Bob", http.StatusUnprocessableEntity)
	s.deployAccounts("order: listed", "order: listed\nsteps: [{changed: {key: [person]}}]")
	s.drop("a.csv", contactHeader+"Acme,Ann,1\nBolt,Bob,2\n")
	s.done(1, 0, 1)
	api.fail("Bob", 0)
	s.drop("b.csv", contactHeader+"Acme,Ann,1\nBolt,Bob,2\n")
	s.done(1, 1, 0)
	s.equal("received", api, "[Acme Bolt] [Ann@1 Bob@2]")
}

func checkMailEarly(s *site, api *accountsAPI) {
	var subjects atomic.Value
	server := mailtest.NewSMTP(s.t, mailtest.SMTPOptions{Deliver: func(r mailtest.Received) error {
		m, err := mail.Parse(r.Raw, "utf-8", 1<<20)
		if err == nil {
			before, _ := subjects.Load().(string)
			subjects.Store(before + m.Subject + ";")
		}
		return err
	}})
	s.connect("smtp", "type: smtp, host: 127.0.0.1, port: %d, tls: {mode: none}, smtp: {from: node@example.com}", server.Port)
	s.deployAccounts("# last", "- {name: mail, connection: smtp, mail: {to: '{person}', cc: '{$account.number}@example.com', subject: 'Account {$account.id}'}}")
	s.drop("a.csv", contactHeader+"Acme,nobody,1\nBolt,bob@example.com,2\n")
	s.done(1, 0, 1)
	s.equal("received", api, "[Bolt] [bob@example.com@1]")
	s.equal("subjects", subjects.Load(), "Account 1;")
}

// The rows are equal, and stay two rows in a retry and a resend.
func insertNewIDs(s *site, api *accountsAPI, db database) {
	const log = "- {name: log, connection: db, sql: {driver: sqlite, table: created, mode: insert, create: true}, fields: [{to: status, value: $account.$status}]}"
	api.fail("Bob", http.StatusInternalServerError)
	s.deployAccounts("# between", log)
	s.drop("a.csv", contactHeader+"Acme,Ann,1\nBolt,Bob,2\n")
	s.failed("500")
	id := s.deadLetter()
	api.fail("Bob", http.StatusUnprocessableEntity)
	s.resend(id, "")
	s.done(1, 0, 1)
	s.resend(s.rejected(3, "422"), `{"company":"Bolt","person":"Bo","age":"2"}`)
	s.equal("received", api, "[Acme Bolt] [Ann@1 Bo@2]")
	s.hasRows(db, "SELECT status FROM created", "200", "200")
}

func markWithNewID(s *site, api *accountsAPI, db database) {
	const mark = "- {name: mark, connection: db, sql: {driver: sqlite, table: leads, mode: update, key: id}, " +
		"fields: [{to: id, value: id, type: integer}, {to: crm, value: $account.id, retain: true}]}"
	s.exec(db, "CREATE TABLE leads (id integer PRIMARY KEY, company text, person text, age integer DEFAULT 1, crm text)",
		"INSERT INTO leads (company, person) VALUES ('Acme', 'Ann'), ('Acme', 'Bob'), ('Core', 'Cy')")
	api.fail("Bob", http.StatusInternalServerError)
	api.fail("Cy", http.StatusUnprocessableEntity)
	s.deployAccounts("channel:", "job: {at: '2099-01-01 00:00', retries: 0} #", "# last", mark,
		"format: csv\n", "query: {connection: db, sql: 'SELECT id, company, person, age FROM leads WHERE crm IS NULL ORDER BY id'}\n")
	s.failJob("500")
	api.fail("Bob", 0)
	s.resend(s.failedRun(), "")
	s.done(2, 0, 1)
	s.hasRows(db, "SELECT crm FROM leads WHERE crm IS NOT NULL ORDER BY id", "1", "2")
	// Later runs read the rejected row again, but its account exists.
	s.runJob()
	s.done(0, 0, 1)
	api.fail("Cy", 0)
	s.runJob()
	s.done(1, 0, 0)
	s.hasRows(db, "SELECT crm FROM leads ORDER BY id", "1", "2", "3")
	s.equal("received", api, "[Acme Acme Core] [Ann@1 Bob@2 Cy@3]")
	s.equal("keys of one request", api.distinctKeys("Cy"), 1)
}

func TestKilledBetweenRequests(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	binary, dir := kittest.Binary(t), testkit.DataDir(t)
	up := func() (*nodetest.Process, *site) {
		p := nodetest.Up(t, binary, dir)
		return p, siteOf(t, &nodetest.Node{T: t, API: p.API, Info: node.Info{Dir: dir, Control: p.Control, CA: p.CA, Token: p.Token}})
	}
	process, s := up()
	api := newAccountsAPI()
	var killed atomic.Bool
	api.observe = func(name string) {
		if name == "Ann" && !killed.Load() {
			process.Kill()
			killed.Store(true)
		}
	}
	s.serve("crm", "", api.ServeHTTP)
	s.deploy("accounts", "NAME", "accounts-killed", "attempts: 1, ", "")
	s.drop("a.csv", contactHeader+"Acme,Ann,1\nBolt,Bob,2\n")
	testkit.Eventually(t, "the node is killed", killed.Load)

	_, s = up()
	s.name = "accounts-killed"
	s.done(2, 0, 0)
	s.equal("received", api, "[Acme Bolt] [Ann@1 Ann@1 Bob@2]")
	s.equal("keys of the interrupted request", api.distinctKeys("Ann"), 1)
}
