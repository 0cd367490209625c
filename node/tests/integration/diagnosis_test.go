package integration_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/messageapi"
)

func describeCause(c *base.Cause) string {
	if c == nil {
		return "no cause"
	}
	return fmt.Sprint(c.Code, " ", c.Params)
}

func TestFailuresNameTheirPartner(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	for name, status := range map[string]int{"broken": http.StatusInternalServerError, "strict": http.StatusUnprocessableEntity} {
		partner := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "no", status) }))
		t.Cleanup(partner.Close)
		s.connect(name, "url: %q", partner.URL)
	}
	s.sub("server error", func(s *site) {
		const want = "server_error map[connection:broken status:500]"
		s.deploy("ledger", "NAME.api", "broken", "NAME", "outage")
		s.drop("a.csv", "sku,qty\nA,1\n")
		s.failed("returned 500")
		s.equal("run", describeCause(s.last.Diagnosis), want)
		s.becomes("message", want, func() (any, error) {
			page, err := s.API.Call(s.t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Service: "outage.run"})
			if err != nil || len(page.Items) == 0 {
				return "no message", err
			}
			return describeCause(page.Items[0].Diagnosis), nil
		})
	})
	s.sub("rejected by an API", func(s *site) {
		s.deploy("ledger", "NAME.api", "strict", "NAME", "refusal")
		s.drop("a.csv", "sku,qty\nA,1\n")
		s.failed("returned 422")
		cause := s.last.Rejection.Cause
		s.equal("partner and status", cause.Params["connection"]+" "+cause.Params["status"], "strict 422")
		s.equal("keys", fmt.Sprint(s.last.Keys), "[{sku A}]")
	})
	s.sub("check constraint", func(s *site) {
		s.exec(s.useDatabase("sqlite"), "CREATE TABLE stock (sku text, qty integer CONSTRAINT in_stock CHECK (qty > 0))")
		s.deploy("ledger", "NAME.api", "db", "json.", "", "http: {method: POST, path: /stock}", "sql: {driver: sqlite, table: stock, mode: insert}", "NAME", "rules")
		s.drop("a.csv", "sku,qty\nA,1\nB,0\n")
		s.done(1, 0, 1)
		cause := s.rejections()[0].Cause
		s.equal("constraint", cause.Code+" "+cause.Params["connection"]+" "+cause.Params["constraint"], "check_failed db in_stock")
	})
}
