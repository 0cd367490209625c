package integration_test

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

// A node stops during an outage, after the first record of a file, and starts on a copy that has changed the file's time.
func TestInterruptedFileContinuesOnACopy(t *testing.T) {
	t.Parallel()
	for name, copiedTime := range map[string]func(time.Time) time.Time{
		"whole seconds": func(original time.Time) time.Time { return original.Truncate(time.Second) },
		"another time":  func(original time.Time) time.Time { return original.Add(time.Minute) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			continueOnCopy(newSite(t), copiedTime)
		})
	}
}

func continueOnCopy(s *site, copiedTime func(time.Time) time.Time) {
	const content = "sku;qty\nA;1\nB;2\nC;3\n"
	var mu sync.Mutex
	var accepted []string
	keysOfB := map[string]bool{}
	var recovered, interrupted atomic.Bool
	s.serve("copied.api", "", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		mu.Lock()
		defer mu.Unlock()
		if strings.Contains(string(body), `"B"`) {
			keysOfB[r.Header.Get("Idempotency-Key")] = true
			interrupted.Store(true)
		}
		if interrupted.Load() && !recovered.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		} else if len(body) > 0 {
			accepted = append(accepted, strings.Split(string(body), `"`)[3])
		}
	})
	received := func() (any, error) {
		mu.Lock()
		defer mu.Unlock()
		return []any{accepted, len(keysOfB)}, nil
	}
	s.deploy("ledger", "NAME", "copied", "attempts: 1,", "attempts: 1000,")
	s.drop("a.csv", content)
	testkit.Eventually(s.t, "the outage", interrupted.Load)
	s.must(s.Stop())

	path := filepath.Join(s.in, "a.csv")
	info, err := os.Stat(path)
	s.must(err)
	s.must(os.Chtimes(path, time.Time{}, copiedTime(info.ModTime())))
	recovered.Store(true)
	s.Node = nodetest.Start(s.t, nodetest.Options{Dir: s.Dir})
	s.becomes("records, and idempotency keys of B", "[[A B C] 1]", received)
	s.totals("{3 3 0 0} runs=1 records=0 messages=0")

	s.drop("a.csv", content)
	s.becomes("after the file was delivered again", "[[A B C A B C] 2]", received)
}
