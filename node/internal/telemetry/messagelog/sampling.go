package messagelog

import (
	"hash/maphash"
	"sync"

	"signalbox.internal/node/trace"
)

// A sampling decision applies to so many messages of its correlation ID on one node, and is remembered for so
// many seconds. A client that sends one constant ID, or a file that causes a million messages, then cannot
// disable sampling.
const (
	messagesPerDecision = maxTraceMessages
	decisionSeconds     = 60
)

// decisions remembers the recent sampling decisions by correlation ID. It has a fixed size; a new decision
// replaces the one in its slot.
type decisions struct {
	seed  maphash.Seed
	mu    sync.Mutex
	slots [1 << 14]decision
}

type decision struct {
	cid      uint64 // its hash
	second   uint32 // Unix time
	messages uint16
	sampling trace.Sampling
}

// Sample implements [trace.Policy]. The first message of a correlation ID counts toward its channel's limit per
// second, and the others follow it.
func (l *Log) Sample(e *trace.Exchange, inherited trace.Sampling) trace.Sampling {
	r := l.rules.Load()
	if r == nil {
		return inherited
	}
	rule := r.forExchange(e)
	if rule.keep != keepSome && rule.keep != keepAll {
		return inherited
	}
	cid, second := maphash.String(l.decisions.seed, e.CID), uint32(e.At.Unix())
	l.decisions.mu.Lock()
	defer l.decisions.mu.Unlock()
	d := &l.decisions.slots[cid%uint64(len(l.decisions.slots))]
	if d.cid != cid || int32(second-d.second) > decisionSeconds || e.CID == "" {
		*d = decision{cid: cid, second: second}
	}
	if inherited != trace.Undecided {
		d.sampling = inherited
	}
	switch {
	case rule.keep == keepAll || isRepeated(e):
		d.sampling = trace.SampledIn
	case d.sampling == trace.Undecided:
		d.sampling = rule.sample(e)
	case d.messages >= messagesPerDecision && inherited != trace.SampledOut:
		return rule.sample(e)
	}
	d.messages = min(d.messages+1, messagesPerDecision)
	return d.sampling
}

// sample counts a message toward the channel's limit per second.
func (r *rule) sample(e *trace.Exchange) trace.Sampling {
	if r.successes.allow(e.At, sampledPerSecond) {
		return trace.SampledIn
	}
	return trace.SampledOut
}
