package http

import (
	"context"
	"crypto/tls"
	"errors"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"time"

	"signalbox.internal/node/internal/platform/netguard"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb/backoff"
)

const (
	firstBackoff = 100 * time.Millisecond
	maxBackoff   = 5 * time.Second
)

// do sends a request, again where that is safe and may help, and returns the
// first answer that is worth returning.
func (h *link) do(ctx context.Context, r request) (response, error) {
	p, err := h.plan(ctx, r)
	if err != nil {
		return response{}, h.fail(http.StatusInternalServerError, service.CodeArguments, err.Error(), nil)
	}
	if !p.reads && effect.IsReadOnly(ctx) {
		return response{}, service.ReadOnlyError("an HTTP request with a possible method override")
	}
	if r.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, r.Timeout)
		defer cancel()
	}
	var last attempt
	sent := false
	for n := 1; ; n++ {
		now := h.tryPaced(ctx, p)
		if now.limited && sent && !p.reads {
			break // its error would claim that nothing was sent
		}
		if n > 1 && now.refused {
			break // the breaker opened by our own failures: those are what to tell
		}
		if last.answer.Blob != nil {
			p.spool.Release(*last.answer.Blob)
		}
		if sent || len(now.answer.redirects) > 0 {
			r.noteEarlier(p)
		}
		last = now
		sent = sent || last.sent && !h.throttled(last)
		wait, again := h.again(ctx, p, n, last)
		if !again || !backoff.Sleep(ctx, wait) {
			last.number = n
			break
		}
		last.number = n
	}
	if last.err == nil {
		trace.SetResult(ctx, strconv.Itoa(last.answer.Status))
		return last.answer, nil
	}
	return response{}, h.failure(ctx, last, sent, false)
}

// noteEarlier reports a request that preceded the last one and may have changed the remote
// system: the last response or error says nothing about it.
func (r request) noteEarlier(p plan) {
	if r.NoteEffect != nil && !p.reads {
		r.NoteEffect()
	}
}

// again decides whether another attempt is made, and after what wait.
func (h *link) again(ctx context.Context, p plan, n int, a attempt) (time.Duration, bool) {
	if p.once || n > h.spec.Retries || a.refused || ctx.Err() != nil {
		return 0, false
	}
	wait := backoff.Policy{First: firstBackoff, Max: maxBackoff}.Delay(n - 1)
	wait = wait/2 + rand.N(wait/2+1)
	switch {
	case a.err == nil:
		if !h.throttled(a) && (!p.safe || !unavailable(a.answer.Status)) {
			return 0, false
		}
		wait = max(wait, retryAfter(a.answer.Header.Get("Retry-After"), time.Now()))
	case (!p.safe || p.lossIsFinal) && a.sent, lasting(a.err):
		return 0, false
	case a.stale && n == 1:
		wait = 0 // a new connection is all that it takes
	}
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) <= wait {
		return 0, false // the answer that we have is worth more than a timeout
	}
	return wait, true
}

// throttled reports whether an attempt was rejected unprocessed with 429, and may be retried for that.
func (h *link) throttled(a attempt) bool {
	return h.spec.RetryThrottled && a.err == nil && a.answer.Status == http.StatusTooManyRequests && len(a.answer.redirects) == 0
}

// lasting reports whether an error would come again with the next attempt.
func lasting(err error) bool {
	if _, ok := errors.AsType[*service.Error](err); ok {
		return true
	}
	if _, ok := errors.AsType[*netguard.Error](err); ok {
		return true
	}
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return true
	}
	return errors.Is(err, errTooLarge)
}

// unavailable reports whether a status says that the far side, or what stands
// before it, cannot serve now.
func unavailable(status int) bool {
	return slices.Contains([]int{http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout}, status)
}

// retryAfter reads a Retry-After header: seconds or a date; 0 when it is neither.
func retryAfter(text string, now time.Time) time.Duration {
	if seconds, err := strconv.ParseFloat(text, 64); err == nil && seconds >= 0 {
		return time.Duration(min(seconds, 1<<30) * float64(time.Second))
	}
	if at, err := http.ParseTime(text); err == nil {
		return max(0, at.Sub(now))
	}
	return 0
}
