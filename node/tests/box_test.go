package tests_test

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
)

// box is a control group with little memory.
type box struct {
	dir   string
	usage string // the file that says how much is in use
}

// newBox makes a control group that ends with the test. Where none can be made the test
// is skipped, and says so.
func newBox(t *testing.T, memory int64) box {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	name := fmt.Sprintf("signalbox-test-%d-%s", os.Getpid(), t.Name())
	b, limit := box{"/sys/fs/cgroup/" + name, "memory.current"}, "memory.max"
	if _, err := os.Stat("/sys/fs/cgroup/memory"); err == nil { // version 1
		b, limit = box{"/sys/fs/cgroup/memory/" + name, "memory.usage_in_bytes"}, "memory.limit_in_bytes"
	}
	err := os.Mkdir(b.dir, 0o755)
	if errors.Is(err, fs.ErrPermission) {
		testkit.Missing(t, "cannot create a memory cgroup: %v", err)
	}
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.EROFS) {
		t.Skipf(testkit.MissingMarker+"cannot create a memory cgroup: %v", err)
	}
	if err == nil {
		t.Cleanup(func() {
			nodetest.Eventually(t, func() error { return os.Remove(b.dir) }) // its last process ends a little later
		})
		err = os.WriteFile(filepath.Join(b.dir, limit), []byte(strconv.FormatInt(memory, 10)), 0)
	}
	if err != nil {
		t.Fatalf("limit the memory of a control group: %v", err)
	}
	return b
}

// program is a program that runs another one in the box, with so many descriptors.
func (b box) program(t *testing.T, binary string, files int) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "boxed")
	text := fmt.Sprintf("#!/bin/sh\necho $$ > '%s/cgroup.procs' && ulimit -n %d && exec '%s' \"$@\"\n", b.dir, files, binary)
	syscall.ForkLock.RLock() // a child that inherits the open file would cause ETXTBSY
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

// inUse is how much memory the box uses.
func (b box) inUse(t *testing.T) int64 {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(b.dir, b.usage))
	if err != nil {
		t.Fatal(err)
	}
	n, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// boxed is a node in a small box, with a channel that gives back what it gets.
type boxed struct {
	*nodetest.Process
	t *testing.T
	box
}

func startBoxed(t *testing.T, memory int64, files int) boxed {
	t.Helper()
	b := newBox(t, memory)
	p := nodetest.Up(t, b.program(t, kittest.Binary(t), files), filepath.Join(testkit.DataDir(t), "node"))
	n := nodetest.Node{API: p.API, T: t}
	n.Deploy("small", `import { service } from "@signalbox/sdk"; export const s = service({ name: "small.echo", handle(_ctx, input) { return input; } });`)
	n.Apply(`{kind: channel, name: go, spec: {method: POST, path: /go, service: signalbox.echo, max_body: 50MiB}}
---
{kind: channel, name: ts, spec: {method: POST, path: /ts, service: small.echo}}
`)
	return boxed{p, t, b}
}

// rush sends bodies from many clients at a time; each must be served or refused.
func (b boxed) rush(path, body string, clients, each int) {
	b.t.Helper()
	var mu sync.Mutex
	count := map[int]int{}
	var g sync.WaitGroup
	for range clients {
		g.Go(func() {
			for range each {
				a, err := nodetest.TryDo(b.t.Context(), http.MethodPost, b.Traffic+path, body, "Content-Type", "application/json")
				if err != nil {
					b.t.Errorf("%d clients at %s: %v", clients, path, err)
					return
				}
				if a.Status == http.StatusServiceUnavailable && a.Header.Get("Retry-After") == "" {
					b.t.Error("503 without Retry-After")
				}
				mu.Lock()
				count[a.Status]++
				mu.Unlock()
			}
		})
	}
	g.Wait()
	if count[200] == 0 || count[200]+count[503] != clients*each {
		b.t.Errorf("%d clients at %s were answered %v", clients, path, count)
	}
	b.t.Logf("%d clients at %s with %d bytes: %v, %d MiB in use", clients, path, len(body), count, b.inUse(b.t)>>20)
}

// open opens connections that send so much and stay.
func (b boxed) open(connections int, text string) (all []net.Conn) {
	b.t.Helper()
	for range connections {
		c, err := net.Dial("tcp", strings.TrimPrefix(b.Traffic, "http://"))
		if err != nil {
			b.t.Fatal(err)
		}
		b.t.Cleanup(func() { _ = c.Close() })
		_, _ = c.Write([]byte(text)) // one that is closed already is no fault
		all = append(all, c)
	}
	return all
}

// administrator demands that one gets in, on a connection of its own.
func (b boxed) administrator(when string) {
	b.t.Helper()
	if _, err := nodetest.NewClient(b.t, b.Control, b.CA, b.Token).List(b.t.Context(), statusapi.ListNodes, wire.None{}); err != nil {
		b.t.Errorf("no administrator gets in beside %s: %v", when, err)
	}
}

const keepAlive = "GET /signalbox/ping HTTP/1.1\r\nHost: x\r\n\r\n"

// objects is JSON of about so many bytes.
func objects(size int) string {
	const item = `{"id":12345,"name":"item number 12345","price":"12.50"},`
	return "[" + strings.Repeat(item, size/len(item)) + "1]"
}

// A node in a small box serves or refuses, and is never killed.
func TestSmallBoxLives(t *testing.T) {
	t.Parallel()
	b := startBoxed(t, 256<<20, 256)
	b.rush("/go", objects(1<<20-100), 30, 2)
	b.rush("/ts", objects(200<<10), 10, 1)
	b.open(240, keepAlive)
	b.administrator("240 idle clients with 256 descriptors")
	if a := nodetest.Do(t, http.MethodGet, b.Traffic+"/signalbox/ping", ""); a.Status != http.StatusOK {
		t.Errorf("a new client is answered %d", a.Status)
	}
}

// The same for longer, and with all that hurts (make chaos).
func TestSmallBoxLivesLong(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	b := startBoxed(t, 512<<20, 20_000)
	before := b.inUse(t)
	b.rush("/go", objects(1<<20-100), 30, 20)
	b.rush("/go", objects(1<<20-100), 100, 6)
	b.rush("/ts", objects(1<<20-100), 30, 3)
	b.rush("/go", `"`+strings.Repeat("x", 40<<20)+`"`, 1, 40)
	slow := b.open(1500, "POST /go HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 1000000\r\n\r\n"+strings.Repeat("x", 900_000))
	t.Logf("1,500 slow uploads: %d MiB in use", b.inUse(t)>>20)
	b.rush("/go", `{"a":1}`, 10, 10)
	b.administrator("1,500 slow uploads")
	for _, c := range slow {
		_ = c.Close()
	}
	idle := b.open(10_000, keepAlive)
	t.Logf("10,000 idle connections: %d MiB in use", b.inUse(t)>>20)
	b.rush("/go", `{"a":1}`, 10, 10)
	b.administrator("10,000 idle connections")
	for _, c := range idle {
		_ = c.Close()
	}
	end, tick := time.Now().Add(time.Minute), time.NewTicker(time.Second)
	defer tick.Stop()
	for b.inUse(t) > before+150<<20 {
		if time.Now().After(end) {
			t.Fatalf("%d MiB are in use a minute after the rush, %d before it", b.inUse(t)>>20, before>>20)
		}
		<-tick.C
	}
	t.Logf("after the rush: %d MiB in use", b.inUse(t)>>20)
}
