package ledger

import (
	"context"
	"net/http"
	"slices"

	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/service"
)

// unconfirmedCommit is the intent of a table's commit as an [outcomes.Effect] with one part. It gets a record only when
// its outcome is unknown, because the run's header stores the intent.
type unconfirmedCommit struct {
	tracker  *outcomes.Tracker // can be nil
	key      string
	intent   outcomes.Intent
	question outcomes.Question
}

// leaveUnknown lists the commit as an unknown outcome, and returns the error for the call. It does not need the ODB.
func (c unconfirmedCommit) leaveUnknown(ctx context.Context) error {
	if c.tracker != nil {
		e := c.tracker.NewEffect(c.key)
		e.Question = &c.question
		if err := e.LeaveUnknown(ctx, c.intent); err != nil {
			return err
		}
	}
	return errUndecidedCommit(c.intent.Connection, &c.question)
}

// happened returns an operator's decision. Until there is one, it lists the commit and fails, and the decision resends
// the call's message.
func (c unconfirmedCommit) happened(ctx context.Context) (bool, error) {
	if c.tracker == nil {
		return false, c.leaveUnknown(ctx)
	}
	switch e, err := c.tracker.Read(ctx, c.key); {
	case err != nil:
		return false, errCommitUnchecked(err)
	case !e.Exists():
		return false, c.leaveUnknown(ctx)
	case e.IsOpen():
		return false, awaitCommit(ctx, e)
	default:
		return e.Complete, nil
	}
}

// requireDecidedCommits fails while a commit of the call's service on a connection has an unknown outcome. The decision
// then also resends the call's message.
func requireDecidedCommits(ctx context.Context, c *service.Call, connection string) error {
	tracker := outcomes.Of(c)
	if tracker == nil {
		return nil
	}
	undecided, err := tracker.Undecided(ctx, connection)
	if err != nil {
		return errCommitUnchecked(err)
	}
	for _, e := range slices.Backward(undecided) {
		if e.Question != nil && e.Service() == c.Service {
			return awaitCommit(ctx, e)
		}
	}
	return nil
}

func awaitCommit(ctx context.Context, e *outcomes.Effect) error {
	if err := e.Await(ctx); err != nil {
		return err
	}
	return errUndecidedCommit(e.Connection(), e.Question)
}

func errUndecidedCommit(connection string, q *outcomes.Question) error {
	e := service.Errorf(http.StatusFailedDependency, outcomes.CodeUnknown, "%s: %s, then settle or release the unknown outcome", connection, q.Warning.Text)
	e.Details = map[string]any{"connection": connection, "outcome": "unknown"}
	e.Diagnosis = q.Warning.Cause.With("connection", connection)
	return e
}

func errCommitUnchecked(err error) error {
	return service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "cannot check whether an earlier write has an unknown outcome: %v", err)
}
