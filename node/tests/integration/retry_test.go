package integration_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

const (
	signUp        = `{"company":"Acme","person":"Ann","age":1}`
	accountsInbox = "channel: {transport: file, connection: inbox, attempts: 1, backoff: 10ms, file: {pattern: '*.csv', settle: 0s, every: 100ms}, messages: {}}\n  format: csv"
)

// deploySignUps deploys testdata/accounts.yaml with a synchronous channel, and waits until the nodes serve it.
func (s *site) deploySignUps(nodes []*nodetest.Node, replacements ...string) {
	s.t.Helper()
	path := "/accounts-" + strings.ToLower(s.t.Name()[strings.LastIndex(s.t.Name(), "/")+1:])
	s.deployAccounts(append(replacements, accountsInbox, "channel: {path: "+path+", method: POST}\n  format: json")...)
	for _, n := range nodes {
		s.becomes("an invalid request is rejected", "422", func() (any, error) { return s.signUp(n, `{"age":"x"}`), nil })
	}
}

func (s *site) signUp(n *nodetest.Node, body string, headers ...string) int {
	return n.Do(http.MethodPost, "/"+s.name, body, append(headers, "Content-Type", "application/json")...).Status
}

// hasUnresolved waits until the log and To do have that many failed requests, and returns their IDs.
func (s *site) hasUnresolved(want int) (ids []string) {
	s.t.Helper()
	s.becomes("unresolved and grouped messages", fmt.Sprint(want, want), func() (any, error) {
		page, err := s.API.Call(s.t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: s.name, Unresolved: true})
		if err != nil {
			return nil, err
		}
		ids = nil
		for _, m := range page.Items {
			ids = append(ids, m.ID)
		}
		groups, err := s.API.Call(s.t.Context(), messageapi.ListFailureGroups, messageapi.FailureGroupQuery{Service: s.name + ".run"})
		return fmt.Sprint(len(ids), groups.Total), err
	})
	return ids
}

func TestSenderRetries(t *testing.T) {
	t.Parallel()
	s := newSiteWith(t, nodetest.Options{Settings: map[string]string{"odb": "replicated"}})
	other := nodetest.Join(t, "second", s.JoinToken(joinapi.CreateJoinToken{}).Token)
	for name, test := range map[string]func(*site, *accountsAPI, []*nodetest.Node){
		"continues": continueRetry, "keyed": resolveKeyedRetry, "resent": retryAfterResend, "together": retryTogether,
		"elsewhere": retryOnOtherNode, "equal": holdEqualRequest, "overtaken": restartOvertakenRetry, "disabled": holdRequestOfDisabledService,
	} {
		s.sub(name, func(s *site) {
			api := newAccountsAPI()
			s.serve("crm", "retries: 0", api.ServeHTTP)
			test(s, api, []*nodetest.Node{s.Node, other})
		})
	}
}

func continueRetry(s *site, api *accountsAPI, nodes []*nodetest.Node) {
	s.deploySignUps(nodes)
	api.fail("Ann", http.StatusServiceUnavailable)
	for _, n := range nodes {
		s.equal("status during the outage", s.signUp(n, signUp), http.StatusBadGateway)
	}
	s.hasUnresolved(1)
	api.fail("Ann", 0)
	s.equal("status of another request", s.signUp(nodes[0], `{"company":"Acme","person":"Bob","age":1}`), http.StatusOK)
	s.equal("status of the retry", s.signUp(nodes[0], signUp), http.StatusOK)
	s.equal("received", api, "[Acme Acme] [Bob@2 Ann@1]")
	s.equal("keys of the contact", api.keysOf("Ann"), 1)
	s.hasUnresolved(0)

	s.equal("status of an equal order", s.signUp(nodes[1], signUp), http.StatusOK)
	s.equal("received", api, "[Acme Acme Acme] [Bob@2 Ann@1 Ann@3]")
}

func resolveKeyedRetry(s *site, api *accountsAPI, nodes []*nodetest.Node) {
	s.deploySignUps(nodes)
	api.fail("Ann", http.StatusServiceUnavailable)
	s.signUp(nodes[0], signUp, "Idempotency-Key", "1")
	s.hasUnresolved(1)
	api.fail("Ann", 0)
	s.signUp(nodes[1], signUp, "Idempotency-Key", "2")
	s.signUp(nodes[1], signUp, "Idempotency-Key", "1")
	s.equal("received", api, "[Acme Acme] [Ann@2 Ann@1]")
	s.hasUnresolved(0)

	for _, key := range []string{"1", "2"} { // as if the responses had been lost
		s.equal("status after a success", s.signUp(nodes[0], signUp, "Idempotency-Key", key), http.StatusOK)
	}
	s.equal("received", api, "[Acme Acme] [Ann@2 Ann@1]")
}

// The first run has delivered nothing yet when the retries arrive.
func retryOnOtherNode(s *site, api *accountsAPI, nodes []*nodetest.Node) {
	respond := make(chan struct{})
	s.serve("crm", "", func(w http.ResponseWriter, r *http.Request) {
		<-respond
		api.ServeHTTP(w, r)
	})
	s.deploySignUps(nodes)
	for _, n := range nodes {
		s.giveUpOn(n, signUp)
	}
	close(respond)
	s.equal("status of the retry", s.signUp(nodes[1], signUp), http.StatusOK)
	s.equal("received", api, "[Acme] [Ann@1]")
}

func retryAfterResend(s *site, api *accountsAPI, nodes []*nodetest.Node) {
	s.deploySignUps(nodes)
	api.fail("Ann", http.StatusServiceUnavailable)
	s.signUp(nodes[0], signUp)
	s.signUp(nodes[1], signUp)
	api.fail("Ann", 0)
	s.resend(s.hasUnresolved(1)[0], "")
	s.equal("status of the retry", s.signUp(nodes[0], signUp), http.StatusOK)
	s.equal("received", api, "[Acme] [Ann@1]")
	s.hasUnresolved(0)
}

// Of six equal requests, one is the retry. The others are further orders.
func retryTogether(s *site, api *accountsAPI, nodes []*nodetest.Node) {
	s.deploySignUps(nodes)
	api.fail("Ann", http.StatusServiceUnavailable)
	s.signUp(nodes[0], signUp)
	api.fail("Ann", 0)
	var senders sync.WaitGroup
	for _, n := range slices.Repeat(nodes, 3) {
		senders.Go(func() {
			if status := s.signUp(n, signUp); status != http.StatusOK {
				s.t.Errorf("got the status %d", status)
			}
		})
	}
	senders.Wait()
	s.equal("accounts and contacts", fmt.Sprint(len(api.accounts), len(api.contacts)), "6 6")
	s.equal("keys of the contacts", api.keysOf("Ann"), 6)
	s.hasUnresolved(0)
}

// Two equal requests fail at the same time, and only one is retried.
func holdEqualRequest(s *site, api *accountsAPI, nodes []*nodetest.Node) {
	var arrived sync.WaitGroup
	var recovered atomic.Bool
	arrived.Add(len(nodes))
	s.serve("crm", "retries: 0", func(w http.ResponseWriter, r *http.Request) {
		if recovered.Load() || !strings.HasSuffix(r.URL.Path, "/contacts") {
			api.ServeHTTP(w, r)
			return
		}
		arrived.Done()
		arrived.Wait()
		w.WriteHeader(http.StatusInternalServerError)
	})
	s.deploySignUps(nodes)
	var senders sync.WaitGroup
	for _, n := range nodes {
		senders.Go(func() { s.signUp(n, signUp) })
	}
	senders.Wait()
	s.hasUnresolved(2)
	recovered.Store(true)
	s.equal("status of the retry", s.signUp(nodes[0], signUp), http.StatusOK)
	ids := s.hasUnresolved(1)
	s.resentAs(s.resendOne(messageapi.Resend{IDs: ids, Key: "held"}), "refused", 0, true)
	s.equal("contacts", len(api.contacts), 1)
	s.resentAs(s.resendOne(messageapi.Resend{IDs: ids, OverwriteNewer: true}), "done", 0, false)
	s.equal("accounts and contacts", fmt.Sprint(len(api.accounts), len(api.contacts)), "2 2")
	s.hasUnresolved(0)
}

// The first request has no run that its retry could continue.
func holdRequestOfDisabledService(s *site, api *accountsAPI, nodes []*nodetest.Node) {
	s.deploySignUps(nodes[:1])
	enable := func(isEnabled bool) {
		service, err := s.API.Call(s.t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "service", Name: s.name + ".run"})
		s.must(err)
		var spec map[string]any
		s.must(json.Unmarshal(service.Spec, &spec))
		spec["enabled"] = isEnabled
		text, err := json.Marshal(map[string]any{"kind": "service", "name": service.Name, "spec": spec})
		s.must(err)
		s.Apply(string(text))
	}
	enable(false)
	s.equal("status while disabled", s.signUp(nodes[0], signUp), http.StatusServiceUnavailable)
	enable(true)
	s.equal("status of the retry", s.signUp(nodes[0], signUp), http.StatusOK)
	ids := s.hasUnresolved(1)
	s.resentAs(s.resendOne(messageapi.Resend{IDs: ids, Key: "held"}), "refused", 0, true)
	s.equal("received", api, "[Acme] [Ann@1]")
	s.resentAs(s.resendOne(messageapi.Resend{IDs: ids, OverwriteNewer: true}), "done", 0, false)
	s.equal("received", api, "[Acme Acme] [Ann@1 Ann@2]")
}

func restartOvertakenRetry(s *site, api *accountsAPI, nodes []*nodetest.Node) {
	db := s.useDatabase("postgres")
	s.exec(db, "CREATE TABLE companies (name text PRIMARY KEY, person text)")
	table := "- {name: companies, connection: db, sql: {driver: postgres, table: companies, mode: upsert, key: [name]}, fields: [{to: name, value: company}, {to: person, value: person}]}"
	s.deploySignUps(nodes, "# between", table)
	failThenSend := func(later string) {
		api.fail("Ann", http.StatusServiceUnavailable)
		s.equal("status during the outage", s.signUp(nodes[0], signUp), http.StatusBadGateway)
		api.fail("Ann", 0)
		s.equal("status of the later request", s.signUp(nodes[1], later), http.StatusOK)
		s.equal("status of the retry", s.signUp(nodes[0], signUp), http.StatusOK)
		s.hasRows(db, "SELECT name, person FROM companies ORDER BY name", "Acme,Ann", "Bolt,Bob")
		s.hasUnresolved(0)
	}
	failThenSend(`{"company":"Bolt","person":"Bob","age":1}`)
	s.equal("after input with another key", api, "[Acme Bolt] [Bob@2 Ann@1]")
	failThenSend(`{"company":"Acme","person":"Cy","age":1}`)
	s.equal("after input with its key", api, "[Acme Bolt Acme Acme Acme] [Bob@2 Ann@1 Cy@4 Ann@5]")
}

// The first request succeeds after its sender has stopped waiting.
func TestRetryAfterTimeout(t *testing.T) {
	t.Parallel()
	s := newSiteWith(t, nodetest.Options{Settings: map[string]string{"odb": "replicated"}})
	entry := nodetest.Join(t, "entry", s.JoinToken(joinapi.CreateJoinToken{}).Token)
	if _, err := entry.API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody("entry", nodeapi.SetRotation{Rotation: odb.Draining})); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the drained node forwards requests", func() bool {
		return entry.Do(http.MethodGet, "/signalbox/ping", "").Status != http.StatusOK && entry.Do(http.MethodGet, "/unknown", "").Status == http.StatusNotFound
	})
	s.sub("direct", func(s *site) { retryAfterTimeout(s, s.Node, signUp) })
	s.sub("forwarded", func(s *site) { retryAfterTimeout(s, entry, signUp) })
	s.sub("streamed", func(s *site) { retryAfterTimeout(s, entry, signUp+strings.Repeat(" ", 100_000)) })
}

func retryAfterTimeout(s *site, n *nodetest.Node, body string) {
	api, respond := newAccountsAPI(), make(chan struct{})
	s.serve("crm", "", func(w http.ResponseWriter, r *http.Request) {
		<-respond
		api.ServeHTTP(w, r)
	})
	s.deploySignUps([]*nodetest.Node{n})
	for range 2 {
		s.giveUpOn(n, body)
	}
	close(respond)
	s.equal("status of the retry", s.signUp(n, body), http.StatusOK)
	s.equal("received", api, "[Acme] [Ann@1]")
}

// giveUpOn sends a request, and stops waiting for its response.
func (s *site) giveUpOn(n *nodetest.Node, body string) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*time.Second)
	defer cancel()
	_, err := nodetest.TryDo(ctx, http.MethodPost, n.Traffic+"/"+s.name, body, "Content-Type", "application/json")
	s.equal("the request has timed out", err != nil, true)
}

// The retry cannot find the first request, so each is a failed message.
func TestRetryWithoutTheODB(t *testing.T) {
	t.Parallel()
	s, api := newSite(t), newAccountsAPI()
	s.serve("crm", "retries: 0", api.ServeHTTP)
	s.deploySignUps([]*nodetest.Node{s.Node})
	api.fail("Acme", http.StatusInternalServerError)
	s.equal("status", s.signUp(s.Node, signUp), http.StatusBadGateway)
	first := s.hasUnresolved(1)[0]
	api.fail("Acme", 0)

	file := filepath.Join(s.Dir, "odb.sqlite")
	move := func(from, to, state string) {
		s.must(os.Rename(from, to))
		s.becomes("the ODB", state, func() (any, error) {
			status, err := s.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
			return status.ODB.State, err
		})
	}
	move(file, file+".away", "behind")
	s.equal("status of the retry", s.signUp(s.Node, signUp), http.StatusServiceUnavailable)
	move(file+".away", file, "up")

	retry := slices.DeleteFunc(s.hasUnresolved(2), func(id string) bool { return id == first })
	s.equal("the first resend", s.resendOne(messageapi.Resend{IDs: []string{first}}).Outcome, "done")
	s.equal("the second resend is held back", s.resendOne(messageapi.Resend{IDs: retry}).Held, true)
	s.equal("received", api, "[Acme] [Ann@1]")
}

func TestRetryAfterKill(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	t.Run("second", func(t *testing.T) {
		s, api := retryAfterKill(t, "Ann")
		s.equal("received", api, "[Acme] [Ann@1 Ann@1]")
		s.equal("keys of the interrupted request", api.keysOf("Ann"), 1)
	})
	t.Run("first", func(t *testing.T) {
		s, api := retryAfterKill(t, "Acme")
		s.equal("keys of the interrupted request", api.keysOf("Acme"), 1)
	})
}

// retryAfterKill kills the node during the request with a name, and repeats the sender's request.
func retryAfterKill(t *testing.T, interrupted string) (*site, *accountsAPI) {
	t.Helper()
	binary, dir := kittest.Binary(t), testkit.DataDir(t)
	up := func() (*nodetest.Process, *site) {
		p := nodetest.Up(t, binary, dir)
		info := node.Info{Dir: dir, Traffic: p.Traffic, Control: p.Control, CA: p.CA, Token: p.Token}
		return p, siteOf(t, &nodetest.Node{T: t, API: p.API, Info: info})
	}
	process, first := up()
	api, kill := newAccountsAPI(), sync.OnceFunc(process.Kill)
	api.observe = func(name string) {
		if name == interrupted {
			kill()
		}
	}
	first.serve("crm", "", api.ServeHTTP)
	first.deploySignUps([]*nodetest.Node{first.Node})
	_, err := nodetest.TryDo(t.Context(), http.MethodPost, first.Traffic+"/"+first.name, signUp, "Content-Type", "application/json")
	first.equal("the request has no response", err != nil, true)

	_, s := up()
	s.name = first.name
	s.equal("status of the retry", s.signUp(s.Node, signUp), http.StatusOK)
	return s, api
}
