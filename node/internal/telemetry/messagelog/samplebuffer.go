package messagelog

import (
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb"
)

// maxSampleBytes limits the samples of all channels. They get at most an eighth of messages.size, and a file can
// hold twice its share before it is compacted.
const maxSampleBytes = 32 << 20

// sampleRule determines which samples of a channel are retained.
type sampleRule struct {
	count   int
	bytes   int64 // the channel's share of [maxSampleBytes]
	maxBody int64
	maxAge  time.Duration
	redact  []string
	queued  bool // the channel has a backlog that can be purged
}

func (r sampleRule) equal(other sampleRule) bool {
	return r.count == other.count && r.bytes == other.bytes && r.maxBody == other.maxBody && r.maxAge == other.maxAge && slices.Equal(r.redact, other.redact)
}

// SampleBuffer holds the latest samples of one channel until they are written. It is safe for concurrent use.
type SampleBuffer struct {
	now  func() time.Time
	file sampleFile // belongs to the writer goroutine

	mu      sync.Mutex
	rule    sampleRule
	pending []pendingSample // oldest first
	bytes   int64
}

type pendingSample struct {
	*Sample
	size int64
}

// sampleBuffers has the buffers by channel ID. It is immutable.
type sampleBuffers map[string]*SampleBuffer

// HasProcessedFiles reports whether a channel moves its files to the done folder. They are its samples, so the log
// retains none.
func HasProcessedFiles(spec *odb.ChannelSpec) bool {
	return spec.Transport == TransportFile && spec.File.After == "move"
}

// applySampleRules gives each channel that retains samples a buffer, and drops the others.
func (l *Log) applySampleRules(r *rules) {
	var retaining []*rule
	for _, channel := range r.channels {
		if channel.spec.Messages.Samples > 0 && channel.content != keepNone && !HasProcessedFiles(channel.spec) {
			retaining = append(retaining, channel)
		}
	}
	previous, next := l.samples.Load(), sampleBuffers{}
	for _, channel := range retaining {
		b := l.SampleBuffer(channel.channelID)
		if b == nil {
			b = &SampleBuffer{now: l.cfg.Now, file: sampleFile{name: sampleFileName(channel.channelID), obsolete: previous != nil}}
		}
		share := min(maxSampleBytes, r.retention.maxBytes/8) / int64(len(retaining))
		b.setRule(sampleRule{
			count: channel.spec.Messages.Samples, bytes: share, maxBody: min(channel.maxContent, share/2),
			maxAge: r.retention.maxAge, redact: channel.redact, queued: channel.spec.Queued(),
		})
		next[channel.channelID] = b
	}
	l.samples.Store(&next)
}

// SampleBuffer returns the buffer of the channel with an ID, or nil if it retains no samples.
func (l *Log) SampleBuffer(channelID string) *SampleBuffer {
	if all := l.samples.Load(); all != nil {
		return (*all)[channelID]
	}
	return nil
}

func (b *SampleBuffer) setRule(r sampleRule) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.rule = r
	b.evict()
}

// MaxBody returns the size in bytes of the largest body that is retained.
func (b *SampleBuffer) MaxBody() int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.rule.maxBody
}

// Add retains s and everything that it refers to, which must not change afterwards. A zero Time means now. Add
// neither encrypts nor redacts, and never waits for the disk.
func (b *SampleBuffer) Add(s *Sample) {
	if s.Time.IsZero() {
		s.Time = b.now()
	}
	if cap(s.Body) > 2*len(s.Body) { // such as the buffer for a body of unknown size
		s.Body = slices.Clone(s.Body)
	}
	context := s.contextSize()
	b.mu.Lock()
	defer b.mu.Unlock()
	if s.Reason == "" && (int64(len(s.Body)) > b.rule.maxBody || context > min(minContextLimit, b.rule.bytes/4)) {
		s.Reason = rehearsalapi.ReasonTooLarge
	}
	if s.Reason != "" {
		s = s.stub(s.Reason)
		context = s.contextSize()
	}
	size := context + int64(cap(s.Body))
	b.pending = append(b.pending, pendingSample{s, size})
	b.bytes += size
	b.evict()
}

// evict drops the oldest samples that exceed the rule's limits. The caller holds b.mu.
func (b *SampleBuffer) evict() {
	for len(b.pending) > b.rule.count || b.bytes > b.rule.bytes {
		b.bytes -= b.pending[0].size
		b.pending[0] = pendingSample{}
		b.pending = b.pending[1:]
	}
}

// peek returns the rule and a copy of the pending samples.
func (b *SampleBuffer) peek() (sampleRule, []pendingSample) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.rule, slices.Clone(b.pending)
}

// take returns the rule. With drain, it also removes and returns the pending samples.
func (b *SampleBuffer) take(drain bool) (r sampleRule, pending []pendingSample) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if drain {
		pending, b.pending, b.bytes = b.pending, nil, 0
	}
	return b.rule, pending
}
