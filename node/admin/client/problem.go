package client

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/api"
)

// readProblem makes a problem of any answer that is not a success, also of one
// that a proxy between gave.
func readProblem(resp *http.Response, raw []byte) *api.Problem {
	p := &api.Problem{}
	isProblem := strings.HasPrefix(resp.Header.Get("Content-Type"), "application/problem+json")
	if !isProblem || json.Unmarshal(raw, p) != nil {
		*p = api.Problem{Detail: fmt.Sprintf("%s returned %s without a problem document; is this the control address of a node?", resp.Request.URL.Host, resp.Status)}
	}
	p.Status = resp.StatusCode
	if p.Title == "" {
		p.Title = http.StatusText(resp.StatusCode)
	}
	if p.CID == "" {
		p.CID = resp.Header.Get("X-Correlation-ID")
	}
	if s, err := strconv.Atoi(resp.Header.Get("Retry-After")); err == nil && s >= 0 {
		p.RetryAfter = time.Duration(s) * time.Second
	}
	return p
}
