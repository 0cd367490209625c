package nodetest

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/wire/responseapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// electionPause is the pause between two attempts while a replicated ODB has no leader.
const electionPause = 200 * time.Millisecond

// electionTransport retries admin requests while a replicated ODB is unavailable although it has a quorum.
// A busy machine can cause an election at any time, and that can outlast a request's wait for a leader.
type electionTransport struct {
	*http.Transport
	hasQuorum func() bool
	logf      func(format string, args ...any)
}

// electionClient returns the HTTP client for the admin API of a node whose ODB is at dsn, or nil
// if that is not replicated.
func (n *Node) electionClient(t testing.TB, dsn string) *http.Client {
	t.Helper()
	if parsed, err := odb.ParseDSN(dsn); err != nil || parsed.Kind != odb.Replicated {
		return nil
	}
	return &http.Client{Transport: electionTransport{
		Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: readCAs(t, n.CA), MinVersion: tls.VersionTLS12}, ForceAttemptHTTP2: true},
		hasQuorum: func() bool {
			h := n.Health()
			return 2*h.Up > h.Nodes
		},
		logf: t.Logf,
	}}
}

// RoundTrip implements [http.RoundTripper]. It gives up after [testkit.Patience].
func (e electionTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	deadline := time.Now().Add(testkit.Patience)
	repeatable := req.Body == nil || req.Body == http.NoBody || req.GetBody != nil
	for attempt := 1; ; attempt++ {
		res, err := e.Transport.RoundTrip(req)
		if err != nil || !repeatable || res.StatusCode != http.StatusServiceUnavailable {
			return res, err
		}
		p, err := peekProblem(res)
		if err != nil {
			return nil, err
		}
		if !isODBOutage(p) || !e.hasQuorum() || time.Now().After(deadline) {
			return res, nil
		}
		if attempt == 1 {
			e.logf("retrying %s %s: %v", req.Method, req.URL.Path, p)
		}
		if !backoff.Sleep(req.Context(), electionPause) {
			return res, nil
		}
		if req, err = rewind(req); err != nil {
			return nil, err
		}
	}
}

// peekProblem returns the problem of a response, whose body remains readable.
func peekProblem(res *http.Response) (*api.Problem, error) {
	body, err := io.ReadAll(res.Body)
	err = errors.Join(err, res.Body.Close())
	res.Body = io.NopCloser(bytes.NewReader(body))
	p := &api.Problem{}
	_ = json.Unmarshal(body, p) // any other body has no code
	p.RetryAfter, _ = time.ParseDuration(res.Header.Get("Retry-After") + "s")
	return p, err
}

// rewind returns a copy of a request with an unread body.
func rewind(req *http.Request) (again *http.Request, err error) {
	again = req.Clone(req.Context())
	again.Header.Del(responseapi.KeyHeader) // the node would repeat its stored response
	if req.GetBody != nil {
		again.Body, err = req.GetBody()
	}
	return again, err
}

// isODBOutage reports whether the admin API asks for a retry because the ODB is unavailable. A full disk and
// an unavailable identity provider have the same code, but no Retry-After.
func isODBOutage(err error) bool {
	p, ok := errors.AsType[*api.Problem](err)
	return ok && p.Code == api.CodeUnavailable && p.RetryAfter > 0 && p.Service == ""
}
