package outcomes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/runtime/socketwatch"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/textlimit"
)

const (
	toolPrefix = ReservedPrefix + "tool/"

	// MaxToolResult is the size in bytes of the largest result that is stored. Its record is encoded twice.
	MaxToolResult = 512 << 10

	// maxArgumentsText is how many bytes of a call's arguments an operator can see.
	maxArgumentsText = 500

	// toolClaimTTL is how long after its last renewal a call counts as interrupted.
	toolClaimTTL = 10 * time.Second

	// causeToolNotAwaited is the cause of a release that has no message to resend, such as after a crash.
	causeToolNotAwaited = "tool_not_awaited"
)

// The reasons why a tool call is not started.
var (
	ErrOtherArguments = errors.New("its ID was used with other arguments")
	ErrStillRunning   = errors.New("an earlier call with its ID is still running")
	ErrUnknownOutcome = errors.New("the outcome of an earlier call with its ID is unknown")
	ErrNotReleased    = errors.New("no operator has released it")
)

// ToolCall is an attempt at a call of an MCP tool that must not take effect twice.
type ToolCall struct {
	// Call has the identity under which it is recorded. If it has a RepeatID, it is a resend, which starts only
	// after a release.
	Call *service.Call
	// Arguments is a digest. An empty one matches all others.
	Arguments string
	// EarlierArguments is the digest that an earlier release has stored for the same arguments.
	EarlierArguments string
	// Idempotent means that it may start again after an attempt with an unknown outcome.
	Idempotent bool
}

// ToolResult is how a tool call has ended. It is empty if the result is not available.
type ToolResult struct {
	Output  []byte `json:"output,omitempty"`
	Failure []byte `json:"failure,omitempty"`
}

// ToolClaim is the right to run a tool call. Its holder must call one of its methods, once.
type ToolClaim struct {
	ledger   *Ledger
	call     *service.Call // valid until one of the methods returns
	cid      string
	record   odb.Once
	details  details
	doubtful bool // an earlier attempt may have taken effect
	stop     func()
}

func isToolCall(key string) bool { return strings.HasPrefix(key, toolPrefix) }

// BeginToolCall returns either a claim or the result of an earlier attempt. It waits for a running one until ctx
// ends. After an error, the call must not run.
func (l *Ledger) BeginToolCall(ctx context.Context, t ToolCall) (*ToolClaim, ToolResult, error) {
	if admitted, err := l.admitEncryption(ctx); !admitted {
		return nil, ToolResult{}, cmp.Or(err, errors.New("a member of the cluster cannot read encrypted records"))
	}
	key := toolPrefix + t.Call.RequestID()
	for attempt := 0; ; attempt++ {
		claim, result, err := l.tryToolCall(ctx, key, t)
		if !errors.Is(err, ErrStillRunning) && odb.KindOf(err) != odb.Conflict {
			if attempt > 0 && err != nil && ctx.Err() != nil {
				err = ErrStillRunning
			}
			return claim, result, err
		}
		if !backoff.Sleep(ctx, backoff.Policy{First: 10 * time.Millisecond, Max: 500 * time.Millisecond}.Delay(attempt)) {
			return nil, ToolResult{}, ErrStillRunning
		}
	}
}

func (l *Ledger) tryToolCall(ctx context.Context, key string, t ToolCall) (*ToolClaim, ToolResult, error) {
	o, err := l.read(ctx, key)
	if err != nil {
		return nil, ToolResult{}, err
	}
	resent := t.Call.RepeatID != ""
	d := detailsOf(o)
	if o.State == "" || o.State == odb.OnceDone && o.Left <= 0 && !d.Send {
		if resent {
			return nil, ToolResult{}, ErrNotReleased
		}
		claim, err := l.claimToolCall(ctx, key, t, o)
		return claim, ToolResult{}, err
	}
	l.decrypt(ctx, &d)
	switch {
	case d.Encrypted != nil:
		return nil, ToolResult{}, fmt.Errorf("decrypt the record %s: this node lacks its key", key)
	case d.Value != "" && t.Arguments != "" && d.Value != t.Arguments && d.Value != t.EarlierArguments:
		return nil, ToolResult{}, ErrOtherArguments
	case d.Send:
		t.Arguments = d.Value // a resend has none
	case o.State == odb.OnceDone:
		return nil, d.Tool, nil
	case o.State == odb.OnceBegun:
		return nil, ToolResult{}, ErrStillRunning
	case !d.Idempotent || !t.Idempotent || resent:
		return nil, ToolResult{}, ErrUnknownOutcome
	}
	claim, err := l.claimToolCall(ctx, key, t, o)
	return claim, ToolResult{}, err
}

// claimToolCall replaces a record, which can be empty, with a claim. The claim has all that an operator needs
// if the node fails.
func (l *Ledger) claimToolCall(ctx context.Context, key string, t ToolCall, old odb.Once) (*ToolClaim, error) {
	c := &ToolClaim{ledger: l, call: t.Call, cid: t.Call.CID, doubtful: old.State == odb.OnceLost, stop: func() {}}
	c.details = details{At: l.cfg.Now(), Idempotent: t.Idempotent}
	if deadline := t.Call.Deadline; !deadline.IsZero() && !t.Idempotent {
		c.details.RunsUntil = c.details.At.Add(time.Until(deadline))
	}
	c.details.Value, c.details.Keys = t.Arguments, businessKeysOf(t.Call)
	l.describeArguments(&c.details, t.Call)
	c.record = odb.Once{Key: key, Holder: Holder(l.cfg.Node, t.Call), State: odb.OnceBegun, Left: toolClaimTTL, Answer: c.details.encode()}
	change := odb.OnceChange{To: c.record, Holders: []string{c.record.Holder}}
	if old.State != "" {
		change = odb.OnceChange{To: c.record, From: &old}
	}
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), toolClaimTTL) // a disconnect must not orphan the claim
	defer cancel()
	if err := l.change(limited, change); err != nil {
		if odb.KindOf(err) != odb.Conflict {
			c.Abandon(ctx) // the ODB may have stored it
		}
		return nil, err
	}
	renewing, stop := context.WithCancel(context.WithoutCancel(ctx))
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for backoff.Sleep(renewing, toolClaimTTL/4) {
			_ = l.cfg.Store.RenewOnce(renewing, c.record, toolClaimTTL) // meanwhile, others see an unknown outcome
		}
	}()
	c.stop = func() { stop(); <-stopped }
	return c, nil
}

// describeArguments adds the input of a call to d, if its channel's settings allow storing content. A node that
// fails during the call leaves no message.
func (l *Ledger) describeArguments(d *details, c *service.Call) {
	l.setContentRule(d, c)
	if !d.Hidden {
		d.Text = textlimit.Bytes(l.cfg.Secrets.Mask(string(c.Input)), maxArgumentsText)
	}
}

// Complete stores the result for [DefaultKeep]. One that is too large is omitted.
func (c *ToolClaim) Complete(ctx context.Context, result ToolResult) {
	if len(result.Output)+len(result.Failure) <= MaxToolResult {
		c.details.Tool = result
	}
	c.details.At, c.details.Keys, c.details.Text = c.ledger.cfg.Now(), nil, ""
	c.record.Left = DefaultKeep
	c.end(ctx, odb.OnceDone)
}

// Abandon records that the attempt had no effect, so that the call may run again.
func (c *ToolClaim) Abandon(ctx context.Context) {
	if c.doubtful {
		c.end(ctx, odb.OnceLost)
		return
	}
	c.end(ctx, "")
}

// Lose records that the attempt has failed after a possible effect. The call does not run again unless an operator
// releases it. It counts as running until its abandoned code has ended; see [socketwatch.Watch.NoteAbandoned].
func (c *ToolClaim) Lose(ctx context.Context, sockets *socketwatch.Watch) {
	call := c.call
	c.details.Connection, c.details.Keys = call.AffectedConnection(), businessKeysOf(call)
	c.details.addMessage(messageRef{
		Identity: digest(call.Identity.Channel, call.RequestID()),
		CID:      cmp.Or(call.RepeatID, call.CID),
		Service:  call.Service,
		Resend:   true,
		Request:  call.Identity.ID,
	})
	if !sockets.HasAbandoned() {
		c.end(ctx, odb.OnceLost)
		return
	}
	go func() {
		detached := context.WithoutCancel(ctx)
		sockets.AwaitAbandoned(detached)
		c.end(detached, odb.OnceLost)
	}()
}

// end stores the final state, in the outbox if the ODB is unavailable.
func (c *ToolClaim) end(ctx context.Context, state odb.OnceState) {
	c.stop()
	c.details.RunsUntil = time.Time{}
	to := c.record
	to.State, to.Answer = state, c.details.encode()
	if state == "" {
		to.Answer = nil
	}
	if !c.ledger.put(ctx, odb.OnceChange{To: to, Holders: []string{to.Holder}}, false) && state != "" {
		c.ledger.cfg.Log.WarnContext(ctx, "a tool call has ended after its claim had expired and was replaced; check the remote system for a duplicate",
			"key", to.Key, "cid", c.cid)
	}
}

// checkToolCallEnded returns a Conflict while the call of an expired claim can still take effect. Its node may only be
// frozen, or cut off from the ODB.
func (l *Ledger) checkToolCallEnded(op string, o odb.Once) error {
	left := detailsOf(o).RunsUntil.Sub(l.cfg.Now())
	if left <= 0 {
		return nil
	}
	return odb.Errorf(odb.Conflict, op, o.Key, "node %s may still be running this call, and can complete it in the next %s; "+
		"wait that long, check the other system again, and then decide", l.describe(o).Node, left.Truncate(time.Second)+time.Second)
}

// releasedToolCall returns the details that replace those of o. Its ID remains bound to its arguments.
func (l *Ledger) releasedToolCall(ctx context.Context, o odb.Once) []byte {
	old := detailsOf(o)
	l.decrypt(ctx, &old)
	released := details{Send: true}
	released.Value = old.Value
	return released.encode()
}

// settleToolCall stores the result that an operator has given for o. With null, the result is not available.
func (l *Ledger) settleToolCall(ctx context.Context, in api.OnceDecision, o odb.Once, result []byte) (Decision, error) {
	const op = "settle"
	if o.State == odb.OnceDone && !in.Force {
		return Decision{}, odb.Errorf(odb.Conflict, op, in.Key, "it has already completed, or another operator has settled or released it")
	}
	if len(result) > MaxToolResult {
		return Decision{}, odb.Errorf(odb.Invalid, op, in.Key, "the result of a tool call can have at most 512 KiB")
	}
	old := detailsOf(o)
	l.decrypt(ctx, &old)
	settled := details{At: l.cfg.Now()}
	settled.Value = old.Value
	if string(result) != "null" {
		if err := l.checkToolResult(o, result); err != nil {
			return Decision{}, odb.Errorf(odb.Invalid, op, in.Key,
				"the result violates the service's output type (%v), so the agent could not read it; correct it, or give null as the result", err)
		}
		settled.Tool.Output = result
	}
	to := l.decided(o)
	to.Left, to.Answer = DefaultKeep, settled.encode()
	return Decision{Record: l.describe(o), ledger: l, key: o.Key, waiting: old.Messages}, l.commit(ctx, op, in, o, []odb.OnceChange{{From: &o, To: to}})
}

func (l *Ledger) checkToolResult(o odb.Once, result []byte) error {
	if l.cfg.CheckToolResult == nil {
		return nil
	}
	return l.cfg.CheckToolResult(l.describe(o).Service, result)
}
