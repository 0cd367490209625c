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
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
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
	if strings.Contains(a.bodies[name], `"error"`) {
		w.Header().Del("Location") // nothing was created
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

// keysOf returns how many idempotency keys the requests with a name had.
func (a *accountsAPI) keysOf(name string) int {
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
	for name, test := range map[string]func(*site, *accountsAPI){
		"unusable": supplyResponse, "changed": changeFirstRequest, "errors": rejectErrorDocuments, "hidden": hideResponse, "soap": useSOAPResponse,
	} {
		s.sub(name, func(s *site) {
			api := newAccountsAPI()
			s.serve("crm", "retries: 0, max_answer: 64KiB", api.ServeHTTP)
			test(s, api)
		})
	}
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
	var summary integrationapi.Summary
	s.get("", &summary)
	s.equal("changed input", summary.Missing, "[]")

	s.equal("unchanged resend", s.tryResend(empty, messageapi.Resend{Key: "first"}).Outcome != "done", true)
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
		if got := s.tryResend(id, messageapi.Resend{Key: "ask" + id, Input: &record}); !strings.Contains(fmt.Sprint(got), "already delivered to "+want+" and") {
			s.t.Fatalf("got %+v; want a question about %s", got, want)
		}
	}
	acme, bolt, core, dyn := s.rejected(2, "422"), s.rejected(3, "422"), s.rejected(4, "422"), s.rejected(5, "422")
	ask(acme, `{"company":"Acme2","person":"Al","age":"1"}`, "account")
	s.resend(acme, `{"company":"Acme2","person":"Al","age":"1","$targets":{"account":"skip"}}`)
	// The new account is created once, although its contact is rejected again.
	again := `{"company":"Bolt2","person":"Ann","age":"1","$targets":{"account":"send"}}`
	s.equal("rejected again", s.tryResend(bolt, messageapi.Resend{Key: "first", Input: &again}).Outcome != "done", true)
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
	s.equal("the file has waited for the login", s.await(integrationapi.RunDone).Counts, integrationapi.Counts{Read: 1, Written: 1})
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
	shown := kittest.JSON(s.t, []any{s.rejections(), s.tryResend(s.rejected(2, "lacks the field id"), messageapi.Resend{DryRun: true, Edit: true})})
	s.equal("shows the response", strings.Contains(shown, "classified"), false)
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
		respond(strings.Replace(envelope, "%d</total>", "</total><errorMessage>out of stock</errorMessage>", 1), "Content-Type", "text/xml"))
	s.drop("b.csv", contactHeader+"Core,Cy,1\n")
	s.done(0, 0, 1)
	s.rejected(2, "out of stock")
	s.deployAccounts("# between", strings.Replace(reserve, "Reserve}", "Reserve, error_response: accept}", 1))
	s.drop("c.csv", contactHeader+"Dyn,Dan,1\n")
	s.done(1, 0, 0)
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
	s.equal("keys of the interrupted request", api.keysOf("Ann"), 1)
}
