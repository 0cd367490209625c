//go:build linux

package drill_test

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
)

// collector is a mock OTLP/HTTP endpoint that looks for given trace ids.
type collector struct {
	c       *cluster
	probes  int
	missing sync.Map // trace id to node name
}

// newCollector turns tracing on for all requests.
func newCollector(c *cluster) *collector {
	col := &collector{c: c}
	c.external.HandleFunc("POST /v1/traces", func(w http.ResponseWriter, r *http.Request) {
		var body []byte
		plain, err := gzip.NewReader(r.Body)
		if err == nil {
			body, err = io.ReadAll(plain)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
		}
		for key := range col.missing.Range {
			if id := key.([16]byte); bytes.Contains(body, id[:]) { // protobuf stores it verbatim
				col.missing.Delete(key)
			}
		}
	})
	c.apply(fmt.Sprintf("kind: monitoring\nname: main\nspec: {traces: {endpoint: %q, allow: [%s/32], one_in: 1}}\n", c.externalURL+"/v1/traces", c.net.Test()))
	return col
}

// check sends a sampled request to every node and waits for its trace.
func (col *collector) check() {
	t := col.c.t
	t.Helper()
	for _, n := range col.c.nodes {
		col.probes++
		hash := sha256.Sum256(fmt.Append(nil, col.probes))
		id := [16]byte(hash[:])
		col.missing.Store(id, n.Name)
		await(t, "a traced request to "+n.Name, func() error {
			req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, n.traffic+"/echo.say", strings.NewReader("1"))
			must(t, err)
			req.Header.Set("Content-Type", "application/json")
			req.Header.Set("Traceparent", fmt.Sprintf("00-%x-%x-01", id, hash[16:24]))
			return send(req, nil)
		})
	}
	await(t, "the traces", func() error {
		for id, name := range col.missing.Range {
			return fmt.Errorf("%s has not exported trace %x", name, id)
		}
		return nil
	})
}
