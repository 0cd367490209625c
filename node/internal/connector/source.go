package connector

import (
	"context"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// Receiver is a [Link] that feeds channels.
type Receiver interface {
	// Receive begins to take what the channel names. ctx bounds the beginning alone. After
	// an error it is tried again.
	Receive(ctx context.Context, channel Subscription) (Source, error)
}

// Listener is a [Connector] whose channels accept connections instead of using an outgoing one.
// A sender waits for the outcome, so each message gets one attempt, or is stored if the channel
// is asynchronous. The source is a [Prefetcher], which sets how many messages run at a time.
type Listener interface {
	// Listen opens the channel's port. ctx bounds only the opening. After an error it is retried.
	Listen(ctx context.Context, channel Subscription) (Source, error)
}

// Drainer is a [Source] with messages that are [Delivery.Irreplaceable].
type Drainer interface {
	// Drain stops receiving, and returns when all received messages are settled or ctx ends. Next
	// is still called meanwhile. successor is the definition with which the channel restarts on
	// this node; nil if there is none or that is uncertain.
	Drain(ctx context.Context, successor *odb.ChannelSpec)
}

// CharsetSettings is implemented by the settings of a source that has a default character set.
type CharsetSettings interface {
	// DefaultCharset applies to messages that declare none. It is empty for UTF-8.
	DefaultCharset() string
}

// DefaultCharset returns the character set of a channel's messages that declare none.
func DefaultCharset(spec *odb.ChannelSpec) string {
	if s, ok := spec.Settings.(CharsetSettings); ok {
		return s.DefaultCharset()
	}
	return spec.File.Charset
}

// Source hands out the messages of one channel. Next belongs to one goroutine;
// deliveries are settled by any.
type Source interface {
	// Next waits for the next message. It keeps to ctx, whose end loses no message. Any
	// other error means that the source has come to its end: it is closed, and another
	// one begun after a while.
	Next(ctx context.Context) (*Delivery, error)

	// Close ends the source. What was not settled comes again, to this node or another. It
	// returns within a few seconds even if the remote system is frozen.
	Close() error
}

// Delivery is one message on its way to a service. It is delivered at least once: a
// node that dies before it has settled the message leaves it to be delivered again.
type Delivery struct {
	ID      string         // the same at each delivery of the message, and no other's in its channel
	Attempt int            // from 1, as the far side counts; 0 when it does not
	Type    string         // media type; empty when it is not known
	Body    []byte         // of at most the channel's max_body
	Meta    map[string]any // what else the service sees of it: JSON, such as the queue, headers, the file's name

	// Key orders messages: those with the same key run one at a time, in the order of Next.
	// Messages without a key have no order.
	Key string

	// Time is when the message was published, if the source knows. max_wait counts from it. It
	// is on the clock of [time.Now], so a source converts a time of any other clock by its age.
	Time time.Time

	// Origin is the context in which the message was published; nil if the source stores none.
	Origin *Origin

	// Revoked, if not nil, is closed when this node has lost the message, for example in a
	// rebalance. The runner starts no further attempt, lets a running call finish, and still
	// settles the delivery.
	Revoked <-chan struct{}

	// Lost, if not nil, is closed when another node may get the message although it is unsettled,
	// for example shortly before a lease expires. The runner treats the message as revoked, and
	// also cancels its running call.
	Lost <-chan struct{}

	// Extend, if set, is called every ExtendEvery while the runner holds the message, so that
	// the remote system does not deliver it to another consumer. An error has the effect of Lost.
	Extend      func(ctx context.Context) error
	ExtendEvery time.Duration

	// Failed, if set, records that so many attempts have failed, so that the count survives a
	// redelivery. It is best effort.
	Failed func(ctx context.Context, attempts int)

	// Stream replaces Body on a channel that passes the content in batches or as a blob.
	Stream *Stream

	// Redelivered reports that the source knows of an earlier delivery: the message was dead
	// and has been put back, or a node left it unsettled.
	Redelivered bool
	// QueueEntry identifies a message in a queue of the ODB. It is the same in each delivery, and differs for another
	// message with the same ID. Other sources set resumable.EntryByID or resumable.EntryByFlag, or leave it empty if
	// they cannot recognize a redelivery.
	QueueEntry string

	// Fault says why no service can ever take the message, such as a body above the
	// channel's max_body: it is dead at once. Nil: nothing is wrong with it.
	Fault *service.Error

	// Repeatable reports that the sender of a [Listener] may send the message again with the same
	// ID, so that an asynchronous channel must deduplicate it.
	Repeatable bool

	// Irreplaceable reports that the sender will not repeat the message. If the channel stops
	// before it is processed, it becomes a dead letter instead of being returned.
	Irreplaceable bool

	// WaitsForever exempts the message from max_wait, unless that is 0.
	WaitsForever bool

	// CheckReply, if set, is called with the result of a successful call. Its error fails the attempt.
	CheckReply func(reply []byte) *service.Error

	// Settle tells the far side what became of the message. It is called once. reply is
	// the service's answer, for protocols that have one; with Dead it is a [Failure] as
	// JSON. After an error the message may come again.
	Settle func(ctx context.Context, v Verdict, reply []byte) error
}

// CodeDeliveryLimit is the code of a [Delivery.Fault] that is not the message's own: the remote
// system is about to drop it. Its dead letter can be resent.
const CodeDeliveryLimit = "delivery_limit"

// CodeChannelStopped is the code of an irreplaceable message for which a stopping channel had no
// time. Its dead letter can be resent.
const CodeChannelStopped = "channel_stopped"

// Keeper is a [Source] whose dead messages stay at the far side, where people find them
// and can have them tried again.
type Keeper interface {
	// Failures lists the dead messages, the newest first, at most so many.
	Failures(ctx context.Context, most int) ([]Failure, error)

	// Remedy tells people how to have one of them tried again: "move it …".
	Remedy() string
}

// Failure says why a message is dead.
type Failure struct {
	ID       string         `json:"id"`
	Message  string         `json:"message"`
	CID      string         `json:"cid"`
	At       time.Time      `json:"at"`
	Node     string         `json:"node"`
	Channel  string         `json:"channel"`
	Service  string         `json:"service"`
	Attempts int            `json:"attempts"`
	Status   int            `json:"status"` // as HTTP has them
	Code     string         `json:"code"`
	Error    string         `json:"error"`
	Details  any            `json:"details,omitempty"`
	Type     string         `json:"type,omitempty"`
	Meta     map[string]any `json:"meta,omitempty"`

	ChannelID string `json:"channel_id,omitempty"` // survives a rename; absent in the records of earlier releases

	// From the trace of the last attempt, for dead letters.
	Version  string      `json:"-"`
	Place    string      `json:"-"`
	Outgoing []string    `json:"-"`
	Keys     []trace.Key `json:"-"`

	// ResponseLost is a connection at which a request of any attempt may have arrived without a response.
	ResponseLost string `json:"-"`

	// Pauses is the channel's pause_after if this dead letter pauses the channel, and otherwise 0.
	Pauses int `json:"-"`

	Rejection *base.Rejection `json:"-"` // see [service.Error.Rejection]
	Diagnosis *base.Cause     `json:"-"` // see [service.Error.Diagnosis]
}

// Verdict is what became of a delivery.
type Verdict int

// The verdicts.
const (
	Done     Verdict = iota + 1 // the work is done: the far side forgets the message
	Dead                        // no attempt is left, and its dead place has taken it: the far side forgets it, or keeps it with its failures
	Returned                    // nobody has worked on it: it is there again for whoever asks next
)
