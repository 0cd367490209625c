package channel

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
)

// arrival is what the balancer of the first node has recorded about a request.
type arrival struct {
	id      string // generated; empty if the correlation ID is, which then serves as the ID
	retried bool   // another node may have processed the request
}

func arrivalOf(r *http.Request) (a arrival) {
	if ctx, ok := r.Context().(interface{ Arrival() (string, bool) }); ok { // implemented by the balancer's context
		a.id, a.retried = ctx.Arrival()
	}
	return a
}

// identify assigns the identity of a synchronous request whose caller is authenticated.
func (x *exchange) identify() {
	key, _ := x.senderKey()
	x.call.Identity = service.Identity{ID: cmp.Or(key, x.arrival.id, x.call.CID), Channel: x.e.id, Repeatable: key != "" || x.arrival.retried}
}

// senderKey returns the ID under which the sender can repeat the request, or "", and how long a queue
// deduplicates it. An idempotency key is scoped to the channel, the caller, the method and the path.
func (x *exchange) senderKey() (id string, window time.Duration) {
	if x.delivery.Key != "" {
		return x.delivery.Key, x.delivery.Window
	}
	window = x.e.spec.Topic.Deduplicate.Std()
	key := x.idempotencyKey()
	if key == "" {
		return "", window
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", []string{x.e.id, x.user.Security, x.user.Name, x.r.Method, x.r.URL.Path, key}))
	return hex.EncodeToString(sum[:16]), window
}

func (x *exchange) idempotencyKey() string {
	return strings.Trim(x.r.Header.Get("Idempotency-Key"), `"`) // clients send it with or without quotes
}

// deliveryKey returns how the queue recognizes a repetition of an asynchronous request. Only an idempotency key
// needs a digest: a webhook's ID is signed or includes the body, and the balancer repeats a request unchanged.
func (x *exchange) deliveryKey() (key topics.DeliveryKey) {
	key.ID, key.Window = x.messageID()
	if x.delivery.Key == "" && x.idempotencyKey() != "" && key.Window > 0 {
		key.Digest = topics.RequestDigest(x.call.Input, x.call.HTTP)
	}
	return key
}

// messageID returns the ID under which an asynchronous request is stored and deduplicated. It is "" if neither
// the sender nor the balancer can repeat the request.
func (x *exchange) messageID() (id string, window time.Duration) {
	id, window = x.senderKey()
	if id != "" {
		return id, window
	}
	forwarded := x.w.Header()[memberResponseHeader] != nil
	idempotent := x.r.Method != http.MethodPost && x.r.Method != http.MethodPatch
	if x.arrival.retried || forwarded && idempotent {
		return cmp.Or(x.arrival.id, x.call.CID), window
	}
	return "", window
}
