// Package readings converts what a source has read from a device, and buffers it on the node until
// its channel has processed it. A device cannot repeat a reading, so every loss is recorded as a gap.
// It also buffers the messages of an MQTT broker.
package readings

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var readingsBody = message.Template{Code: "readings_body", Text: "must be auto or json, because readings are JSON objects"}

// Queue is a producer's access to its channel's [Buffer]. As a [connector.Source], it reads that buffer.
type Queue struct {
	*Reader
	log  *slog.Logger
	stop func() // stops the producer and waits for it

	mu      sync.Mutex
	problem string
}

// Start runs produce until the queue is drained or closed. The end of ctx does not stop it. A
// subscription without a buffer gets one in memory.
func Start(ctx context.Context, channel connector.Subscription, log *slog.Logger, produce func(context.Context, *Queue)) *Queue {
	b, _ := channel.Buffer.(*Buffer)
	if b == nil {
		b = NewStore("", channel.ClusterTime, log).Buffer(channel.Named)
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	done := make(chan struct{})
	q := &Queue{Reader: b.Reader(done), log: log.With("channel", channel.Name), stop: func() { cancel(); <-done }}
	b.startPolling()
	go func() {
		defer close(done)
		defer b.stopPolling()
		defer b.watchSuspension()()
		produce(ctx, q)
	}()
	return q
}

// ValidateBody requires a body setting that accepts the JSON of a reading.
func ValidateBody(f *odb.Faults, spec *odb.ChannelSpec) {
	if spec.Body != "auto" && spec.Body != "json" {
		f.Report("/body", readingsBody.New())
	}
}

// Add appends a reading, which is a JSON object. If the buffer is full, it drops the reading,
// records a gap and returns false.
func (q *Queue) Add(body []byte) bool { return q.buffer.add("", body) }

// AddChange appends the change of one variable, whose name is the ordering key. If the buffer is
// full, the variable's latest change follows with "overflow": true when there is space.
func (q *Queue) AddChange(name string, body []byte) { q.buffer.add("variable/"+name, body) }

// Gap reports a period in which the device's readings were missed. The times are the cluster's.
func (q *Queue) Gap(from, to time.Time, cause string) {
	defer q.buffer.lock()()
	q.buffer.addGap(Gap{From: from, To: to, Cause: cause}, false)
}

// Notes returns a copy of what a producer of this channel last passed to SetNotes on this node.
func (q *Queue) Notes() map[string]string {
	defer q.buffer.lock()()
	notes := map[string]string{}
	maps.Copy(notes, q.buffer.history.Notes)
	return notes
}

// SetNotes stores facts about the device, unencrypted. They survive a restart and need no ODB.
func (q *Queue) SetNotes(notes map[string]string) {
	defer signal(q.buffer.store.changed)
	defer q.buffer.lock()()
	q.buffer.history.Notes = maps.Clone(notes)
}

// Report sets the problem that the channel shows. An empty text clears it.
func (q *Queue) Report(problem string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if problem != "" && q.problem == "" {
		q.log.Warn("the channel misses readings", "error", problem)
	}
	q.problem = problem
}

// Inspect implements [connector.Inspector].
func (q *Queue) Inspect(context.Context) []connector.Stuck {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.problem == "" {
		return nil
	}
	return []connector.Stuck{{Reason: q.problem}}
}

// Drain implements [connector.Drainer].
func (q *Queue) Drain(ctx context.Context, successor *odb.ChannelSpec) {
	q.stop()
	q.Reader.Drain(ctx, successor)
}

// Close stops the producer. Its readings stay in the buffer.
func (q *Queue) Close() error {
	q.stop()
	return q.Reader.Close()
}
