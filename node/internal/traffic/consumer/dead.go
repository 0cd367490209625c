package consumer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/shellword"
)

const (
	// deadListInterval is how often a source is asked for its permanently failed and stuck messages.
	deadListInterval = 10 * time.Second
	// maxDeadListed limits how many permanently failed messages are listed from a source.
	maxDeadListed = 100
)

// newFailure builds the record that describes why a message failed permanently.
func (cr *channelRunner) newFailure(d *connector.Delivery, cid string, callErr *service.Error, attempts int) connector.Failure {
	failure := connector.Failure{
		ID: d.ID, Message: d.ID, CID: cid, At: cr.m.cfg.Now().UTC(), Node: cr.m.cfg.Node, Channel: cr.channel.Name, ChannelID: cr.channel.ID, Service: cr.channel.S.Service,
		Attempts: attempts, Status: callErr.HTTPStatus(), Code: callErr.Code, Error: callErr.Explained().Message, Details: callErr.Details, Type: d.Type, Meta: d.Meta,
	}
	if _, err := json.Marshal(failure.Details); err != nil { // the service chose them
		failure.Details = nil
	}
	return failure
}

// reportDead logs a permanently failed message, and returns the failure as JSON, to be passed to the source
// when the message is settled.
func (cr *channelRunner) reportDead(failure connector.Failure, callErr *service.Error) []byte {
	cr.log.Error("message failed permanently", "message", failure.ID, "cid", failure.CID, "attempts", failure.Attempts, "error", callErr)
	text, _ := json.MarshalIndent(failure, "", "  ") // Meta is JSON, and the details have been checked
	return append(text, '\n')
}

// storeDeadLetter stores the message as a dead letter, and retries until that succeeds. It returns false if it
// is interrupted before the dead letter is stored.
func (p *processor) storeDeadLetter(ctx context.Context, failure connector.Failure) (stored bool) {
	defer p.clearWaiting()
	failure = withTrace(failure, p.lastTrace)
	failure.ResponseLost = p.sends.responseLost
	if !mayBeOvertaken(failure) {
		failure.Pauses = p.countDeadLetter()
		defer func() { p.commitDeadLetterCount(failure.Pauses, stored) }()
	}
	limit := storeTimeout * time.Duration(1+len(p.delivery.Body)/(4<<20)) // a large body needs one request per part
	retry := backoff.Policy{First: minRetryWait, Max: storeTimeout}
	for pause := retry.First; ; pause = retry.Next(pause) {
		err := errors.New("this node has no dead letter store")
		if store := p.m.cfg.DeadLetters; store != nil {
			err = runWithTimeout(context.WithoutCancel(ctx), p.log, limit, func(ctx context.Context) error {
				return store.Put(ctx, p.channel, p.delivery.Delivery, failure)
			})
		}
		if err == nil {
			if p.lastTrace != nil {
				p.lastTrace.DeadLetter = deadletter.KeyOf(p.channel.ID, p.delivery.Delivery)
			}
			return true
		}
		p.markWaiting("cannot store a dead letter: "+errorMessage(err), base.NewCause(base.CauseODBUnavailable), true)
		if !p.sleep(ctx, pause, nil, nil) {
			return false
		}
	}
}

// withTrace returns failure with details added from e, the trace of the last attempt. e can be nil.
func withTrace(failure connector.Failure, e *trace.Exchange) connector.Failure {
	if e == nil {
		return failure
	}
	failure.Version, failure.Place = e.Version, e.Fault.Place
	if e.Fault.Code == failure.Code && e.Fault.Message != "" {
		failure.Error = e.Fault.Message // includes the cause, which operators may see but senders may not
		failure.Diagnosis = messagelog.DiagnosisOf(e)
	}
	if call, ok := e.Call.(*service.Call); ok && e.Fault.Code == failure.Code {
		failure.Rejection = call.Rejection()
	}
	failure.Keys, _ = e.MessageKeys()
	spans, _ := e.Spans()
	for _, span := range spans {
		if span.Kind == trace.Outgoing && !slices.Contains(failure.Outgoing, span.Name) {
			failure.Outgoing = append(failure.Outgoing, span.Name)
		}
	}
	return failure
}

// settleResent tells the source the outcome of resending one of its permanently failed messages. It does so
// even if ctx is canceled.
func (cr *channelRunner) settleResent(ctx context.Context, d *connector.Delivery, v connector.Verdict, reply []byte) error {
	err := runWithTimeout(context.WithoutCancel(ctx), cr.log, cr.timeouts.settle, func(ctx context.Context) error { return d.Settle(ctx, v, reply) })
	if err != nil {
		return fmt.Errorf("settle the message %s: %w", d.ID, err)
	}
	return nil
}

// settleResendFailure returns a message to its source as permanently failed after its resend has failed.
func (cr *channelRunner) settleResendFailure(ctx context.Context, d *connector.Delivery, cid string, callErr *service.Error, attempts int) error {
	defer cr.requestDeadListRefresh()
	return cr.settleResent(ctx, d, connector.Dead, cr.reportDead(cr.newFailure(d, cid, callErr, attempts), callErr))
}

// pollDeadMessages refreshes the list of dead messages until ctx is canceled. source is a [connector.Keeper]:
// a source that retains its dead messages. Polling is needed because operators can remove them directly at the
// source.
func (cr *channelRunner) pollDeadMessages(ctx context.Context, source connector.Keeper) {
	for ok := true; ok; ok = backoff.SleepOr(ctx, deadListInterval, cr.deadListStale) {
		cr.refreshDeadList(ctx, source)
		if _, ok := source.(connector.Reclaimer); ok && cr.m.cfg.AdoptFailures != nil {
			cr.mu.Lock()
			dead := cr.dead
			cr.mu.Unlock()
			cr.m.cfg.AdoptFailures(ctx, cr.channel, dead)
		}
	}
}

// describeFailure returns the error of a failure, preceded by its ID unless the error names the file itself.
func describeFailure(f connector.Failure) string {
	name, _, _ := strings.Cut(f.Message, "/")
	if strings.HasPrefix(f.Error, name+", ") || strings.HasPrefix(f.Error, name+": ") {
		return f.Error
	}
	return f.ID + ": " + f.Error
}

// refreshDeadList caches, for problem reports, the dead messages of a source that retains them (a
// [connector.Keeper]).
func (cr *channelRunner) refreshDeadList(ctx context.Context, source connector.Keeper) {
	cr.deadListMu.Lock()
	defer cr.deadListMu.Unlock()
	type listing struct {
		dead   []connector.Failure
		remedy string
	}
	found, err := callWithTimeout(ctx, cr.log, cr.timeouts.receive, func(ctx context.Context) (listing, error) {
		dead, err := source.Failures(ctx, maxDeadListed)
		return listing{dead, source.Remedy()}, err
	})
	if err != nil {
		return
	}
	if _, ok := source.(connector.Reclaimer); ok {
		found.remedy = fmt.Sprintf("resend or discard it (signalbox messages --unresolved --channel %s), or %s", shellword.Quote(cr.channel.Name), found.remedy)
	}
	cr.mu.Lock()
	defer cr.mu.Unlock()
	cr.dead, cr.remedy = found.dead, found.remedy
}

// currentDead returns the cached dead messages while the source is open. Otherwise the cache is not refreshed, and
// another node can resolve them. The caller holds cr.mu.
func (cr *channelRunner) currentDead() []connector.Failure {
	if cr.sharedSource == nil {
		return nil
	}
	return cr.dead
}

// requestDeadListRefresh makes pollDeadMessages list the source's dead messages again without waiting for its
// timer.
func (cr *channelRunner) requestDeadListRefresh() { signal(cr.deadListStale) }
