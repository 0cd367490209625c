package tests_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
)

// upWith starts a node process with one package and some definitions.
func upWith(t *testing.T, binary, code, definitions string) *nodetest.Process {
	t.Helper()
	p := nodetest.Up(t, binary, filepath.Join(t.TempDir(), "node"))
	pkg := api.NewPackage("bench", map[string][]byte{"main.ts": []byte(code)})
	if _, err := p.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err != nil {
		t.Fatal(err)
	}
	if _, err := p.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "bench.yaml", Text: definitions}}})); err != nil {
		t.Fatal(err)
	}
	return p
}

func TestPaceOfWaitingCalls(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	binary := kittest.Binary(t)
	partner := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-time.After(time.Second) })) // a slow partner
	defer partner.Close()
	// A node sizes itself to 5/4 of GOMEMLIMIT.
	for name, limit := range map[string]string{"all memory": "", "512 MiB": "409MiB"} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("GOMEMLIMIT", limit)
			p := upWith(t, binary, parallelServices, fmt.Sprintf(parallelDefinitions, partner.URL))
			began := time.Now()
			var wg sync.WaitGroup
			for range 200 {
				wg.Go(func() {
					if a, err := nodetest.TryDo(t.Context(), "POST", p.Traffic+"/slow", "{}"); err != nil || a.Body != "200" {
						t.Errorf("got %d %s, %v", a.Status, a.Body, err)
					}
				})
			}
			wg.Wait()
			testkit.Report(t, testkit.Took("200 concurrent calls that each wait 1 s", time.Since(began)).AtMost(1.95).Target(1.5))
		})
	}
}

const orderMapping = `import { service } from "@signalbox/sdk";
export const map = service({ name: "order.map", handle(_ctx, order: any) {
  const lines = order.lines.map((l: any) => ({ article: l.sku, text: l.description, quantity: l.qty, amount: Math.round(l.qty * l.price * 100) / 100 }));
  return {
    number: order.id, buyer: order.customer.name.toUpperCase(), city: order.customer.city, currency: order.currency,
    lines, total: lines.reduce((sum: number, l: any) => sum + l.amount, 0),
  };
} });
`

func orderWithLines(n int) string {
	lines := make([]string, n)
	for i := range lines {
		lines[i] = fmt.Sprintf(`{"sku":"SKU-%04d","description":"Product number %d, boxed","qty":%d,"price":%d.25}`, i, i, i%5+1, 10+i)
	}
	return `{"id":"ORD-17","currency":"PLN","customer":{"name":"Maria Nowak","city":"Wrocław"},"lines":[` + strings.Join(lines, ",") + `]}`
}

// postRate returns the requests per second over 32 connections. It writes prepared bytes, so
// that the client takes little CPU time from the node.
func postRate(t *testing.T, traffic, path, body string, d time.Duration) float64 {
	t.Helper()
	request := fmt.Appendf(nil, "POST %s HTTP/1.1\r\nHost: bench\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", path, len(body), body)
	return requestRate(t, traffic, request, d)
}

// requestRate is postRate for any prepared request.
func requestRate(t *testing.T, traffic string, request []byte, d time.Duration) float64 {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	var done atomic.Int64
	var wg sync.WaitGroup
	for range 32 {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", strings.TrimPrefix(traffic, "http://"))
		if err != nil {
			t.Error(err)
			break
		}
		wg.Go(func() {
			defer func() { _ = conn.Close() }()
			for r := bufio.NewReader(conn); ctx.Err() == nil; done.Add(1) {
				_, _ = conn.Write(request) // a failure shows in the response
				res, err := http.ReadResponse(r, nil)
				if err != nil || res.StatusCode != http.StatusOK {
					t.Errorf("got %v, %v", res, err)
					return
				}
				_, _ = io.Copy(io.Discard, res.Body)
				_ = res.Body.Close()
			}
		})
	}
	wg.Wait()
	return float64(done.Load()) / d.Seconds()
}

func TestPaceOfOrderMapping(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const channel = "kind: channel\nname: order\nspec: {method: POST, path: /order, service: order.map}\n"
	old := upWith(t, testkit.BinaryOf(t, "ed36227"), orderMapping, channel)
	current, order := upWith(t, kittest.Binary(t), orderMapping, channel), orderWithLines(20)
	if got, want := nodetest.Do(t, "POST", current.Traffic+"/order", order), nodetest.Do(t, "POST", old.Traffic+"/order", order); got.Body != want.Body {
		t.Fatalf("got %s, want %s", got.Body, want.Body)
	}
	before, now := testkit.Medians(5,
		func() float64 { return postRate(t, old.Traffic, "/order", order, 2*time.Second) },
		func() float64 { return postRate(t, current.Traffic, "/order", order, 2*time.Second) })
	testkit.Report(t, testkit.Measured("mapping an order with 20 lines", now, "/s").Against("ed36227", before).AtLeast(1.3))
}
