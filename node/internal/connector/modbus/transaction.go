package modbus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
)

// transaction is one request on its way to a unit.
type transaction struct {
	request request
	span    span
	write   *readings.Write // nil for a read
	poll    bool            // it waits for its turn without a limit, and is skipped while its unit is backed off
	ping    bool            // it does not make its unit a user of the bus

	sent   bool
	reused bool // its connection was already open
}

func newRead(unit int, s span) *transaction {
	return &transaction{request: readRequest(unit, s), span: s}
}

// begin must immediately precede the request, which must not be sent after an error.
func (t *transaction) begin(ctx context.Context) error {
	err := ctx.Err()
	if t.write != nil {
		err = t.write.Begin(ctx)
	}
	t.sent = err == nil
	return err
}

// silence is a response timeout.
type silence time.Duration

func (s silence) Error() string {
	return fmt.Sprintf("the unit did not respond within %s", time.Duration(s))
}

// lostError is a socket or serial port that failed during a request.
type lostError struct{ cause error }

func (e lostError) Error() string { return "the connection was lost: " + e.cause.Error() }

func (e lostError) Unwrap() error { return e.cause }

// responded reports whether a request ended with a valid response, which can be an exception.
func responded(err error) bool {
	_, rejected := errors.AsType[exception](err)
	return err == nil || rejected
}

// unitResponded is like responded, but false for the exceptions of a gateway.
func unitResponded(err error) bool { return responded(err) && !unitFailed(err) }

// unitFailed reports that the connection works, but no valid response came from the unit.
func unitFailed(err error) bool {
	_, silent := errors.AsType[silence](err)
	_, invalid := errors.AsType[malformed](err)
	e, _ := errors.AsType[exception](err)
	return silent || invalid || e.fromGateway()
}

// exchange waits for the transaction's turn and sends it once. Its error is ready for a service.
func (l *link) exchange(caller context.Context, t *transaction) ([]byte, error) {
	b, send, err := l.route()
	if err != nil {
		return nil, err
	}
	if t.write != nil && b.units.health(t.request.unit).failures > 1 {
		if err := l.checkBeforeWrite(caller, t); err != nil {
			return nil, err
		}
	}
	probe, err := b.units.admit(t)
	if err != nil {
		return nil, connector.Unavailable(l.host.Name(), false, err)
	}
	if probe {
		select {
		case b.probes <- struct{}{}:
			defer func() { <-b.probes }()
		case <-caller.Done():
			return nil, l.expired(caller, t)
		}
	}
	ctx, cancel := l.limit(caller, t)
	defer cancel()
	queued := time.Now()
	if !b.acquire(ctx, t.write != nil, l.Pause.Std()) {
		return nil, l.expired(caller, t)
	}
	defer b.release(l.Pause.Std())
	start := time.Now()
	data, err := send(ctx, t)
	if ctx.Err() != nil && !responded(err) {
		if caller.Err() != nil || start.Sub(queued) > l.timeout/10 { // the unit did not have its full time
			return nil, l.expired(caller, t)
		}
		err = silence(l.timeout)
		if !t.sent && l.Framing != framingRTU {
			err = connector.AtStep(connector.StepTCP, fmt.Errorf("cannot connect within %s", l.timeout))
		}
	}
	b.units.record(l, t.request.unit, time.Since(start), err)
	if err != nil {
		return nil, l.explain(b, t, err)
	}
	return data, nil
}

// checkBeforeWrite reads from a unit that fails repeatedly, because a write to a silent one has an unknown outcome.
func (l *link) checkBeforeWrite(ctx context.Context, t *transaction) error {
	_, err := l.read(ctx, newRead(int(t.request.unit), t.span))
	if _, invalid := errors.AsType[malformed](err); invalid || unitResponded(err) {
		return nil
	}
	if seen, ok := errors.AsType[*connector.Seen](err); ok {
		if details, ok := seen.Err.Details.(map[string]any); ok {
			details["sent"] = false
		}
	}
	return err
}

// limit applies the connection's timeout, which includes the wait for a turn.
func (l *link) limit(ctx context.Context, t *transaction) (context.Context, context.CancelFunc) {
	if t.poll {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, l.timeout)
}

// expired is the error of a transaction that ran out of time through no fault of its unit.
func (l *link) expired(caller context.Context, t *transaction) error {
	if caller.Err() != nil {
		return connector.SuspectUnit(connector.Stopped(caller, l.host.Name()), int(t.request.unit))
	}
	busy := connector.Unavailable(l.host.Name(), t.sent, fmt.Errorf(
		"the timeout of %s expired because the connection was busy; lower modbus.response_timeout, or poll less often", l.timeout))
	return connector.SuspectUnit(busy.Err, int(t.request.unit))
}

// explain converts the error of a sender. A silent unit makes the connection down only if no other one responds.
func (l *link) explain(b *bus, t *transaction, err error) error {
	if _, ready := errors.AsType[*connector.Seen](err); ready {
		return err
	}
	if !responded(err) && !unitFailed(err) {
		return connector.Unavailable(l.host.Name(), t.sent, err)
	}
	seen := connector.Unavailable(l.host.Name(), t.sent, fmt.Errorf("%s of unit %d: %w", t.span, t.request.unit, err))
	_, silent := errors.AsType[silence](err)
	_, at := b.units.responder(l, noUnit)
	seen.Down = silent && time.Since(at) >= l.responseTimeout+pingGrace
	if e, rejected := errors.AsType[exception](err); rejected {
		seen.Err.Details = map[string]any{"connection": l.host.Name(), "sent": true, "exception": int(e)}
	}
	if _, invalid := errors.AsType[malformed](err); unitFailed(err) && !invalid {
		seen.Err = connector.SuspectUnit(seen.Err, int(t.request.unit))
	}
	return seen
}
