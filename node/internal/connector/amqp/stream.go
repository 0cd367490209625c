package amqp

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/node/internal/connector"
)

const (
	offsetHeader = "x-stream-offset" // also the consumer's argument
	cursorKey    = "amqp_stream"
	saveEvery    = time.Second
	saveTimeout  = 3 * time.Second
)

// checkpoint is the last message of a stream before which all are processed.
type checkpoint struct {
	Queue       string `json:"queue"`
	Offset      int64  `json:"offset"`
	Fingerprint []byte `json:"fingerprint,omitempty"` // empty: nothing is processed yet, and Offset is the start
}

// stream is a channel's position in a stream. A consumer starts at the checkpoint itself, which
// shows whether the stream still has it.
type stream struct {
	cursor connector.Cursor
	start  int64
	opened time.Time

	saver      sync.WaitGroup
	stopSaving context.CancelFunc

	mu       sync.Mutex
	last     checkpoint
	unsaved  bool
	resuming bool            // the checkpoint's message is expected next
	running  []streamMessage // by offset, from the first that is not processed
}

type streamMessage struct {
	offset      int64
	fingerprint fingerprint // of the message at through
	through     int64       // the last of the processed messages that follow it directly, or offset
}

func loadStream(ctx context.Context, channel connector.Subscription) (*stream, error) {
	if channel.Cursor == nil {
		return nil, errors.New("this node cannot store the offset of a stream")
	}
	entries, err := channel.Cursor.Load(ctx)
	if err != nil {
		return nil, err
	}
	st, a := &stream{cursor: channel.Cursor, opened: time.Now()}, &channel.S.AMQP
	if stored := entries[cursorKey]; stored != nil {
		if err := json.Unmarshal(stored, &st.last); err != nil {
			return nil, fmt.Errorf("decode the stream's stored offset: %w", err)
		}
	}
	if st.last.Queue != a.Queue {
		st.last = checkpoint{Queue: a.Queue, Offset: a.StartOffset}
	}
	st.start, st.resuming = st.last.Offset, len(st.last.Fingerprint) > 0
	return st, nil
}

// track records the arrival of a message, and reports whether it still has to be processed.
func (s *source) track(m *amqp091.Delivery, f fingerprint) (fresh bool, err error) {
	offset, ok := m.Headers[offsetHeader].(int64)
	switch {
	case s.stream == nil:
		if ok {
			s.history.sawOffset.Store(true)
			s.resume.arrive(offset)
		}
		return true, nil
	case !ok:
		return false, fmt.Errorf("queue %q is not a stream; change amqp.queue_type", s.spec.AMQP.Queue)
	}
	fresh, gap, err := s.stream.arrive(offset, f)
	if gap != "" {
		s.reportGap(gap)
	}
	if fresh || err != nil {
		return fresh, err
	}
	if s.socket.frames.isLarge(int64(len(m.Body))) {
		s.socket.frames.release()
	}
	return false, s.explain(s.ch.Ack(m.DeliveryTag, false))
}

func (st *stream) arrive(offset int64, f fingerprint) (fresh bool, gap string, err error) {
	st.mu.Lock()
	defer st.mu.Unlock()
	first := st.resuming
	st.resuming = false
	switch {
	case !first:
	case offset == st.start && bytes.Equal(f[:], st.last.Fingerprint):
		return false, "", nil
	case offset <= st.start:
		st.last, st.unsaved = checkpoint{Queue: st.last.Queue}, true
		gap = fmt.Sprintf("stream %q was recreated, so the messages that the channel had not read are lost; republish them if you need them", st.last.Queue)
		return false, gap, fmt.Errorf("stream %q was replaced, because it has another message at the stored offset; restarting from its oldest message", st.last.Queue)
	case offset > st.start+1:
		gap = fmt.Sprintf("offsets %d to %d of stream %q were deleted before the channel read them; raise the stream's retention", st.start+1, offset-1, st.last.Queue)
	}
	st.running = append(st.running, streamMessage{offset, f, offset})
	return true, gap, nil
}

// restart discards the checkpoint of a stream that has been deleted.
func (st *stream) restart() {
	st.mu.Lock()
	defer st.mu.Unlock()
	if st.resuming {
		st.last, st.start, st.resuming, st.unsaved = checkpoint{Queue: st.last.Queue}, 0, false, true
	}
}

// finish records a processed message. Only unprocessed ones are retained, so memory does not grow
// behind one that waits.
func (st *stream) finish(offset int64) {
	st.mu.Lock()
	defer st.mu.Unlock()
	i, found := slices.BinarySearchFunc(st.running, offset, func(m streamMessage, offset int64) int { return cmp.Compare(m.offset, offset) })
	if !found {
		return
	}
	m := st.running[i]
	if i > 0 {
		st.running[i-1].through, st.running[i-1].fingerprint = m.through, m.fingerprint
	} else {
		st.last.Offset, st.last.Fingerprint, st.unsaved = m.through, m.fingerprint[:], true
	}
	st.running = slices.Delete(st.running, i, i+1)
}

// savePeriodically stores the checkpoint until ctx ends, and once more then. A failure
// ends the source, because another node may have taken over.
func (s *source) savePeriodically(ctx context.Context) {
	ticker := time.NewTicker(saveEvery)
	defer ticker.Stop()
	for open := true; open; {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			open = false
		}
		if err := s.stream.save(context.WithoutCancel(ctx)); err != nil {
			s.link.host.Log().Warn("cannot store the stream's offset; some messages will be delivered again", "queue", s.spec.AMQP.Queue, "error", err)
			s.end(err)
			return
		}
	}
}

func (st *stream) save(ctx context.Context) error {
	st.mu.Lock()
	last, unsaved := st.last, st.unsaved
	st.unsaved = false
	st.mu.Unlock()
	if !unsaved {
		return nil
	}
	text, err := json.Marshal(last)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	return st.cursor.Save(ctx, map[string][]byte{cursorKey: text})
}

// streamProblem describes how the channel misses messages of a stream, or returns "".
func (s *source) streamProblem(ctx context.Context) string {
	st, queue := s.stream, s.spec.AMQP.Queue
	if st == nil {
		if !s.consumesStream(ctx) {
			return ""
		}
		return fmt.Sprintf("queue %q is a stream, so messages are skipped when a node restarts or the connection is changed, and every node gets each message; "+
			"set amqp.queue_type to stream", queue)
	}
	st.mu.Lock()
	defer st.mu.Unlock()
	if st.resuming && time.Since(st.opened) > s.link.spec.Timeout.Std() {
		return fmt.Sprintf("stream %q has no message at or after the stored offset %d; if the stream was recreated, delete and recreate the channel", queue, st.start)
	}
	return ""
}

// probeStream is refused unless the queue is a stream. Messages that were forwarded from a stream
// have its header too, but only a stream accepts a consumer with an offset.
func (s *source) probeStream(ch *amqp091.Channel) error {
	if err := ch.Qos(1, 0, false); err != nil {
		return err
	}
	if _, err := ch.Consume(s.spec.AMQP.Queue, "", false, false, false, false, amqp091.Table{offsetHeader: "next"}); err != nil {
		return err
	}
	return ch.Close()
}

// consumesStream reports whether the queue is known to be a stream.
func (s *source) consumesStream(ctx context.Context) bool {
	if s.history.sawOffset.Load() && s.history.isStream.Load() == nil {
		err := s.query(ctx, s.probeStream)
		if err == nil || refused(err) {
			s.history.isStream.Store(new(err == nil))
		}
	}
	known := s.history.isStream.Load()
	return known != nil && *known
}
