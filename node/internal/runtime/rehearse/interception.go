package rehearse

import (
	"context"
	"encoding/json"
	"net/http"

	"signalbox.internal/node/internal/runtime/state"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb"
)

// interceptor replaces a host operation in a rehearsal. It runs with the mutex of o, and only while o is running.
type interceptor func(ctx context.Context, o *observedCall, r request) (any, error)

// request is one use of a host operation.
type request struct {
	call      *service.Call
	operation string
	args      json.RawMessage
}

// rehearsalOperations returns the operations of one version. An undeclared one counts as a write, so
// it cannot have an effect.
func rehearsalOperations(snap *odb.Snapshot, reads *responses) map[string]service.Operation {
	chosen := map[string]interceptor{}
	for name := range reads.external {
		chosen[name] = intercepted(name, reads.in(snap))
	}
	for name, op := range state.DefinitionOperations(snap) {
		chosen[name] = unchanged(op)
	}
	all := map[string]service.Operation{}
	for name, run := range chosen {
		all[name] = func(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
			o := callOf(ctx)
			return o.whileRunning(func() (any, error) {
				if err := checkConnection(reads.change.Before, snap, args); err != nil {
					return nil, err
				}
				return run(ctx, o, request{c, name, args})
			})
		}
	}
	return all
}

// checkConnection fails an operation on an active connection that the version with snap lacks.
func checkConnection(active, snap *odb.Snapshot, args json.RawMessage) error {
	var on struct{ Connection string }
	_ = json.Unmarshal(args, &on) // the operation rejects invalid arguments
	_, isActive := active.Get(kindOutgoing, on.Connection)
	if _, defined := snap.Get(kindOutgoing, on.Connection); isActive && !defined {
		return service.Errorf(http.StatusInternalServerError, service.CodeNoOut, "outgoing connection %q not found", on.Connection)
	}
	return nil
}

// intercepted returns the replacement of an external operation.
func intercepted(name string, read interceptor) interceptor {
	if simulation := simulated(name); simulation != nil {
		return simulation
	}
	switch does := effect.Of(name); {
	case does.Is(effect.Secret):
		return skipping(rehearsalapi.ReasonSecret)
	case does.Is(effect.Rehearsable) && does.Is(effect.ByStatement):
		return querying(read)
	case does.Is(effect.Rehearsable):
		return func(ctx context.Context, o *observedCall, r request) (any, error) {
			if does.Writes(r.args) {
				return firstWrite(ctx, o, r)
			}
			return read(ctx, o, r)
		}
	case does.Is(effect.Reads):
		return skipping(rehearsalapi.ReasonOperation) // stopping there would compare nothing
	}
	return firstWrite
}

// simulated returns the replacement of an operation that belongs to a cursor, transaction, claim or run, or nil.
func simulated(name string) interceptor {
	switch name {
	case "sql.fetch":
		return fetchRows
	case "sql.close":
		return closeCursor
	case "sql.begin": // until its first write, a transaction has only queries
		return returning(`{"transaction":"rehearsal"}`)
	case "sql.commit", "sql.rollback", "cache.made", "once.end":
		return returning("null")
	case "cache.begin": // a cached item would hide a change of the code that computes it
		return returning(`{"found":false,"token":1}`)
	case "once.begin": // production has already used the sample's key
		return claiming(`{"found":false,"id":1}`)
	case "lock.take":
		return claiming(`{"id":1,"fence":1}`)
	case "lock.held", "lock.release":
		return returning("true")
	case "outgoing.throttled", "outgoing.loginRejected":
		return skipping(rehearsalapi.ReasonReadFailed)
	case "workflow.start", "workflow.read":
		return skipping(rehearsalapi.ReasonWorkflow)
	}
	return nil
}

func firstWrite(_ context.Context, o *observedCall, r request) (any, error) {
	return nil, o.stopAtWrite(r.call, r.operation, without(r.args, "transaction"))
}

func unchanged(op service.Operation) interceptor {
	return func(ctx context.Context, _ *observedCall, r request) (any, error) { return op(ctx, r.call, r.args) }
}

func returning(result string) interceptor {
	return func(context.Context, *observedCall, request) (any, error) { return json.RawMessage(result), nil }
}

// claiming grants a key or lock without storing it. Its arguments are compared like those of a write.
func claiming(result string) interceptor {
	return func(_ context.Context, o *observedCall, r request) (any, error) {
		return json.RawMessage(result), o.record(r.call, r.operation, r.args)
	}
}

func skipping(reason string) interceptor {
	return func(_ context.Context, o *observedCall, r request) (any, error) {
		detail := r.operation
		switch reason {
		case rehearsalapi.ReasonReadFailed:
			detail = subjectOf(r.args)
		case rehearsalapi.ReasonWorkflow:
			detail = r.call.Service
		}
		return nil, o.skip(reason, detail)
	}
}
