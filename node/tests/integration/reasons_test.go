package integration_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/logapi"
	"signalbox.internal/node/wire/messageapi"
)

// hides checks everything that describes the last run and the unresolved messages.
func (s *site) hides(secret, unresolved string) {
	s.t.Helper()
	ctx := s.t.Context()
	check := func(shown any, err error) {
		s.t.Helper()
		s.must(err)
		text, err := json.Marshal(shown)
		if s.must(err); strings.Contains(string(text), secret) {
			s.t.Errorf("%q is visible in %s", secret, text)
		}
	}
	s.becomes("unresolved", unresolved, func() (any, error) {
		page, err := s.API.Call(ctx, messageapi.ListMessages, messageapi.MessageQuery{Service: s.name + ".run", Unresolved: true})
		check(page, err)
		for _, m := range page.Items {
			check(s.tryResend(m.ID, messageapi.Resend{DryRun: true, Edit: true}), nil)
		}
		return len(page.Items), nil
	})
	check(s.last, nil)
	for _, r := range s.rejections() {
		check(r, nil)
		check(s.API.Call(ctx, messageapi.GetMessageContent, wire.ID{ID: r.ID}))
	}
	check(s.API.Call(ctx, messageapi.GetTrace, messageapi.TraceInput{CID: s.last.CID}))
	check(s.API.Call(ctx, messageapi.MessageTimeline, messageapi.MessageTimelineInput{Key: "B"}))
	check(s.API.Call(ctx, logapi.Logs, logapi.Input{}))
}

func TestReasons(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	echo := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusUnprocessableEntity)
		_, _ = io.Copy(w, r.Body)
	}))
	t.Cleanup(echo.Close)
	s.connect("echo", "url: %q", echo.URL)
	db := s.useDatabase("sqlite")
	s.exec(db, "CREATE TABLE stock (sku text, qty text)", "CREATE TRIGGER quote BEFORE INSERT ON stock BEGIN SELECT RAISE(ABORT, 'hush is taken'); END")
	const redact, post = "messages: {redact: [qty]}", "http: {method: POST, path: /stock}"
	for name, c := range map[string]struct {
		settings, file, reason string
		changes                []string
	}{
		"invalid":    {redact, "sku,qty\nA,hush1\nB,hush2\n", "qty: … is not a number", nil},
		"nocontent":  {"messages: {content: none}", "sku,qty\nB,hush\n", "qty: … is not a number", nil},
		"headerless": {redact, "A,hush\nB,1\n", `no column "sku"`, nil},
		"unreadable": {redact, "hush,hush\nB,1\n", "cannot read the input", nil},
		"response":   {redact, "sku,qty\nB,hush\n", "returned 422", []string{", type: integer}", "}\n      - {to: params.id, value: qty}", "/stock", "'/{id}'"}},
		"database": {redact, "sku,qty\nB,hush\n", "sql_failed", []string{
			"NAME.api", "db", ", type: integer", "", "json.", "", post, "sql: {driver: sqlite, table: stock, mode: insert}",
		}},
	} {
		s.sub(name, func(s *site) {
			s.deploy("ledger", append(c.changes, "NAME.api", "echo", "NAME", name, "messages: {}", c.settings)...)
			s.drop("a.csv", c.file)
			s.failed(c.reason)
			s.hides("hush", "1")
		})
	}
	s.sub("keys and shifted columns", func(s *site) {
		s.deployStock("shifted", nil, "messages: {}", redact, "{sku: sku}", "{sku: sku, amount: qty}")
		s.drop("a.csv", "sku,qty\nA,1\nB,hush\nhush,2,2\n")
		s.done(1, 0, 2)
		s.rejected(4, "has 3 fields instead of 2")
		s.hides("hush", "2")
	})
	s.sub("empty group key", func(s *site) {
		partner := s.deployStock("groups", nil, "filter: {field: qty, is: not_equal, value: none}", "group: {by: sku, totals: [{name: sum, op: sum, from: qty}]}")
		s.drop("a.csv", "sku,qty\nA,1\n,3\n ,4\n")
		s.failed("line 3: the group key is empty")
		s.drop("b.csv", "sku,qty\nB,2\nC,x\n")
		s.done(1, 0, 1)
		s.equal("delivered", partner, "B=2")
		got := s.tryResend(s.rejected(3, "x"), messageapi.Resend{DryRun: true, Edit: true})
		s.equal("position", strings.Split(got.Message.Error, ":")[0], "b.csv, line 3, step 1")
	})
	s.sub("NUL in a preview for PostgreSQL", func(s *site) {
		m, err := generate.Parse([]byte(s.read("testdata", "stock.yaml")))
		s.must(err)
		sample := &integrationapi.Sample{Records: `[{"sku":"a\u0000b","qty":"1","unit":"pc"}]`}
		out := kittest.Must(json.Marshal(kittest.Must(s.API.Call(s.t.Context(), integrationapi.PreviewIntegration, wire.WithBody(integrationapi.PreviewRequest{Model: m, Sample: sample})))(s.t)))(s.t)
		if !strings.Contains(string(out), "sku contains a NUL") {
			s.t.Errorf("got %s; want a rejection", out)
		}
	})
}
