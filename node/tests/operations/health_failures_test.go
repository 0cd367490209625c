package operations_test

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/statusapi"
)

func TestFailingService(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{})
	n.Deploy("work", services)
	n.Apply(workChannel)
	post(t, n, 20, "/work", `{not json`, http.StatusBadRequest)
	post(t, n, 4, "/work", `{"fail":true}`, http.StatusInternalServerError)
	expect(t, n, healthapi.HealthWarning, "unresolved service/work") // four failures are not a rate

	post(t, n, 27, "/work", `{"fail":true}`, http.StatusInternalServerError)
	expectValue(t, n, "unresolved", 31)
	h := expect(t, n, healthapi.HealthCritical, "error-rate service/work", "unresolved service/work")
	if f := h.Findings[0]; f.Value != 100 || !strings.HasPrefix(f.Message, "31 of 31 calls") || !strings.Contains(f.Detail, "boom") || f.ForSeconds != 60 {
		t.Errorf("the error rate is %+v", f)
	}
	if s := kittest.Must(n.API.Call(t.Context(), statusapi.GetStatus, wire.None{}))(t); s.Problems != 0 || !s.Level {
		t.Errorf("problems is %d and level %t; findings must not affect them", s.Problems, s.Level)
	}
	metrics := string(kittest.Must(n.API.Metrics(t.Context()))(t))
	for _, want := range []string{"signalbox_health_state 2", `signalbox_health_findings{rule="error-rate",severity="critical"} 1`, `signalbox_health_findings{rule="job-failed",severity="warning"} 0`} {
		if !strings.Contains(metrics, want+"\n") {
			t.Errorf("the metrics lack %s", want)
		}
	}

	post(t, n, 10, "/work", `{}`, http.StatusOK)
	discardAll(t, n)
	if recovered := expect(t, n, healthapi.HealthOK); !recovered.Since.After(h.Since) {
		t.Errorf("healthy since %v, but critical since %v", recovered.Since, h.Since)
	}
}

func TestChannelFailuresWithoutAFailedService(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{})
	n.Deploy("work", `import { service } from "@signalbox/sdk";
export const work = service({ name: "work", handle(ctx) { ctx.respond({ status: 503 }); return {}; } });`)
	n.Apply(workChannel + "---\nkind: alert\nname: unresolved\nspec: {condition: unresolved, enabled: false}\n")
	post(t, n, 5, "/work", `{}`, http.StatusServiceUnavailable)
	expect(t, n, healthapi.HealthCritical, "error-rate channel/work")
}

// The calls that a connection fails are part of its incident, during the outage and after it.
func TestConnectionDown(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{})
	n.Deploy("work", `import { service } from "@signalbox/sdk";
export const work = service({ name: "work", handle(ctx) { ctx.conn.http("partner").get("/"); return {}; } });`)
	n.Apply(workChannel)
	if f := expect(t, n, healthapi.HealthWarning, "connection-missing service/work").Findings[0]; !strings.Contains(f.Detail, `"partner" does not exist`) {
		t.Errorf("the finding is %+v", f)
	}

	address := testkit.Address(t)
	n.Apply(fmt.Sprintf("kind: outgoing\nname: partner\nspec: {type: http, url: 'http://%s', allow: [127.0.0.1/32], ping_every: 1s, breaker: {open_for: 1s}}\n", address))
	first := expect(t, n, healthapi.HealthCritical, "connection-down outgoing/partner").Findings[0]
	for range 8 {
		n.Do(http.MethodPost, "/work", `{}`)
	}
	expectValue(t, n, "unresolved", 8)
	f := expect(t, n, healthapi.HealthCritical, "connection-down outgoing/partner", "unresolved service/work").Findings[0]
	if !f.Since.Equal(first.Since) || f.ForSeconds != 30 || f.Detail == "" {
		t.Errorf("the finding was %+v and is %+v", first, f)
	}

	partner := &httptest.Server{Listener: kittest.Must(net.Listen("tcp", address))(t), Config: &http.Server{Handler: http.NotFoundHandler()}} //nolint:noctx // a test server
	partner.Start()
	t.Cleanup(partner.Close)
	expect(t, n, healthapi.HealthWarning, "unresolved service/work")
	if c := kittest.Must(n.API.List(t.Context(), statusapi.ListConnections, statusapi.ListConnectionsInput{}))(t)[0]; c.State != "up" || c.ErrorAt.IsZero() || c.ErrorAt.After(c.Since) {
		t.Errorf("the recovered connection is %+v", c)
	}
}

// A successful health check does not end the incident while the circuit breaker rejects calls.
func TestOpenCircuitBreaker(t *testing.T) {
	partner := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/orders" {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(partner.Close)
	n := startHealthNode(t, nodetest.Options{})
	n.Apply(fmt.Sprintf("kind: outgoing\nname: partner\nspec: {type: http, url: '%s', allow: [127.0.0.1/32], ping_every: 1s, breaker: {failures: 1, open_for: 1h}}\n", partner.URL))
	n.Deploy("work", `import { service } from "@signalbox/sdk";
export const work = service({ name: "work", handle(ctx) { ctx.conn.http("partner").post("/orders"); return {}; } });`)
	n.Apply(workChannel)
	n.Do(http.MethodPost, "/work", `{}`)
	testkit.Eventually(t, "a health check succeeds", func() bool {
		c := kittest.Must(n.API.List(t.Context(), statusapi.ListConnections, statusapi.ListConnectionsInput{}))(t)[0]
		return c.State == "up" && !c.ErrorAt.IsZero()
	})
	for range 8 {
		n.Do(http.MethodPost, "/work", `{}`)
	}
	expectValue(t, n, "unresolved", 8)
	f := expect(t, n, healthapi.HealthCritical, "connection-down outgoing/partner", "unresolved service/work").Findings[0]
	if !strings.Contains(f.Detail, "circuit breaker is open") {
		t.Errorf("the finding is %+v", f)
	}
}

func TestFailedJob(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{})
	n.Deploy("work", services)
	n.Apply("kind: job\nname: nightly\nspec: {service: report, at: '2999-01-01 00:00', overlap: queue}\n")
	for range 6 {
		kittest.Must(n.API.Call(t.Context(), jobapi.RunJobOp, wire.WithNameAndBody("nightly", jobapi.RunJob{Payload: json.RawMessage(`{"fail":true}`)})))(t)
	}
	expectValue(t, n, "job-failed", 6)
	if f := expect(t, n, healthapi.HealthWarning, "job-failed job/nightly", "unresolved service/report").Findings[0]; !strings.Contains(f.Detail, "no data") || strings.Contains(f.Detail, "the service failed") {
		t.Errorf("the finding is %+v", f)
	}

	// Resuming resets the count, but is not a recovery.
	kittest.Must(n.API.Call(t.Context(), jobapi.PauseJob, wire.WithNameAndBody("nightly", jobapi.PauseJobs{})))(t)
	kittest.Must(n.API.Call(t.Context(), jobapi.ResumeJob, wire.Name{Name: "nightly"}))(t)
	expectValue(t, n, "job-failed", 1)
	kittest.Must(n.API.Call(t.Context(), jobapi.RunJobOp, wire.WithNameAndBody("nightly", jobapi.RunJob{})))(t)
	expect(t, n, healthapi.HealthWarning, "unresolved service/report")
}

func TestLateJob(t *testing.T) {
	const job = "kind: job\nname: tick\nspec: {service: report, interval: 1s}\n---\nkind: alert\nname: job-late\nspec: {condition: job_late, threshold: 1}\n"
	for name, roles := range map[string]string{"no scheduler": "server,balancer", "no worker": "scheduler,balancer"} {
		t.Run(name, func(t *testing.T) {
			n := startHealthNode(t, nodetest.Options{Settings: map[string]string{"roles": roles}})
			n.Deploy("work", services)
			n.Apply(job)
			expect(t, n, healthapi.HealthWarning, "job-late job/tick")
			kittest.Must(n.API.Call(t.Context(), jobapi.PauseJob, wire.WithNameAndBody("tick", jobapi.PauseJobs{})))(t)
			expect(t, n, healthapi.HealthOK)
		})
	}
}
