package outcomes

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/textlimit"
)

const (
	claimPrefix = ReservedPrefix + "tool/" // stored keys cannot change

	// MaxResult is the size in bytes of the largest result that is stored. Its record is encoded twice.
	MaxResult = 512 << 10

	// maxArgumentsText is how many bytes of a call's arguments an operator can see.
	maxArgumentsText = 500

	// claimTTL is how long after its last renewal a call counts as interrupted.
	claimTTL = 10 * time.Second
)

// ClaimState is what the record of a [Claim] says about earlier attempts.
type ClaimState int

// The states of a claim.
const (
	ClaimFree      ClaimState = iota // there is no record, or its result has expired
	ClaimReleased                    // an operator has decided that the call did not happen
	ClaimConfirmed                   // the call has ended, or an operator has settled it
	ClaimRunning
	ClaimUnknown
)

// Result is how a claimed call has ended. It is empty if the result is not available.
type Result struct {
	Output  []byte `json:"output,omitempty"`
	Failure []byte `json:"failure,omitempty"`
}

// Claim is the record of a whole call that must not be repeated. Unlike an [Effect], it has a result, and its intent
// needs the ODB, because attempts can run at the same time. The exported fields describe the earlier attempt.
type Claim struct {
	State      ClaimState
	Arguments  string // a digest, or ""
	Idempotent bool
	Result     Result

	store   *Store
	call    *service.Call // valid until the claim has ended
	cid     string
	record  odb.Once
	details details
	stop    func()
}

func isClaim(key string) bool { return strings.HasPrefix(key, claimPrefix) }

// ReadClaim returns the claim with a key. After an error, the call must not run.
func (s *Store) ReadClaim(ctx context.Context, key string) (*Claim, error) {
	o, err := s.read(ctx, claimPrefix+key)
	if err != nil {
		return nil, err
	}
	o.Key = claimPrefix + key
	c, d := &Claim{store: s, record: o, stop: func() {}}, detailsOf(o)
	hasExpired := o.State == odb.OnceDone && o.Left <= 0 && !d.Send
	if o.State == "" || hasExpired {
		return c, nil
	}
	s.decrypt(ctx, &d)
	c.Arguments, c.Idempotent, c.Result = d.Value, d.Idempotent, d.Tool
	switch {
	case d.Encrypted != nil:
		return nil, fmt.Errorf("decrypt the record %s: this node lacks its key", o.Key)
	case d.Send:
		c.State = ClaimReleased
	case o.State == odb.OnceDone:
		c.State = ClaimConfirmed
	case o.State == odb.OnceBegun:
		c.State = ClaimRunning
	default:
		c.State = ClaimUnknown
	}
	return c, nil
}

// Begin records the intent of a call, with all that an operator needs if the node fails. The error is Conflict if the
// record has changed since it was read. Without an error, the caller must call Confirm, Withdraw or LeaveUnknown, once.
func (c *Claim) Begin(ctx context.Context, call *service.Call, arguments string, idempotent bool) error {
	s, old := c.store, c.record
	c.call, c.cid = call, call.CID
	c.details = details{At: s.cfg.Now(), Idempotent: idempotent}
	if deadline := call.Deadline; !deadline.IsZero() && !idempotent {
		c.details.RunsUntil = c.details.At.Add(time.Until(deadline))
	}
	c.details.Value, c.details.Keys = arguments, businessKeysOf(call)
	s.describeArguments(&c.details, call)
	c.record = odb.Once{Key: old.Key, Holder: Holder(s.cfg.Node, call), State: odb.OnceBegun, Left: claimTTL, Answer: c.details.encode()}
	change := odb.OnceChange{To: c.record, Holders: []string{c.record.Holder}}
	if old.State != "" {
		change = odb.OnceChange{To: c.record, From: &old}
	}
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), claimTTL) // a disconnect must not orphan the claim
	defer cancel()
	if err := s.change(limited, change); err != nil {
		if odb.KindOf(err) != odb.Conflict {
			c.Withdraw(ctx) // the ODB may have stored it
		}
		return err
	}
	renewing, stop := context.WithCancel(context.WithoutCancel(ctx))
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for backoff.Sleep(renewing, claimTTL/4) {
			_ = s.cfg.ODB.RenewOnce(renewing, c.record, claimTTL) // meanwhile, others see an unknown outcome
		}
	}()
	c.stop = func() { stop(); <-stopped }
	return nil
}

// describeArguments adds the input of a call to d, if its channel's settings allow storing content. A node that
// fails during the call leaves no message.
func (s *Store) describeArguments(d *details, c *service.Call) {
	s.setContentRule(d, c)
	if !d.Hidden {
		d.Text = textlimit.Bytes(s.cfg.Secrets.Mask(string(c.Input)), maxArgumentsText)
	}
}

// Confirm stores the result for [DefaultKeep]. One that is too large is omitted.
func (c *Claim) Confirm(ctx context.Context, result Result) {
	if len(result.Output)+len(result.Failure) <= MaxResult {
		c.details.Tool = result
	}
	c.details.At, c.details.Keys, c.details.Text = c.store.cfg.Now(), nil, ""
	c.record.Left = DefaultKeep
	c.end(ctx, odb.OnceDone)
}

// Withdraw records that the attempt had no effect, so that the call may run again.
func (c *Claim) Withdraw(ctx context.Context) {
	if c.State == ClaimUnknown { // an earlier attempt may have taken effect
		c.end(ctx, odb.OnceLost)
		return
	}
	c.end(ctx, "")
}

// LeaveUnknown records that the attempt has failed after a possible effect. The call does not run again unless an operator
// releases it. If awaitEnd is not nil, the call counts as running until that returns, in the background.
func (c *Claim) LeaveUnknown(ctx context.Context, awaitEnd func(context.Context)) {
	call := c.call
	c.details.Connection, c.details.Keys = call.AffectedConnection(), businessKeysOf(call)
	c.details.addMessage(messageRef{
		Identity: digest(call.Identity.Channel, call.RequestID()),
		CID:      cmp.Or(call.RepeatID, call.CID),
		Service:  call.Service,
		Resend:   true,
		Request:  call.Identity.ID,
	})
	if awaitEnd == nil {
		c.end(ctx, odb.OnceLost)
		return
	}
	go func() {
		detached := context.WithoutCancel(ctx)
		awaitEnd(detached)
		c.end(detached, odb.OnceLost)
	}()
}

// end stores the final state, in the outbox if the ODB is unavailable.
func (c *Claim) end(ctx context.Context, state odb.OnceState) {
	c.stop()
	c.details.RunsUntil = time.Time{}
	to := c.record
	to.State, to.Answer = state, c.details.encode()
	if state == "" {
		to.Answer = nil
	}
	if !c.store.put(ctx, odb.OnceChange{To: to, Holders: []string{to.Holder}}, false) && state != "" {
		c.store.cfg.Log.WarnContext(ctx, "a tool call has ended after its claim had expired and was replaced; check the remote system for a duplicate",
			"key", to.Key, "cid", c.cid)
	}
}
