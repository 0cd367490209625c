package pipeline

import (
	"context"
	"runtime/debug"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/connector/sql/handoff"
	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// Host runs a host operation on JSON. Its errors are [*service.Error].
type Host func(op string, args []byte) ([]byte, error)

// Environment is what the caller of the loop provides.
type Environment struct {
	Context context.Context //nolint:containedctx // that of the call, which ends with the attempt
	// Host runs every effect, so that trials, outcome records, rate limits and the fakes of a test apply.
	Host  Host
	Blobs *service.Blobs
	Store store.Store
	// HostWithRows is like Host for a SQL operation whose rows bypass JSON. It is nil unless the host supports that.
	HostWithRows func(op string, args []byte, batch *handoff.Batch) ([]byte, error)
	// TempDir holds the string tables of large workbooks. If it is empty, the directory of the system does.
	TempDir string
	Memory  MemoryLimit

	RawInput []byte        // the JSON of the call's input
	IsJob    bool          // the scheduler has called
	IsFile   bool          // a file channel has called
	Message  *value.Object // as a script's ctx.message; nil unless a channel has taken a message from a connection
	HTTP     *value.Object // with params and query, as a script's ctx.http; nil unless an HTTP channel has called

	Respond func(service.Reply) // sets the response of the call; nil if no caller waits for one
}

// Call is what all parts of one attempt share.
type Call struct {
	Environment
	Confidential bool // errors must not quote data
	Durable      bool // see [store.Begun.Durable]

	// Approved is as in [store.Resend].
	Approved []string
	// QueuedKeys are the business keys of the record that is being added to a target's queue, as {name, value}.
	QueuedKeys []any
	// SampleFiles is [store.Preview.Files].
	SampleFiles map[string][]byte
	// Reply is sent if the run succeeds.
	Reply *service.Reply
	// Omissions lists what a delivery of the whole run has omitted. That fails the run after all targets have their data.
	Omissions []*reject.Error
	// Doubts are the source's uncertain signs that records are missing. A mirror then asks before it removes rows.
	Doubts []string
	// Position is the tracker of package source/position, or nil.
	Position any
	// BeforeEffect, if set, is called before each operation that does more than compute. Its error prevents that.
	BeforeEffect func(op string) error
	// Delegate is set while requests run on other goroutines. It implements [Call.OnLoop] for them.
	Delegate func(work func())

	records, results *identify.Counter
	point            *bool
	originals        originals
	dialects         map[string]Dialect
	shared           map[any]any
}

// NewCall starts an attempt.
func NewCall(env Environment) *Call {
	c := &Call{Environment: env}
	c.originals.keep("", env.RawInput)
	return c
}

// Run is what sources, steps and writers know about the run. A part may get a changed copy.
type Run struct {
	*Call
	Meta *Meta // that which all records share

	Preview    bool
	Rehearsal  bool // it is not a preview, but starts no writer either
	Remembers  bool // the node remembers keys between runs
	AllowEmpty bool // the integration explicitly accepts input without records
	// Isolated means that the record is unchanged, so a script must not call other systems.
	Isolated bool

	Resend          string // a short ID, if a rejected record is resent; its output must not replace a file of the whole run
	OverwritesNewer bool   // an operator has asked to deliver outdated records too
	// Part is the number of a file of the whole run, or 0. It is above 1 for records that the files of earlier attempts lack.
	Part   int
	Target string // the fixed ID of the target that delivers such a file

	Mirrors    bool          // a target mirrors a table, so the input must be complete
	MirrorKeys []Func[[]any] // of the mirrored tables that need no step, so that a source can compute them

	Consumes bool // the job's query writes, so equal rows of different runs are different records
	// Transactions are those that a job's run commits after its delivery, by connection. Other statements on those must use them.
	Transactions map[string]Executor
	// MarkingConnections are those, other than that of the job's query, through which its rows can be marked.
	MarkingConnections []string
}

// Records returns the counter that identifies the source's records, whose scope is empty.
func (c *Call) Records() *identify.Counter {
	if c.records == nil {
		c.records = identify.NewCounter(c.Blobs)
	}
	return c.records
}

// Identify returns IDs that depend on the content, and on the number of equal values before in the run.
func (c *Call) Identify(scope string, values []any) ([]string, error) {
	if scope == "" {
		return c.idsOf(c.Records(), scope, values)
	}
	if c.results == nil {
		c.results = identify.NewCounter(c.Blobs)
	}
	return c.idsOf(c.results, scope, values)
}

// IdentifyAlone is like [Call.Identify], but counts only the equal values in this list.
func (c *Call) IdentifyAlone(scope string, values ...any) ([]string, error) {
	return c.idsOf(identify.NewCounter(c.Blobs), scope, values)
}

// idsOf uses the original digits of a list that is the whole input or a whole response, as stored IDs have them.
func (c *Call) idsOf(counter *identify.Counter, scope string, values []any) (ids []string, _ error) {
	original := c.originals.textOf(values)
	if original == "" {
		return counter.Values(scope, values)
	}
	for _, element := range gjson.Parse(original).ForEach {
		ids = append(ids, counter.JSON(scope, element.Raw))
	}
	return ids, nil
}

// largeRun is the number of records whose digests are worth a garbage collection.
const largeRun = 500_000

// Release ends the attempt. It returns a large run's memory to the operating system, which a busy node would otherwise
// retain.
func (c *Call) Release() {
	if c.records != nil && c.records.Total() >= largeRun {
		c.records, c.results, c.shared = nil, nil, nil
		debug.FreeOSMemory()
	}
}

// Digest returns the ID of a single value.
func (c *Call) Digest(v any) (string, error) {
	ids, err := c.IdentifyAlone("digest", v)
	return ids[0], err
}

// NotePoint adds whether a file confirms the decimal point. All files of an input must confirm it.
func (c *Call) NotePoint(confirmed bool) { c.point = new(confirmed && (c.point == nil || *c.point)) }

// HasPoint reports whether the input confirms the decimal point, so that 38.297 is not ambiguous.
func (c *Call) HasPoint() bool { return c.point != nil && *c.point }

// NoteDoubt passes a doubt about the input, unless it is empty, to the run's mirrors.
func (c *Call) NoteDoubt(doubt string) {
	if doubt != "" {
		c.Doubts = append(c.Doubts, doubt)
	}
}

// Shared returns the attempt's only value of a type. It starts as the zero value.
func (c *Call) Shared[T any]() *T {
	key := (*T)(nil)
	if c.shared[key] == nil {
		if c.shared == nil {
			c.shared = map[any]any{}
		}
		c.shared[key] = new(T)
	}
	return c.shared[key].(*T) //nolint:errcheck // the key is its type
}
