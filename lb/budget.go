package lb

import "sync/atomic"

// The retry budget limits retries of requests that another node may have processed. It is a
// fraction of the forwarded requests, so that failures never multiply the load, plus a reserve for
// clusters with little traffic.
const (
	requestsPerRetry = 5    // forwarded requests that earn one retry
	retryReserve     = 100  // retries available at startup and after a quiet period
	maxSavedRetries  = 2000 // cap on the balance, in retries
)

// retryBudget is a token bucket that limits retries to a fraction of the forwarded requests. One
// retry costs requestsPerRetry tokens.
type retryBudget struct{ balance atomic.Int64 }

// deposit adds a token for a request that was forwarded to another node.
func (b *retryBudget) deposit() {
	if b.balance.Load() < maxSavedRetries*requestsPerRetry {
		b.balance.Add(1)
	}
}

// withdraw removes the tokens for one retry. It returns false if there are not enough.
func (b *retryBudget) withdraw() bool {
	if b.balance.Add(-requestsPerRetry) >= 0 {
		return true
	}
	b.balance.Add(requestsPerRetry)
	return false
}

// refill adds a tenth of retryReserve to the budget if fewer than retryReserve retries are available. It is
// called every second.
func (b *retryBudget) refill() {
	if b.balance.Load() < retryReserve*requestsPerRetry {
		b.balance.Add(retryReserve * requestsPerRetry / 10)
	}
}
