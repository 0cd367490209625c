package channel

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"signalbox.internal/node/internal/platform/webhook"
	"signalbox.internal/odb"
)

func TestIdentity(t *testing.T) {
	const keyID = "bc3d3bf59f46791cf55f21f627105e4b" // as earlier releases derive it for a queue
	for name, c := range map[string]struct {
		method           string
		arrival          arrival
		key              string
		delivery         string
		forwarded        bool
		request, message string // the IDs on a synchronous and on an asynchronous channel
	}{
		"generated correlation ID": {method: "PUT", request: "cid"},
		"chosen correlation ID":    {method: "POST", arrival: arrival{id: "id"}, forwarded: true, request: "id"},
		"may be retried":           {method: "PUT", arrival: arrival{id: "id"}, forwarded: true, request: "id", message: "id"},
		"retried":                  {method: "PUT", arrival: arrival{"id", true}, request: "id", message: "id"},
		"idempotency key":          {method: "POST", arrival: arrival{id: "id"}, key: "k", request: keyID, message: keyID},
		"delivery":                 {method: "POST", key: "k", delivery: "d", request: "d", message: "d"},
	} {
		w, r := httptest.NewRecorder(), httptest.NewRequest(c.method, "/a", http.NoBody)
		r.Header.Set("Idempotency-Key", c.key)
		if c.forwarded {
			w.Header().Set(memberResponseHeader, "0")
		}
		x := &exchange{
			m: &Manager{}, e: &endpoint{id: "channel", spec: &odb.ChannelSpec{}},
			w: w, r: r, arrival: c.arrival, delivery: webhook.Delivery{Key: c.delivery},
		}
		x.call.CID = "cid"
		x.identify()
		if message, _ := x.messageID(); x.call.Identity.ID != c.request || message != c.message {
			t.Errorf("%s: got %q and %q, want %q and %q", name, x.call.Identity.ID, message, c.request, c.message)
		}
	}
}
