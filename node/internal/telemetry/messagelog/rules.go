package messagelog

import (
	"cmp"
	"strings"
	"sync/atomic"
	"time"

	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// How many messages of one second are kept of a channel when some are wanted. What is
// refused is kept more rarely: a scanner finds thousands of things that are not there.
const (
	someASecond    = 10
	refusedASecond = 1
	mostRefused    = 10 // where all are wanted
)

// The values of keep and content.
const (
	keepAll    = "all"
	keepSome   = "some"
	keepNone   = "none"
	asThatSays = "monitoring"
)

// rules say what is kept. Only their counters change.
type rules struct {
	slow     time.Duration
	channels map[string]*rule
	others   *rule // of what no definition of a channel speaks
	bounds   bounds
}

// rule says what is kept of one channel.
type rule struct {
	keep, content string
	most          int64    // the longest content
	redact        []string // in lower case
	well, refused perSecond
}

// rulesOf reads the rules of a configuration; counters begin anew.
func rulesOf(snap *odb.Snapshot) *rules {
	m := odb.MonitoringOf(snap)
	general := func() *rule {
		return &rule{keep: m.Messages.Keep, content: m.Messages.Content, most: int64(m.Messages.MaxContent), redact: lower(m.Messages.Redact)}
	}
	r := &rules{
		slow: m.Slow.Std(), channels: map[string]*rule{}, others: general(),
		bounds: bounds{room: int64(m.Messages.Size), age: time.Duration(m.Messages.Days) * 24 * time.Hour},
	}
	for _, ch := range odb.Each[*odb.ChannelSpec](snap) {
		one, own := general(), ch.S.Messages
		if own.Keep != asThatSays {
			one.keep = cmp.Or(own.Keep, one.keep)
		}
		if own.Content != asThatSays {
			one.content = cmp.Or(own.Content, one.content)
		}
		one.redact = append(one.redact, lower(own.Redact)...)
		r.channels[ch.Name] = one
	}
	return r
}

func lower(names []string) []string {
	var out []string
	for _, name := range names {
		out = append(out, strings.ToLower(name))
	}
	return out
}

// of returns the rule of a channel.
func (r *rules) of(channel string) *rule {
	if one := r.channels[channel]; one != nil {
		return one
	}
	return r.others
}

// matters reports whether people will ask for a message: it failed, was slow, was refused
// where nobody is there to see that, or may resolve an earlier failure.
func matters(e *trace.Exchange, outcome int, slow bool) bool {
	repeated := e.Resent != "" || e.Attempt > 1 || e.Redelivered
	return outcome == failed || slow || repeated || outcome == refused && !hasCaller(e.Transport)
}

// hasCaller reports whether the sender of a message receives its result.
func hasCaller(transport string) bool { return transport == "http" || transport == "admin" }

// keeps reports whether a message is kept.
func (r *rule) keeps(outcome int, matters bool, now time.Time) bool {
	switch {
	case r.keep == keepNone:
		return false
	case matters:
		return true
	case outcome == refused:
		if r.keep == keepAll {
			return r.refused.take(now, mostRefused)
		}
		return r.keep == keepSome && r.refused.take(now, refusedASecond)
	}
	return r.keep == keepAll || r.keep == keepSome && r.well.take(now, someASecond)
}

// holds says whether what went into a message is kept, and what came out.
func (r *rule) holds(outcome int, matters bool) (input, output bool) {
	if r.content == keepAll {
		return true, true
	}
	return r.content != keepNone && matters && outcome != done, false
}

// perSecond counts what happens in one second.
type perSecond struct {
	second, count atomic.Int64
}

// take reports whether this second has had fewer than most.
func (p *perSecond) take(now time.Time, most int64) bool {
	second := now.Unix()
	if last := p.second.Load(); last != second && p.second.CompareAndSwap(last, second) {
		p.count.Store(0)
	}
	return p.count.Load() < most && p.count.Add(1) <= most
}
