package lb

import (
	"errors"
	"sync"
	"sync/atomic"

	"signalbox.internal/lb/upstream"
)

// errNodeUnresponsive is the cause with which requests are aborted when their node has stopped
// responding.
var errNodeUnresponsive = errors.New("the node stopped responding")

// inFlightSet holds the requests in flight to one remote node.
type inFlightSet struct {
	mu  sync.Mutex
	all []*inFlightRequest
}

// inFlightRequest is a request in flight to a remote node.
type inFlightRequest struct {
	line        upstream.Line // cancellation handle
	canFailOver bool          // it may be retried elsewhere, and its response has not started
	retryPaid   atomic.Bool   // its retry has been withdrawn from the budget
	index       int           // in inFlightSet.all
}

func (s *inFlightSet) add(req *inFlightRequest) {
	s.mu.Lock()
	defer s.mu.Unlock()
	req.index = len(s.all)
	s.all = append(s.all, req)
}

func (s *inFlightSet) remove(req *inFlightRequest) {
	s.mu.Lock()
	defer s.mu.Unlock()
	last := len(s.all) - 1
	s.all[req.index] = s.all[last]
	s.all[req.index].index = req.index
	s.all[last] = nil
	s.all = s.all[:last]
}

// disableFailover marks a request as no longer retryable on another node, because its response has
// started.
func (s *inFlightSet) disableFailover(req *inFlightRequest) {
	s.mu.Lock()
	defer s.mu.Unlock()
	req.canFailOver = false
}

// failOver aborts the requests that can be retried on another node, as far as the retry budget
// allows, so that their handlers retry them. All other requests keep waiting for their response.
func (s *inFlightSet) failOver(budget *retryBudget) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, req := range s.all {
		if req.canFailOver && !req.retryPaid.Load() && budget.withdraw() {
			req.retryPaid.Store(true)
			req.line.Cut(errNodeUnresponsive)
		}
	}
}

// abortAll aborts every request in the set, because the node is unresponsive or was removed.
func (s *inFlightSet) abortAll() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, req := range s.all {
		req.line.Cut(errNodeUnresponsive)
	}
}
