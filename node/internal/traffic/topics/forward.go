package topics

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"
	"unicode/utf8"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/odb"
)

const (
	// maxForwardedBody is the size above which a message gains too little from sharing a transaction.
	maxForwardedBody = 256 << 10
	// maxForwardedRequest is enough for the JSON of a batch within [batchRows] and [batchBytes].
	maxForwardedRequest = 4 << 20
	// avoidWriterFor is how long a node that failed to store a batch receives no further ones.
	avoidWriterFor = 30 * time.Second
)

// forwarder lets the publishers of many nodes share commits: while a topic's lock is contended, every node
// passes its batches to the same node, the topic's writer.
type forwarder struct {
	m      *Manager
	shared *writer // of the batches for which this node is the writer

	mu      sync.Mutex
	avoided map[string]writerFailure // by node ID
}

// writerFailure is the latest failure of a writer. It does not count against the node's next process.
type writerFailure struct {
	instance string
	at       time.Time
}

func newForwarder(m *Manager) *forwarder {
	f := &forwarder{m: m, avoided: map[string]writerFailure{}}
	f.shared = newWriter(f.admit, sharedBatchWait)
	return f
}

// accepts reports whether a publication may be forwarded. window is its topic's deduplication window.
func (f *forwarder) accepts(ctx context.Context, p odb.Publication, window time.Duration) bool {
	cfg := &f.m.cfg
	if cfg.Peers == nil || cfg.IDExpiries == nil {
		return false
	}
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < 3*cfg.ForwardWait {
		return false // the publisher could not wait for a repetition
	}
	if f.m.isDueSoon(p.Delay) {
		return false // this node must poll in time, because the writer may not consume the queue
	}
	repeatable := window >= repeatWindow && utf8.ValidString(p.ID) // JSON would alter other IDs
	return repeatable && len(p.Body) <= maxForwardedBody
}

// route divides a batch of this node's publishers by the node that stores them.
func (f *forwarder) route(batch []*writeRequest) (parts []batchPart) {
	candidates := sync.OnceValue(f.candidates)
	writers := map[string]*member.View{} // by queue
	requests := map[*member.View][]*writeRequest{}
	for _, r := range batch {
		var to *member.View
		if f.m.submit(r) {
			queue := r.publications[0].Queues[0].Queue
			if writers[queue] == nil {
				writers[queue] = highestRanked(candidates(), queue)
			}
			to = writers[queue]
		}
		requests[to] = append(requests[to], r)
	}
	for to, own := range requests {
		part := batchPart{own, f.m.storeLocally}
		if to != nil {
			part.store = func(requests []*writeRequest) { f.forward(*to, requests) }
		}
		parts = append(parts, part)
	}
	return parts
}

// candidates returns the nodes that can be writers. That excludes drained and stopping nodes.
func (f *forwarder) candidates() (nodes []*member.View) {
	views := f.m.cfg.Peers.Views()
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range views {
		v := &views[i]
		serves := v.State == cluster.Up && v.Meta.Ready && v.Meta.ODB && v.HasRole("server")
		failure := f.avoided[v.ID]
		failed := failure.instance == v.Instance && time.Since(failure.at) < avoidWriterFor
		if serves && !failed {
			nodes = append(nodes, v)
		}
	}
	return nodes
}

// highestRanked returns the node that is also preferred as the queue's consumer, or nil if there is none.
func highestRanked(nodes []*member.View, queue string) (best *member.View) {
	for _, v := range nodes {
		if best == nil || outranks(queue, v.Name, best.Name) {
			best = v
		}
	}
	return best
}

// forward has a writer store requests, and sets their results. If the writer fails, this node stores them.
func (f *forwarder) forward(to member.View, requests []*writeRequest) {
	batch := newForwardedBatch(requests, f.m.cfg.Now())
	var sending sync.WaitGroup
	defer sending.Wait()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	responses := make(chan writerResponse, 1)
	sending.Go(func() {
		reply, err := f.send(ctx, to, batch)
		responses <- writerResponse{reply, err}
	})

	var response writerResponse
	select {
	case response = <-responses:
	case <-time.After(f.m.cfg.ForwardWait): // the request stays open, because a repetition may need its response
		response = writerResponse{forwardReply{Result: resultUnknown}, context.DeadlineExceeded}
	}
	if !to.Local {
		f.m.metrics.forwarded.WithLabelValues(string(response.Result)).Add(float64(len(requests)))
	}
	switch response.Result {
	case resultCommitted:
		setOutcomes(requests, response.Outcomes)
	case resultDeclined:
		f.m.storeLocally(requests)
	case resultFailed:
		f.avoid(to, response)
		f.m.storeLocally(requests)
	default:
		f.avoid(to, response)
		f.repeat(batch, requests, responses)
	}
}

// writerResponse is the result of [forwarder.send].
type writerResponse struct {
	forwardReply
	err error
}

// send passes a batch to its writer, which may be this node. The reply is valid even with an error.
func (f *forwarder) send(ctx context.Context, to member.View, batch forwardedBatch) (reply forwardReply, err error) {
	if to.Local {
		return f.receive(ctx, batch), nil
	}
	err = f.m.cfg.Peers.Ask(ctx, to, forwardPath, batch, &reply)
	switch {
	case wasNotReceived(err):
		return forwardReply{Result: resultFailed}, err
	case err != nil || reply.Result == resultCommitted && len(reply.Outcomes) != len(batch.Publications):
		return forwardReply{Result: resultUnknown}, err
	}
	return reply, nil
}

// wasNotReceived reports whether a request failed because there was no connection.
func wasNotReceived(err error) bool {
	failure, ok := errors.AsType[*net.OpError](err)
	return ok && failure.Op == "dial"
}

func (f *forwarder) avoid(node member.View, response writerResponse) {
	f.m.log.Debug("cannot forward messages; storing them from this node", "writer", node.Name, "result", response.Result, "error", response.err)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.avoided[node.ID] = writerFailure{node.Instance, time.Now()}
}
