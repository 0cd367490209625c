package acme

import (
	"crypto/sha256"
	"time"

	"signalbox.internal/odb/backoff"
)

const (
	// firstRetry follows a failure to reach the CA.
	firstRetry = time.Minute
	// firstRetryRejected follows a rejection, which counts against the CA's rate limits.
	firstRetryRejected = 10 * time.Minute
	maxRetry           = 6 * time.Hour
	// maxWait limits every stored wait, including Retry-After.
	maxWait = 24 * time.Hour
	// checkEvery is the default interval of requests for renewal information.
	checkEvery = 6 * time.Hour
	// shortLived is the lifetime below which a certificate is renewed halfway.
	shortLived = 10 * 24 * time.Hour
)

// window is the period in which the CA suggests a renewal (RFC 9773). The zero value means none.
type window struct{ start, end time.Time }

// renewalTime returns when to renew. A window cannot cause a loop of orders, or use up the time for retries.
func (c certificate) renewalTime(suggested window) time.Time {
	life := c.lifetime()
	at := c.Obtained.Add(life / 3 * 2)
	switch {
	case !suggested.start.IsZero():
		spread := sha256.Sum256([]byte(c.Chain)) // so that the same window gives the same time
		at = suggested.start.Add(suggested.end.Sub(suggested.start) / 256 * time.Duration(spread[0]))
	case life < shortLived:
		at = c.Obtained.Add(life / 2)
	}
	earliest := min(life/3, time.Hour)
	latest := life - max(life/4, min(life/2, 2*time.Minute))
	return c.Obtained.Add(min(max(at.Sub(c.Obtained), earliest), latest))
}

// overdue returns the time from which the certificate's expiry is a finding.
func (c certificate) overdue() time.Time {
	if c.Target == "" {
		return time.Time{}
	}
	return c.Until.Add(-c.lifetime() / 6)
}

// retryDelay returns the wait after a number of attempts. It is short enough for several attempts before expiry.
func (c certificate) retryDelay(first time.Duration, attempts int, now time.Time) time.Duration {
	policy := backoff.Policy{First: first, Max: maxRetry}
	if life := c.lifetime(); life > 0 {
		policy.First = max(min(first, life/20), time.Second)
		policy.Max = min(maxRetry, life)
		if now.Before(c.Until) {
			policy.Max = min(policy.Max, max(policy.First, c.Until.Sub(now)/4))
		}
	}
	return policy.Delay(attempts - 1)
}

// waits reports whether a stored time is still ahead. One beyond [maxWait] was stored by a wrong clock.
func waits(until, now time.Time) bool {
	return now.Before(until) && until.Sub(now) <= maxWait+time.Hour
}

func (s *state) isThrottled(d definition, now time.Time) bool {
	return s.Throttle.Target == targetOf(d) && waits(s.Throttle.Until, now)
}

// wantsOrder reports whether a new certificate is needed, regardless of any wait.
func (s *state) wantsOrder(d definition, now time.Time) bool {
	hasBegun := s.retryOf(d).Attempts > 0 || s.hasOrder(d)
	return hasBegun || s.Requested || s.Certificate.Target != targetOf(d) || !now.Before(s.RenewAt)
}

// hasOrder reports whether an order with the definition's current settings is stored.
func (s *state) hasOrder(d definition) bool {
	return s.Order.URL != "" && s.Order.Settings == orderSettingsOf(d)
}

// hasObsoleteOrder reports whether the stored order has expired, or is for other settings.
func (s *state) hasObsoleteOrder(d definition, now time.Time) bool {
	return s.Order.Key != "" && (!s.hasOrder(d) || !now.Before(s.Order.Until))
}

// isOrderDue reports whether an attempt may start now.
func (s *state) isOrderDue(d definition, now time.Time) bool {
	if s.isThrottled(d, now) || !s.wantsOrder(d, now) {
		return false
	}
	return s.Requested || !waits(s.retryOf(d).Next, now)
}

// isCheckDue reports whether to request renewal information. The response also corrects a clock that is behind.
func (s *state) isCheckDue(d definition, now time.Time) bool {
	if s.isThrottled(d, now) || s.wantsOrder(d, now) {
		return false
	}
	return !now.Before(s.CheckAt) || s.Checked.Sub(now) > time.Minute
}
