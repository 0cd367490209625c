package front

import (
	"cmp"
	"time"
)

// Limits bounds the resources that one connection can use. A zero field selects the default given
// in its comment.
type Limits struct {
	ReadHeaderTimeout time.Duration // for the TLS handshake, and for a request head from its first byte: 10 s
	IdleTimeout       time.Duration // between requests: 2 min
	MaxHeaderBytes    int           // size of a request head, and of its trailers: 64 KiB
	MaxHeaders        int           // number of header lines: 100

	BodyIdle   time.Duration // longest pause in a request body: 30 s
	BodyRate   int           // minimum average bytes per second of a body, after the first BodyIdle: 100
	AnswerIdle time.Duration // response write timeout, per 64 KiB: 1 min
}

// maxTargetLen is the maximum length of a request target, in bytes.
const maxTargetLen = 16 << 10

// The values that apply when the corresponding field of [Limits] is zero.
const (
	defaultHeaderTimeout = 10 * time.Second
	defaultIdleTimeout   = 2 * time.Minute
	defaultHeaderBytes   = 64 << 10
	defaultHeaders       = 100
	defaultBodyIdle      = 30 * time.Second
	defaultBodyRate      = 100
	defaultResponseIdle  = time.Minute
)

// headerTimeout returns ReadHeaderTimeout or its default.
func (l *Limits) headerTimeout() time.Duration {
	return cmp.Or(l.ReadHeaderTimeout, defaultHeaderTimeout)
}

// idleTimeout returns IdleTimeout or its default.
func (l *Limits) idleTimeout() time.Duration { return cmp.Or(l.IdleTimeout, defaultIdleTimeout) }

// maxHeaderBytes returns MaxHeaderBytes or its default.
func (l *Limits) maxHeaderBytes() int { return cmp.Or(l.MaxHeaderBytes, defaultHeaderBytes) }

// maxHeaders returns MaxHeaders or its default.
func (l *Limits) maxHeaders() int { return cmp.Or(l.MaxHeaders, defaultHeaders) }

// bodyIdleTimeout returns BodyIdle or its default.
func (l *Limits) bodyIdleTimeout() time.Duration { return cmp.Or(l.BodyIdle, defaultBodyIdle) }

// minBodyRate returns BodyRate, in bytes per second, or its default.
func (l *Limits) minBodyRate() int { return cmp.Or(l.BodyRate, defaultBodyRate) }

// responseIdleTimeout returns the time that a client has to read part of a response: Limits.AnswerIdle
// or its default.
func (l *Limits) responseIdleTimeout() time.Duration {
	return cmp.Or(l.AnswerIdle, defaultResponseIdle)
}
