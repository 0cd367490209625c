package readings

import (
	"errors"
	"fmt"
	"maps"
	"time"

	"signalbox.internal/odb"
)

var (
	errFull       = errors.New("the channel's buffer is full; restore the delivery of its messages, or raise readings.max_size")
	errFileClosed = errors.New("the buffer file is not open")
)

// intakeState is the part of a [Buffer] that concerns the messages of a broker.
type intakeState struct {
	awaitsSync bool  // the producer is about to call Sync
	rejection  error // why Store last returned false
	rejectedAt time.Time
}

// FromBroker reports whether the channels of a transport receive from a broker, and have a buffer only
// with readings.buffer=disk.
func FromBroker(transport string) bool { return transport == "mqtt" }

// HasBuffer reports whether a channel's messages wait in a buffer on each node.
func HasBuffer(transport, buffer string) bool {
	return Buffered(transport) || FromBroker(transport) && buffer != "memory"
}

func (b *Buffer) fromBroker() bool { return FromBroker(b.spec.Transport) }

// Store writes a message to the file, and reports whether it could. Otherwise the message must stay at
// the broker. It survives a power failure only after [Buffer.Sync]. receipt is stored with it, unless
// it is empty; see [Buffer.Receipts].
func (b *Buffer) Store(m *Message, receipt string) bool {
	defer b.lock()()
	err := errFull
	if !b.full() {
		err = b.storeMessage(m, receipt)
	}
	if err == nil {
		b.awaitsSync = true
		return true
	}
	if !b.rejecting() {
		b.log().Warn("messages stay at the broker", "error", err)
	}
	b.rejection, b.rejectedAt = err, time.Now()
	b.closeBatch() // it may be all that fills the buffer
	return false
}

func (b *Buffer) storeMessage(m *Message, receipt string) error {
	if b.diskErr == nil {
		body, err := m.encode()
		if err != nil {
			return err
		}
		now := b.store.now().Truncate(time.Millisecond) // the file's precision
		r := &record{key: topicKey + m.Topic, body: body, receipt: receipt, at: now, added: time.Now()}
		if b.push(r); r.row != 0 {
			return nil
		}
		b.memory, b.memoryBytes = b.memory[:len(b.memory)-1], b.memoryBytes-len(body)
	}
	if b.diskErr == nil {
		return errFileClosed
	}
	return fmt.Errorf("the disk buffer is unavailable: %w", b.diskErr)
}

// rejecting reports whether Store has failed recently. A buffer that is almost full accepts a message now and then.
func (b *Buffer) rejecting() bool { return time.Since(b.rejectedAt) < SyncEvery }

// Sync discards the receipts and makes all stored messages durable, so that they can be acknowledged.
func (b *Buffer) Sync() error {
	err := b.prepareSync()
	if err == nil {
		err = syncFile(b.path())
	}
	if err == nil {
		return nil
	}
	return fmt.Errorf("sync the disk buffer: %w", err)
}

func (b *Buffer) prepareSync() error {
	defer b.lock()()
	b.awaitsSync = false
	if b.file == nil {
		return errFileClosed
	}
	if err := b.file.deleteReceipts(); !b.check(err) {
		return err
	}
	b.file.unsynced = false
	return nil
}

// Removed signals that [Buffer.ReleaseReceipt] may succeed for another message.
func (b *Buffer) Removed() <-chan struct{} { return b.removed }

// ReleaseReceipt discards the receipt of a message that has been processed, and reports whether it did.
// The message can then be acknowledged without a sync.
func (b *Buffer) ReleaseReceipt(receipt string) bool {
	defer b.lock()()
	if b.file == nil || !b.file.processed[receipt] {
		return false
	}
	delete(b.file.processed, receipt)
	delete(b.file.receipts, receipt)
	return true
}

// Receipts returns those of the messages that were stored and cannot have been acknowledged, so the broker
// sends them again. Those of an earlier process are included, unless it has processed their message.
func (b *Buffer) Receipts() map[string]bool {
	defer b.lock()()
	if b.file == nil {
		return nil
	}
	return maps.Clone(b.file.receipts)
}

// ForgetReceipts must be called when the receipts may name other messages: the broker has lost the
// session, or another node has used it.
func (b *Buffer) ForgetReceipts() {
	defer b.lock()()
	if f := b.file; f != nil {
		b.check(f.deleteReceipts())
		f.clearReceipts()
	}
}

// prefetchOf returns how many messages are read ahead, so that other topics proceed while one is retried.
func prefetchOf(spec *odb.ChannelSpec) int {
	if FromBroker(spec.Transport) && spec.MaxInFlight > 1 && spec.Readings.Batch == 0 {
		return max(spec.MQTT.Prefetch, spec.MaxInFlight)
	}
	return max(spec.MaxInFlight, 1)
}
