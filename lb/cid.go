package lb

import (
	"context"
	"encoding/hex"
	"math/rand/v2"
	"net/http"
)

// cidHeader is the canonical name of the header that carries the correlation id.
const cidHeader = "X-Correlation-Id"

// The length that a client's correlation id may have, in bytes.
const (
	minCID = 8
	maxCID = 64
)

// identify is [correlate] for a request that enters the cluster. A client can send one correlation ID with
// several requests, so a request that brings one also gets a generated ID.
func identify(h http.Header) []string {
	delete(h, hopIDHeader)
	delete(h, hopRetryHeader)
	if v := h[cidHeader]; len(v) == 1 && wellFormed(v[0]) {
		h[hopIDHeader] = []string{newCID()}
	}
	return correlate(h)
}

// arrivalContext is the context of a request that has a generated ID besides its correlation ID, or is a retry.
type arrivalContext struct {
	context.Context
	id      string
	retried bool
}

// Arrival returns the generated ID, which is empty if that is the correlation ID, and whether another node may
// have processed the request. The local handler finds it by a type assertion.
func (c *arrivalContext) Arrival() (id string, retried bool) { return c.id, c.retried }

// withArrival moves the headers of [identify] and of a retry into the context of a request.
func withArrival(r *http.Request) *http.Request {
	ids, retried := r.Header[hopIDHeader], r.Header[hopRetryHeader] != nil
	if len(ids) == 0 && !retried {
		return r
	}
	ctx := &arrivalContext{Context: r.Context(), id: r.Header.Get(hopIDHeader), retried: retried}
	delete(r.Header, hopIDHeader)
	delete(r.Header, hopRetryHeader)
	return r.WithContext(ctx) //nolint:contextcheck // it embeds the request's context
}

// correlate keeps a well-formed correlation id of a request or gives it a new one,
// and returns the header's values.
func correlate(h http.Header) []string {
	if v := h[cidHeader]; len(v) == 1 && wellFormed(v[0]) {
		return v
	}
	v := []string{newCID()}
	h[cidHeader] = v
	return v
}

// wellFormed reports whether id may be kept: 8 to 64 of A-Z a-z 0-9 . _ -
func wellFormed(id string) bool {
	if len(id) < minCID || len(id) > maxCID {
		return false
	}
	for i := range len(id) {
		if !isCIDByte(id[i]) {
			return false
		}
	}
	return true
}

func isCIDByte(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || c >= 'A' && c <= 'Z' || c == '-' || c == '.' || c == '_'
}

// newCID makes an id of 128 random bits. It is a name, not a secret.
func newCID() string {
	var raw [16]byte
	var text [32]byte
	for i, n := range [2]uint64{rand.Uint64(), rand.Uint64()} {
		for j := range 8 {
			raw[8*i+j] = byte(n >> (8 * j))
		}
	}
	hex.Encode(text[:], raw[:])
	return string(text[:])
}
