package topics

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/url"
	"time"

	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// DeliveryKey identifies the repetitions of a request to an asynchronous HTTP channel.
type DeliveryKey struct {
	ID     string        // empty if the request is not deduplicated
	Window time.Duration // how long ID is remembered
	Digest string        // of the content; empty if ID alone identifies the request
}

// RequestDigest returns the [DeliveryKey.Digest] of a request's input and query, or "" if request is nil. It
// ignores spacing, escapes and the order of members and parameters, which can change when a client encodes a
// request again. Digests are stored, so it must not change.
func RequestDigest(input []byte, request *service.HTTPInfo) string {
	if request == nil {
		return ""
	}
	if tree, err := ordered.DecodeMaps(input); err == nil {
		input, _ = json.Marshal(tree) // it was decoded from JSON
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s\n%s", url.Values(request.Query).Encode(), input))
	return hex.EncodeToString(sum[:16])
}

// StoredDigest returns the [RequestDigest] of a queued message, or "" if it is not a readable request.
func StoredDigest(stored []byte) string {
	h, body, err := decode(stored)
	if err != nil {
		return ""
	}
	return RequestDigest(body, h.HTTP)
}
