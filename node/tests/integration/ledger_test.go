package integration_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/statusapi"
)

// stockAPI rejects the quantity 0, and records what it accepts.
type stockAPI struct {
	mu       sync.Mutex
	accepted []string
	status   func(sku string) int // 0 accepts; can be nil
	outage   atomic.Int64         // the number of further requests and pings that get 503
}

func (a *stockAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var item struct {
		SKU string `json:"sku"`
		Qty int    `json:"qty"`
	}
	if a.outage.Add(-1) >= 0 {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	if json.NewDecoder(r.Body).Decode(&item) != nil { // a ping
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	status := 0
	if item.Qty == 0 {
		status = http.StatusUnprocessableEntity
	} else if a.status != nil {
		status = a.status(item.SKU)
	}
	if status == 0 {
		a.accepted = append(a.accepted, fmt.Sprint(item.SKU, "=", item.Qty))
	}
	w.WriteHeader(cmp.Or(status, http.StatusCreated))
}

func (a *stockAPI) String() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return strings.Join(a.accepted, " ")
}

func (s *site) deployStock(name string, status func(string) int, replacements ...string) *stockAPI {
	partner := &stockAPI{status: status}
	server := httptest.NewServer(partner)
	s.t.Cleanup(server.Close)
	s.connect(name+".api", "url: %q, retries: 0", server.URL)
	s.deploy("ledger", append(replacements, "NAME", name)...)
	return partner
}

// stockFrom returns the replacements for a source of JSON.
func stockFrom(source string) []string {
	return []string{"channel: {", source + " #", "format: csv", "format: json"}
}

// failsOnce responds with status to the first request for each article but A.
func failsOnce(status int) func(string) int {
	seen := map[string]bool{"A": true}
	return func(sku string) int {
		if seen[sku] {
			return 0
		}
		seen[sku] = true
		return status
	}
}

func (s *site) becomes(what, want string, read func() (any, error)) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		got, err := read()
		if err == nil && fmt.Sprint(got) != want {
			err = fmt.Errorf("%s: got %v; want %s", what, got, want)
		}
		return err
	})
}

// totals waits for the total counts, the number of runs, and the number of unresolved records and messages.
func (s *site) totals(want string) {
	s.t.Helper()
	s.becomes("totals", want, func() (any, error) {
		a, err := s.API.Call(s.t.Context(), integrationapi.ListIntegrationRuns, wire.Name{Name: s.name})
		page, listErr := s.API.Call(s.t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Service: s.name + ".run", Unresolved: true})
		total := fmt.Sprintf("{%d %d %d %d}", a.Total.Read, a.Total.Written, a.Total.Skipped, a.Total.Rejected)
		return fmt.Sprintf("%s runs=%d records=%d messages=%d", total, len(a.Runs), a.Unresolved, len(page.Items)), cmp.Or(err, listErr)
	})
}

func (s *site) timeline(key, want string) (found messageapi.Timeline) {
	s.t.Helper()
	s.becomes("timeline of "+key, want, func() (_ any, err error) {
		found, err = s.API.Call(s.t.Context(), messageapi.MessageTimeline, messageapi.MessageTimelineInput{Key: key})
		var steps []string
		for _, m := range found.Messages {
			steps = append(steps, cmp.Or(m.Records, m.Outcome))
		}
		return strings.Join(steps, " "), err
	})
	return found
}

func (s *site) findings(want string) {
	s.t.Helper()
	s.becomes("findings", want, func() (any, error) {
		status, err := s.API.Call(s.t.Context(), statusapi.GetStatus, wire.None{})
		if err != nil {
			return nil, err
		}
		var found []string
		for _, f := range status.Health.Findings {
			if f.Name == s.name+".run" && f.Condition == healthapi.ConditionUnresolved {
				found = append(found, fmt.Sprint("unresolved: ", f.Value))
			} else if f.Name == s.name+".run" && f.Condition == healthapi.ConditionInputChanged {
				found = append(found, strings.Split(f.Detail, ";")[0])
			}
		}
		return strings.Join(found, ", "), nil
	})
}

// analyze opens a stored input in the editor.
func (s *site) analyze(id string) (out integrationapi.Analysis) {
	s.t.Helper()
	opened := kittest.Must(s.API.Call(s.t.Context(), integrationapi.OpenIntegration, wire.Name{Name: s.name}))(s.t)
	out = kittest.Must(s.API.Call(s.t.Context(), integrationapi.AnalyzeSample, wire.WithBody(integrationapi.AnalyzeRequest{Model: opened.Model, Sample: integrationapi.Sample{Message: id}})))(s.t)
	return out
}

func TestLedger(t *testing.T) {
	t.Parallel()
	s := newSiteWith(t, nodetest.Options{Settings: map[string]string{"odb": "replicated"}})
	other := nodetest.Join(t, "second", s.JoinToken(joinapi.CreateJoinToken{}).Token)
	s.sub("rejected records", func(s *site) { testRejectedRecords(s, other) })
	s.sub("corrected file", testCorrectedFile)
	s.sub("changed input", testChangedInput)
	s.sub("stop at a checkpoint", testStopAtCheckpoint)
	s.sub("redaction", testRedactedRecord)
	s.sub("progress uses no attempt", func(s *site) {
		partner := s.deployStock("flaky", failsOnce(http.StatusInternalServerError))
		s.drop("a.csv", "sku;qty\nA;1\nB;2\nC;3\n")
		s.totals("{3 3 0 0} runs=1 records=0 messages=0")
		s.equal("accepted", partner, "A=1 B=2 C=3")
	})
	s.sub("outage and throttling", func(s *site) {
		partner := s.deployStock("busy", failsOnce(http.StatusTooManyRequests))
		partner.outage.Store(3)
		s.drop("a.csv", "sku;qty\nA;1\nB;2\n")
		s.totals("{2 2 0 0} runs=1 records=0 messages=0")
		s.equal("accepted", partner, "A=1 B=2")
	})
	s.sub("job", func(s *site) {
		partner := s.deployStock("nightly", failsOnce(http.StatusInternalServerError),
			stockFrom(`job: {interval: 1h, retries: 0, start: '2099-01-01 00:00', payload: [{sku: A, qty: 1}, {sku: A, qty: 0}, {sku: B, qty: 2}]}`)...)
		s.runJob()
		s.await(integrationapi.RunDone)
		s.totals("{3 2 0 1} runs=1 records=1 messages=1")
		s.resend(s.rejected(2, "422"), `{"sku":"A","qty":5}`)
		s.totals("{3 3 0 0} runs=1 records=0 messages=0")
		s.equal("accepted", partner, "A=1 B=2 A=5")
	})
	s.sub("corrected message", func(s *site) {
		partner := s.deployStock("hook", nil, append(stockFrom("channel: {path: /hook, method: POST, async: true}"), "keys:", "on_invalid: fail\nkeys:")...)
		s.post(`[{"sku":"L1","qty":1},{"sku":"L2","qty":0},{"sku":"L3","qty":3}]`)
		s.resend(s.deadLetter(), `[{"sku":"L3","qty":3},{"sku":"L1","qty":1}]`)
		s.equal("accepted", partner, "L1=1 L3=3")
		s.totals("{2 2 0 0} runs=1 records=0 messages=0")
		s.timeline("L2", "rejected")
		s.timeline("L3", "unprocessed written")
	})
}

func testRejectedRecords(s *site, other *nodetest.Node) {
	ctx, partner := s.t.Context(), s.deployStock("mixed", nil)
	var skipped strings.Builder
	for i := range 2100 {
		fmt.Fprintf(&skipped, "S%d;none\n", i)
	}
	s.drop("a.csv", "sku;qty\nD1;1\nD2;n/a\nD3;0\nD4\n"+skipped.String())
	s.done(1, 2100, 3)
	s.timeline("D1", "written")
	s.timeline("S2099", "skipped")
	if m := s.timeline("D2", "rejected").Messages[0]; !strings.HasPrefix(m.Error, "a.csv, line 3, targets.api: ") || m.State != messageapi.MessageFailed {
		s.t.Errorf("got %+v", m)
	}
	var lines []int
	for in, more := (integrationapi.ListRejectedRecordsInput{Name: s.name, Limit: 2}), true; more; {
		page, err := other.API.Call(ctx, integrationapi.ListRejectedRecords, in)
		s.must(err)
		for _, r := range page.Items {
			lines = append(lines, r.Line)
		}
		in.After, more = page.Next, page.Next != ""
	}
	s.equal("lines", lines, "[5 4 3]")
	s.equal("the editor has the record", strings.Contains(s.analyze(s.rejected(3, "n/a")).Records, "D2"), true)

	s.Apply(`{kind: channel, name: mixed, spec: {transport: file, connection: mixed, service: mixed.run, enabled: false}}`)
	for rotation := (keyapi.Rotation{}); !rotation.Finished; {
		var err error
		rotation, err = s.API.Call(ctx, keyapi.RotateKeysOp, wire.WithBody(keyapi.RotateKeys{Key: rotation.Key}))
		s.must(err)
	}
	again, err := other.API.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{s.rejected(3, "n/a")}, Input: new(`{"sku":"D2","qty":"0"}`)}))
	s.must(err)
	s.equal("a wrong correction", again.Items[0].Outcome, "refused")
	s.totals("{2104 1 2100 3} runs=1 records=3 messages=3")
	s.findings("unresolved: 3")

	var resends sync.WaitGroup
	correction := messageapi.Resend{IDs: []string{s.rejected(3, "422")}, Input: new(`{"sku":"D2","qty":"2"}`)}
	for _, n := range []*nodetest.Node{s.Node, other} {
		resends.Go(func() {
			if _, err := n.API.Call(ctx, messageapi.ResendMessages, wire.WithBody(correction)); err != nil {
				s.t.Error(err)
			}
		})
	}
	resends.Wait()
	_, err = s.API.Call(ctx, messageapi.DiscardMessages, wire.WithBody(messageapi.Discard{IDs: []string{s.rejected(4, "422")}}))
	s.must(err)
	s.resend(s.deadLetter(), `{"sku":"D4","qty":"none"}`)
	s.totals("{2104 2 2101 1} runs=1 records=0 messages=0")
	for _, m := range s.timeline("D2", "rejected refused done").Messages {
		again, err = s.API.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{m.ID}, Key: "again"}))
		s.must(err)
		s.equal("a resend of a resolved record", again.Items[0].Outcome, "skipped")
	}
	s.equal("accepted", partner, "D1=1 D2=2")
	metrics, err := s.API.Metrics(ctx)
	s.must(err)
	s.equal("metric", strings.Contains(string(metrics), `signalbox_integration_records_total{integration="mixed",outcome="rejected"} 3`), true)
	s.equal("discarded", s.timeline("D3", "rejected").Messages[0].State, messageapi.MessageResolved)
}

// correctFile edits the failed file a.csv in place, and resends it.
func (s *site) correctFile(content string) {
	s.t.Helper()
	path := filepath.Join(s.in, "failed", "a.csv")
	testkit.Succeeds(s.t, func() error { _, err := os.Stat(path); return err })
	s.must(os.WriteFile(path, []byte(content), 0o600))
	page, err := s.API.Call(s.t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: s.name, Unresolved: true})
	s.must(err)
	s.resend(slices.DeleteFunc(page.Items, func(m messageapi.Message) bool { return m.Records != "" })[0].ID, "")
}

func testCorrectedFile(s *site) {
	partner := s.deployStock("edited", func(sku string) int { return map[string]int{"BAD": http.StatusInternalServerError}[sku] })
	filler := strings.Repeat("F;none\n", 1000)
	s.drop("a.csv", "sku;qty\nE1;1\nE2;x\nE3;y\n"+filler+"BAD;4\n")
	s.correctFile("sku;qty\nE1;1\nE2;x\n" + filler + "E4;4\n")
	s.await(integrationapi.RunDone)
	s.equal("accepted", partner, "E1=1 E4=4")
	s.timeline("E1", "written")
	page, err := s.API.Call(s.t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Key: "E1"})
	s.must(err)
	s.equal("entries in the list", len(page.Items), 1)
	s.totals("{1003 2 1000 1} runs=1 records=2 messages=2")
	for _, r := range s.rejections() {
		s.equal(r.Reason, strings.Contains(r.Reason, "no longer contained"), r.Line == 4)
	}
}

func testChangedInput(s *site) {
	partner := s.deployStock("renamed", nil)
	s.drop("a.csv", "sku;amount\nR1;1\n")
	s.failed("qty")
	s.findings("unresolved: 1, missing: qty")
	activity, err := s.API.Call(s.t.Context(), integrationapi.ListIntegrationRuns, wire.Name{Name: s.name})
	s.must(err)
	s.equal("new fields", s.analyze(activity.Changed.Input).Added, "[amount]")
	s.equal("not searched", s.timeline("R1", "unprocessed").Scope.FailedFiles, "[renamed/a.csv]")
	s.correctFile("sku;qty\nR1;1\n")
	s.findings("")
	s.equal("accepted", partner, "R1=1")
}

func testStopAtCheckpoint(s *site) {
	var started atomic.Bool
	enable := func(enabled bool) {
		d, err := s.API.Call(s.t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: s.name})
		s.must(err)
		var spec map[string]any
		s.must(json.Unmarshal(d.Spec, &spec))
		spec["enabled"] = enabled
		text, err := json.Marshal(map[string]any{"kind": "channel", "name": s.name, "spec": spec})
		s.must(err)
		s.Apply(string(text))
	}
	proceed := make(chan struct{})
	partner := s.deployStock("stopped", func(string) int {
		started.Store(true)
		select {
		case <-proceed:
		case <-s.t.Context().Done():
		}
		return 0
	})
	s.drop("a.csv", "sku;qty\nA;1\nB;2\nC;3\n")
	s.becomes("the first request", "true", func() (any, error) { return started.Load(), nil })
	enable(false)
	close(proceed)
	s.await(integrationapi.RunInterrupted)
	s.equal("accepted before the stop", partner, "A=1")
	enable(true)
	s.totals("{3 3 0 0} runs=1 records=0 messages=0")
	s.equal("accepted", partner, "A=1 B=2 C=3")
}

func testRedactedRecord(s *site) {
	s.deployStock("private", nil, "messages: {}", "messages: {redact: [qty]}")
	s.drop("a.csv", "sku;qty\nP1;1\nP2;hush\nP3;hush;more\n")
	s.done(1, 0, 2)
	for _, r := range s.rejections() {
		content, err := s.API.Call(s.t.Context(), messageapi.GetMessageContent, wire.ID{ID: r.ID})
		if s.must(err); strings.Contains(fmt.Sprint(r.Reason, content.Input), "hush") || content.Metadata != nil {
			s.t.Errorf("got %+v with %+v", r, content.Input)
		}
	}
}
