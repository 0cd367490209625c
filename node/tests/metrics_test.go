package tests_test

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil/promlint"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/supportapi"
)

// measured has something of all that is counted.
const measured = `kind: channel
name: hello
spec: {method: POST, path: /hello, service: hello.say}
---
kind: outgoing
name: far
spec: {type: http, url: "http://127.0.0.1:1", allow: [127.0.0.0/8]}
---
kind: job
name: often
spec: {service: far.call, interval: 1s}
`

// released are names that stay although Prometheus' conventions want others; the docs say what
// to take in their place.
var released = map[string]bool{"signalbox_certificate_end_seconds": true}

var (
	queried   = regexp.MustCompile(`\b(?:signalbox|process|go)_[a-z0-9_]+`)
	grouped   = regexp.MustCompile(`by \(([^)]*)\)`)
	published = regexp.MustCompile(`(?m)^([a-z_0-9]+)(?:\{(.*)\})? `)
)

// TestMetrics holds /metrics to Prometheus' conventions, and the dashboard to what is there:
// each metric and each label of its queries.
func TestMetrics(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	ca := testkit.Issue(t, nil, testkit.Wanted{Subject: "Root", CA: true})
	box := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"127.0.0.1"}})
	pem, err := json.Marshal(box.PKCS + box.Cert)
	if err != nil {
		t.Fatal(err)
	}
	n.Deploy("hello", nodetest.Hello)
	n.Deploy("far", `import { service } from "@signalbox/sdk";
export const s = service({ name: "far.call", handle(ctx) { return ctx.conn.http("far").get("/").json; } });
`)
	n.Apply(measured)
	n.Do(http.MethodPost, "/hello", `{"name":"Ada"}`)
	n.Apply("kind: certificate\nname: box\nspec: {certificate: " + string(pem) + "}\n")
	var text []byte
	nodetest.Eventually(t, func() error { // until a run of the job has ended
		if text, err = n.API.Metrics(t.Context()); err == nil && !bytes.Contains(text, []byte("signalbox_scheduler_runs_total{")) {
			err = errors.New("no run is counted yet")
		}
		if err != nil {
			return err
		}
		return checkDashboard(t, string(text))
	})
	faults, err := promlint.New(bytes.NewReader(text)).Lint()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range faults {
		if strings.HasPrefix(f.Metric, "signalbox_") && !released[f.Metric] {
			t.Errorf("%s: %s", f.Metric, f.Text)
		}
	}
}

// checkDashboard holds each query of the dashboard to what /metrics has.
func checkDashboard(t *testing.T, metrics string) (missing error) {
	t.Helper()
	there := map[string]bool{"instance": true, "le": true}
	for _, m := range published.FindAllStringSubmatch(metrics, -1) {
		there[m[1]] = true
		for label := range strings.SplitSeq(m[2], ",") {
			name, _, _ := strings.Cut(label, "=")
			there[name] = true
		}
	}
	for line := range strings.Lines(metrics) { // counters without any value yet
		if name, ok := strings.CutPrefix(line, "# TYPE "); ok {
			there[strings.Fields(name)[0]] = true
		}
	}
	file, err := os.ReadFile("../../build/grafana/signalbox.json")
	if err != nil {
		t.Fatal(err)
	}
	var board struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	if err := json.Unmarshal(file, &board); err != nil {
		t.Fatal(err)
	}
	queries := 0
	for _, p := range board.Panels {
		for _, q := range p.Targets {
			queries++
			names := queried.FindAllString(q.Expr, -1)
			for _, by := range grouped.FindAllStringSubmatch(q.Expr, -1) {
				names = append(names, strings.Split(by[1], ", ")...)
			}
			for _, name := range names {
				if !there[name] {
					missing = errors.Join(missing, fmt.Errorf("the panel %q asks for %s, which /metrics does not have", p.Title, name))
				}
			}
		}
	}
	if queries < 20 {
		t.Fatalf("the dashboard has %d queries", queries)
	}
	return missing
}

// TestSupportBundle plants secrets of every kind in the configuration and in what is logged,
// and looks for them in the unpacked bundle.
func TestSupportBundle(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"log_level": "debug"}})
	n.Apply(fmt.Sprintf(hushed, "/nowhere/secret"))
	n.Deploy("talk", `import { service, t } from "@signalbox/sdk";
export const say = service({
  name: "talk.say", input: t.object({ card: t.string() }),
  handle(ctx) {
    ctx.log.error("far side refused postgres://u:hush-log-1@db/x with Authorization: Bearer hush-log-2", { password: "hush-log-3", dsn: "host=db password=hush-log-4" });
    throw new Error("connect amqp://u:hush-log-5@mq failed");
  },
});
`)
	_, _ = n.API.Invoke(t.Context(), "talk.say", json.RawMessage(`{"card":"hush-content-6"}`), "")
	n.Do(http.MethodPost, "/c?api_key=hush-query-7", `{}`, "Authorization", "Bearer hush-header-8")
	text, err := n.API.Fetch(t.Context(), supportapi.Support, supportapi.BundleInput{})
	if err != nil {
		t.Fatal(err)
	}
	bundle, err := zip.NewReader(bytes.NewReader(text), int64(len(text)))
	if err != nil {
		t.Fatal(err)
	}
	all := ""
	for _, f := range bundle.File {
		r, err := f.Open()
		if err != nil {
			t.Fatal(err)
		}
		content, err := io.ReadAll(r)
		if err != nil || len(content) == 0 {
			t.Errorf("%s: %d bytes, %v", f.Name, len(content), err)
		}
		if strings.HasSuffix(f.Name, ".json") && !json.Valid(content) {
			t.Errorf("%s is no JSON: %.300s", f.Name, content)
		}
		all += "\n" + f.Name + "\n" + string(content)
	}
	for _, secret := range []string{"hush-", "sealed:o1.", n.Token} {
		if i := strings.Index(all, secret); i >= 0 {
			t.Errorf("the bundle has %s: %.400s", secret, all[max(0, i-200):])
		}
	}
	for _, want := range []string{
		"/system.json", "/metrics.txt", "/goroutines.txt", "logs.jsonl", "configuration.yaml", "messages.json", "kind: outgoing", "far side refused", `"revision"`,
	} {
		if !strings.Contains(all, want) {
			t.Errorf("the bundle lacks %s", want)
		}
	}
	if strings.Contains(all, "errors.txt") {
		t.Errorf("parts are missing: %.500s", all[strings.Index(all, "errors.txt"):])
	}
}
