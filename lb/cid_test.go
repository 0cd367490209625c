package lb

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
)

// The node that repeats a request gets the ID that the failed node got, and never the client's.
func TestRequestIDSurvivesFailover(t *testing.T) {
	t.Parallel()
	broken := newBrokenNode(t, func(net.Conn) {})
	b, good := newFailoverPair(t, broken, nil)
	received := make(chan context.Context, 1)
	good.local.handler = http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { received <- r.Context() })

	r := httptest.NewRequest(http.MethodPut, "/a", nil)
	r.Header.Set(cidHeader, "chosen-by-the-client")
	r.Header.Set(hopIDHeader, "chosen")
	b.ServeHTTP(httptest.NewRecorder(), r)
	id, retried := (<-received).(*arrivalContext).Arrival()
	if len(id) != 32 || id != r.Header.Get(hopIDHeader) || !retried || broken.asked.Load() != 1 {
		t.Errorf("the second node got %q and retried=%t; want the generated ID of %v, marked as a retry", id, retried, r.Header)
	}
}
