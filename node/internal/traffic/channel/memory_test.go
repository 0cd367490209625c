package channel_test

import (
	"bufio"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/traffic/channel"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// newSmallRig returns a rig with the given memory budget for request bodies.
func newSmallRig(tb testing.TB, memory int64, services []service.Service, defs ...odb.Definition) *rig {
	tb.Helper()
	c, _ := newChainWith(tb, channel.Config{BodyMemory: memory}, service.Compiled("test", services...), defs...)
	return serveChain(tb, c)
}

// dial connects to the server until the test ends.
func (r *rig) dial() net.Conn {
	r.tb.Helper()
	c, err := net.Dial("tcp", strings.TrimPrefix(r.url, "http://"))
	if err != nil {
		r.tb.Fatal(err)
	}
	r.tb.Cleanup(func() { _ = c.Close() })
	_ = c.SetDeadline(time.Now().Add(testkit.Patience))
	return c
}

// upload sends a request with the announced size, but only the given bytes of its body.
func (r *rig) upload(announced int, body string) net.Conn {
	r.tb.Helper()
	c := r.dial()
	_, err := fmt.Fprintf(c, "POST /a HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", announced, body)
	if err != nil {
		r.tb.Fatalf("the server does not take the request: %v", err)
	}
	return c
}

// slowly is upload for a client that waits until the server reads.
func (r *rig) slowly(announced int, body string) net.Conn {
	r.tb.Helper()
	c := r.dial()
	_, err := fmt.Fprintf(c, "POST /a HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nExpect: 100-continue\r\nContent-Length: %d\r\n\r\n", announced)
	if err == nil {
		_, err = io.ReadFull(c, make([]byte, len("HTTP/1.1 100 Continue\r\n\r\n")))
	}
	if err == nil {
		_, err = c.Write([]byte(body))
	}
	if err != nil {
		r.tb.Fatalf("the server does not take the request: %v", err)
	}
	return c
}

func statusOf(tb testing.TB, c net.Conn) int {
	tb.Helper()
	res, err := http.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		tb.Errorf("no answer: %v", err)
		return 0
	}
	_ = res.Body.Close()
	return res.StatusCode
}

// Clients that send the whole body before they read (Python's http.client) still see why it was
// rejected.
func TestRejectionReachesClientThatSendsFirst(t *testing.T) {
	t.Parallel()
	body := `"` + strings.Repeat("x", 10<<20) + `"`
	for name, tc := range map[string]struct {
		spec string
		want int
	}{
		"too large":     {`"method":"POST","path":"/a","service":"input"`, http.StatusRequestEntityTooLarge},
		"wrong type":    {`"method":"POST","path":"/a","service":"input","body":"xml","max_body":"50MiB"`, http.StatusUnsupportedMediaType},
		"not permitted": {`"method":"POST","path":"/a","service":"input","allow_ips":["10.0.0.1"]`, http.StatusForbidden},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, []service.Service{input}, ch("a", tc.spec))
			if got := statusOf(t, r.upload(len(body), body)); got != tc.want {
				t.Errorf("status %d, want %d", got, tc.want)
			}
		})
	}
}

// Concurrent bodies pass through a small budget in turn. One that can never fit is rejected
// before it is read.
func TestBodiesShareMemory(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		var log strings.Builder // written while the channel is applied, and read after it
		c, _ := newChainWith(t, channel.Config{BodyMemory: 4 << 20, Log: slog.New(slog.NewTextHandler(&log, nil))}, service.Compiled("test", input),
			ch("a", `"method":"POST","path":"/a","service":"input","max_body":"50MiB"`))
		if text := log.String(); !strings.Contains(text, "exceeds this node's memory budget") {
			t.Errorf("a max_body that is too large is not told: %q", text)
		}
		t.Cleanup(func() { time.Sleep(time.Second) }) // net/http lingers after rejecting a body
		r, _ := servePipes(t, c)
		body := `"` + strings.Repeat("x", 200<<10) + `"` // five fill the memory
		var all sync.WaitGroup
		for range 20 {
			all.Go(func() {
				if a := r.do("POST", "/a", body, "Content-Type", "application/json"); a.status != 200 || a.body != body {
					t.Errorf("%d with %d bytes", a.status, len(a.body))
				}
			})
		}
		all.Wait()
		largest := `"` + strings.Repeat("x", 2<<20-2) + `"`
		if a := r.do("POST", "/a", largest, "Content-Type", "application/json"); a.status != 200 {
			t.Errorf("the largest body that may pass: %d %s", a.status, a.body)
		}
		a := r.do("POST", "/a", largest+" ", "Content-Type", "application/json")
		if a.status != 413 || !strings.Contains(a.body, "2097152 bytes that this channel's service has memory for") {
			t.Errorf("one that cannot: %d %s", a.status, a.body)
		}
	})
}

// Slow clients do not block the others for long, and only as many of them are aborted as
// necessary.
func TestSlowBodiesReleaseMemory(t *testing.T) {
	t.Parallel()
	r := newSmallRig(t, 8<<20, []service.Service{input}, ch("a", `"method":"POST","path":"/a","service":"input"`))
	const size = 512 << 10 // four fill the memory
	var slow []net.Conn
	for range 4 {
		slow = append(slow, r.slowly(size, `"`+strings.Repeat("x", size/2)))
	}
	quick := `"` + strings.Repeat("x", 100<<10) + `"`
	if a := r.do("POST", "/a", quick, "Content-Type", "application/json"); a.status != 200 {
		t.Errorf("a quick request beside slow ones: %d %s", a.status, a.body)
	}
	count := map[int]int{}
	for _, c := range slow {
		_, _ = c.Write([]byte(strings.Repeat("x", size/2-2) + `"`)) // fails if the request was aborted
		count[statusOf(t, c)]++
	}
	if count[200] != 3 || count[408] != 1 {
		t.Errorf("the slow ones were answered %v; three have room", count)
	}
}

// XML and CSV bodies that exceed a parser limit are rejected as they arrive.
func TestTooManyPartsAreRejectedEarly(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r := newRig(t, []service.Service{input}, ch("a", `"method":"POST","path":"/a","service":"input","max_body":"1GiB"`))
	for kind, text := range map[string]string{
		"application/xml": "<l>" + strings.Repeat("<a/>", 1<<20),
		"text/csv":        "a,b\n" + strings.Repeat("1,2\n", 1<<20),
	} {
		c := r.dial()
		_, err := fmt.Fprintf(c, "POST /a HTTP/1.1\r\nHost: x\r\nContent-Type: %s\r\nContent-Length: 1000000000\r\n\r\n%s", kind, text)
		if err != nil {
			t.Fatal(err)
		}
		if got := statusOf(t, c); got != http.StatusBadRequest {
			t.Errorf("%s: status %d before the end, want 400", kind, got)
		}
		_ = c.Close()
	}
}
