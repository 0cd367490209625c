package http

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/internal/connector"
)

// tryPaced makes an attempt when the connection's limits allow it. With wait_throttled, it repeats the
// attempt after each 429 response, until the pacer gives up.
func (h *link) tryPaced(ctx context.Context, p plan) attempt {
	pacer := connector.PacerOf(ctx)
	if pacer == nil {
		return h.try(ctx, p)
	}
	for {
		if err := pacer.Wait(ctx); err != nil {
			return attempt{err: err, limited: true}
		}
		a := h.try(ctx, p)
		if !h.spec.WaitThrottled || a.err != nil {
			return a
		}
		if a.answer.Status != http.StatusTooManyRequests {
			pacer.Accepted(ctx)
			return a
		}
		if len(a.answer.redirects) > 0 && !p.reads { // the first request may have been processed
			return a
		}
		if a.answer.Blob != nil {
			p.spool.Release(*a.answer.Blob)
		}
		if err := pacer.Throttled(ctx, requestedPause(a.answer.Header), p.once); err != nil {
			return attempt{err: err, limited: true}
		}
	}
}

// requestedPause reads Retry-After. A date counts from the response's own Date, because the clocks can differ.
func requestedPause(header http.Header) time.Duration {
	now, err := http.ParseTime(header.Get("Date"))
	if err != nil {
		now = time.Now()
	}
	return retryAfter(header.Get("Retry-After"), now)
}
