package integration_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/tests/kittest"
)

const articleRequests = `connection: api, http: {method: POST, path: /articles}, fields: [{to: json.sku, value: sku}, {to: json.name, value: name},
  {to: json.qty, value: qty, type: integer}, {to: json.price, value: price, type: decimal}, {to: json.day, value: day, type: date},
  {to: json.worth, value: $worth, type: decimal}]`

const articleRows = `connection: db, sql: {driver: postgres, table: stock, mode: upsert, key: sku}, fields: [{to: sku, value: sku}, {to: name, value: name},
  {to: qty, value: qty, type: integer, declared: integer}, {to: price, value: price, type: decimal, declared: 'numeric(10,2)'},
  {to: day, value: day, type: date, declared: date}, {to: worth, value: $worth, type: decimal, declared: 'numeric(14,2)'}]`

// articleModel returns an integration with a filter and a computed value.
func articleModel(name, source, target string) string {
	const steps = "[{filter: {field: status, is: not_equal, value: deleted}}, {name: worth, compute: {op: multiply, args: [qty, price]}}]"
	return fmt.Sprintf("{version: 1, name: %s, source: {%s}, steps: %s, targets: [{name: one, %s}]}", name, source, steps, target)
}

// articleAPI is the connection api. It counts the articles that it accepts.
type articleAPI struct {
	address  string
	accepted atomic.Int64
}

func (s *site) startArticleAPI() *articleAPI {
	s.t.Helper()
	api := &articleAPI{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var got struct {
			SKU               string
			Qty, Price, Worth float64
		}
		if json.NewDecoder(r.Body).Decode(&got) == nil && got.SKU != "" && fmt.Sprintf("%.2f", got.Qty*got.Price) == fmt.Sprintf("%.2f", got.Worth) {
			api.accepted.Add(1)
		}
		w.WriteHeader(http.StatusNoContent)
	}))
	s.t.Cleanup(server.Close)
	api.address = server.Listener.Addr().String()
	s.Apply("{kind: outgoing, name: api, spec: {type: http, url: '" + server.URL + "', allow: [127.0.0.1]}}")
	return api
}

// requestCount returns the requests of one round. With -short, they are few, and only the results are checked.
func requestCount() int {
	if testing.Short() {
		return 200
	}
	return 5000
}

// TestRequestsAgainstPython sends one request for each row of a file, and stores its progress before the next one.
func TestRequestsAgainstPython(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	_, s := siteOn(t, kittest.Binary(t), testkit.DataDir(t))
	api, list := s.startArticleAPI(), articles(requestCount())
	s.name, s.in = "requests", filepath.Join(s.Dir, "files", "requests")
	s.Apply("{kind: outgoing, name: requests, spec: {type: folder, folder: {root: requests}}}")
	const source = `format: csv, delimiter: ';', decimal: comma, date_format: dd.MM.yyyy,
  channel: {transport: file, connection: requests, file: {pattern: '*.csv', settle: 0s, every: 100ms}}`
	s.deployWith(kittest.Binary(t), articleModel(s.name, source, articleRequests))
	content, path, sent := articleFile(list), filepath.Join(t.TempDir(), "stock.csv"), int64(len(activeArticles(list)))
	s.must(os.WriteFile(path, []byte(content), 0o600))
	python, ours := testkit.Medians(3, func() float64 {
		script := exec.CommandContext(t.Context(), testservers.Program(t, "/usr/bin/python3", "python3"), "testdata/postarticles.py", api.address, path)
		if out, err := script.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		s.equal("Python's requests", api.accepted.Swap(0), sent)
		return (script.ProcessState.UserTime() + script.ProcessState.SystemTime()).Seconds()
	}, func() float64 {
		before := s.cpuSeconds(s.nodePID())
		s.dropLarge(content)
		seconds := s.cpuSeconds(s.nodePID()) - before
		s.done(sent, int64(len(list))-sent, 0)
		s.equal("the node's requests", api.accepted.Swap(0), sent)
		return seconds
	})
	if !testing.Short() {
		rate := testkit.Measured("a request for each row, per CPU second", float64(sent)/ours, "/s").Against("Python", float64(sent)/python)
		testkit.Report(t, rate.AtLeast(0.15).Target(0.5))
	}
}

const handwrittenWebhooks = `import { service } from "@signalbox/sdk";
const rowOf = (a: any) => ({ sku: a.sku.trim(), name: a.name.trim(), qty: a.qty, price: a.price, day: a.day, worth: a.qty * a.price });
export const api = service({ name: "manual.api", handle(ctx, a: any) {
  if (a.status !== "deleted") ctx.conn.http("api").post("/articles", { json: rowOf(a) });
} });
export const table = service({ name: "manual.table", handle(ctx, a: any) {
  if (a.status !== "deleted") ctx.conn.sql("db").exec("INSERT INTO stock VALUES (:sku, :name, :qty, :price, :day, :worth) ON CONFLICT (sku) DO UPDATE " +
    "SET name = excluded.name, qty = excluded.qty, price = excluded.price, day = excluded.day, worth = excluded.worth", rowOf(a));
} });`

// postArticles sends articles with distinct keys on 16 connections.
func postArticles(t *testing.T, url string, serial *atomic.Int64) {
	const senders = 16
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: senders}}
	defer client.CloseIdleConnections()
	var left atomic.Int64
	left.Store(int64(requestCount()))
	var all sync.WaitGroup
	for range senders {
		all.Go(func() {
			for left.Add(-1) >= 0 {
				body := fmt.Sprintf(`{"sku": "A%d", "name": "Dübel S8", "qty": 12, "price": 4.25, "day": "2026-03-01", "status": "active"}`, serial.Add(1))
				response, err := client.Post(url, "application/json", strings.NewReader(body))
				if err != nil {
					t.Error(err)
					return
				}
				text, _ := io.ReadAll(response.Body)
				if response.Body.Close(); response.StatusCode >= http.StatusMultipleChoices {
					t.Errorf("got %s: %s", response.Status, text)
					return
				}
			}
		})
	}
	all.Wait()
}

// TestWebhookAgainstService posts one record per request, to an integration and to a TypeScript service.
func TestWebhookAgainstService(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	for name, target := range map[string]string{"api": articleRequests, "table": articleRows} {
		t.Run(name, func(t *testing.T) {
			process, s := siteOn(t, kittest.Binary(t), testkit.DataDir(t))
			api, db := s.startArticleAPI(), s.useDatabase("postgres", defaultSettings["postgres"]...)
			s.exec(db, createStock)
			s.name = "built"
			s.deployWith(kittest.Binary(t), articleModel(s.name, "format: json, channel: {method: POST, path: /built}", target))
			s.Deploy("manual", handwrittenWebhooks)
			s.Apply("{kind: channel, name: manual, spec: {method: POST, path: /manual, service: manual." + name + "}}")
			var serial atomic.Int64
			rateOf := func(path string) func() float64 {
				return func() float64 {
					before := s.cpuSeconds(s.nodePID()) + s.cpuSeconds(db.server.PID())
					postArticles(t, process.Traffic+path, &serial)
					return float64(requestCount()) / (s.cpuSeconds(s.nodePID()) + s.cpuSeconds(db.server.PID()) - before)
				}
			}
			ours, theirs := testkit.Medians(3, rateOf("/built"), rateOf("/manual"))
			if name == "api" {
				s.equal("the accepted articles", api.accepted.Load(), serial.Load())
			} else {
				s.hasRows(db, "SELECT COUNT(*) FROM stock WHERE worth = 51", fmt.Sprint(serial.Load()))
			}
			if !testing.Short() {
				rate := testkit.Measured("webhooks per CPU second, with the database", ours, "/s").Against("a handwritten service", theirs)
				testkit.Report(t, rate.AtLeast(0.35).Target(0.8))
			}
		})
	}
}
