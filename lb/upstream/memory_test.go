package upstream

import (
	"net/http"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
)

// TestMemoryWhileWaiting checks that exchanges that wait for a server hold little memory, and resume
// when it sends data.
func TestMemoryWhileWaiting(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		const many, most = 500, 12 << 10 // the test's own side uses half of that
		p := piped(t, func(c *serverConn) {
			c.head()
			time.Sleep(time.Minute)
			c.send("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\no")
			time.Sleep(time.Minute)
			c.send("k\r\n0\r\n\r\n")
		})
		before := heap()
		var all sync.WaitGroup
		for range many {
			all.Go(func() {
				if w, res := forward(t, p, http.MethodGet); res.Err != nil || w.body.String() != "ok" {
					t.Errorf("the client gets %q, %v", w.body.String(), res.Err)
				}
			})
		}
		for _, at := range []string{"before the answer", "within it"} {
			time.Sleep(50 * time.Second)
			synctest.Wait()
			if each := (heap() - before) / many; each > most {
				t.Errorf("%s, an exchange that waits holds %d bytes, want at most %d", at, each, most)
			}
			time.Sleep(20 * time.Second)
		}
		all.Wait()
	})
}

// heap returns the memory in use, excluding pools.
func heap() int64 {
	for range 3 {
		runtime.GC()
	}
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
