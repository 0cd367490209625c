package rehearsal

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/internal/runtime/rehearse"
	"signalbox.internal/node/internal/traffic/samples"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/textlimit"
)

// The causes that end a part early.
var (
	errCanceled    = errors.New("a user canceled the rehearsal")
	errTimeLimit   = errors.New("the time limit was reached")
	errSampleLimit = errors.New("the limit of samples was reached")
	errOutdated    = errors.New("the configuration has changed")
	errDraining    = errors.New("the node accepts no work")
)

// worker runs this node's part of one rehearsal.
type worker struct {
	cfg   Config
	turn  chan struct{}
	entry *entry
	order order

	permission content.Permission
	change     rehearse.Change
	trial      *rehearse.Rehearsal
	reads      []string // the connections that were read

	usedHeaders map[headerUse]bool
}

// run returns when the part is done.
func (w *worker) run(ctx context.Context) {
	defer close(w.entry.done)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	watcher.Go(func() {
		select {
		case <-w.entry.canceled:
			cancel(errCanceled)
		case <-ctx.Done():
		}
	})
	limited, release := context.WithTimeoutCause(ctx, timeLimit, errTimeLimit)
	defer release()
	err := w.rehearse(limited)
	if err != nil && limited.Err() != nil {
		err = context.Cause(limited)
	}
	var final part
	w.entry.update(func(p *part) { final = p.clone() })
	if err != nil {
		final.abort(w.omissionFor(err))
	}
	final.Done = true
	w.audit(final)
	w.entry.update(func(p *part) { *p = final })
}

func (w *worker) omissionFor(err error) rehearsalapi.Omission {
	switch {
	case errors.Is(err, errCanceled):
		return rehearsalapi.Omission{Reason: rehearsalapi.ReasonCanceled}
	case errors.Is(err, errTimeLimit):
		return rehearsalapi.Omission{Reason: rehearsalapi.ReasonTimeLimit}
	case errors.Is(err, errSampleLimit):
		return rehearsalapi.Omission{Reason: rehearsalapi.ReasonSampleLimit}
	case errors.Is(err, errOutdated):
		return rehearsalapi.Omission{Reason: rehearsalapi.ReasonOutdated}
	case errors.Is(err, errDraining), errors.Is(err, context.Canceled):
		return nodeOmission(w.cfg.Node, "is stopping or out of rotation")
	}
	return nodeOmission(w.cfg.Node, "cannot rehearse the change: "+textlimit.Bytes(w.cfg.Mask(err.Error()), maxValue))
}

func (w *worker) rehearse(ctx context.Context) error {
	h := w.order.Header
	if err := w.cfg.Await(ctx, h.Summary.Revision); err != nil {
		return fmt.Errorf("activate revision %d: %w", h.Summary.Revision, err)
	}
	before := w.cfg.Running()
	if before.Revision() != h.Summary.Revision {
		return errOutdated
	}
	planned := make([]odb.PlannedChange, len(w.order.Changes))
	for i, c := range w.order.Changes {
		planned[i].Change = c
	}
	w.change = rehearse.Change{Before: before, After: promote.After(before, planned), Sources: w.order.Sources, WithoutReads: h.Summary.WithoutReads}
	w.permission = content.For(h.User.Role, odb.Role(odb.MonitoringOf(before).Messages.ReadRole))
	w.usedHeaders = map[headerUse]bool{}
	q := &queue{sources: len(h.Scope.Sources)}
	first := q.next(func(index int) []samples.Sample { return w.list(ctx, index) })
	if err := w.check(ctx); err != nil || first == nil { // without samples, nothing is compiled
		return err
	}
	var err error
	if w.trial, err = w.cfg.Trials.Rehearse(ctx, w.change, w.permission); err != nil {
		return err
	}
	defer w.trial.Close()
	err = w.compareAll(ctx, q)
	w.reads = w.trial.Reads()
	return err
}

// check returns the reason why the part must not continue, if any. Connections and samples always follow the
// active configuration, so a result is valid only while that is the planned one.
func (w *worker) check(ctx context.Context) error {
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case w.cfg.Running().Revision() != w.order.Header.Summary.Revision:
		return errOutdated
	case !w.cfg.AcceptsWork():
		return errDraining
	}
	return nil
}

// list returns this node's samples of a source, and records their number.
func (w *worker) list(ctx context.Context, index int) (found []samples.Sample) {
	s, first := w.order.Header.Scope.Sources[index], w.order.Header.Nodes[0].ID == w.cfg.ID
	var empty string
	var err error
	if s.Kind == kindChannel && ctx.Err() == nil {
		found, empty, err = w.cfg.Samples.List(ctx, s.Name, first, w.permission)
	} else if first {
		found = []samples.Sample{{ID: s.Name}}
	}
	if ctx.Err() != nil {
		return nil
	}
	w.entry.update(func(p *part) {
		p.Sources[index].Listed, p.Sources[index].Total, p.Sources[index].Empty = true, len(found), empty
		if err != nil {
			p.Omissions.add(rehearsalapi.Omission{Source: s.Name, Reason: samples.ReasonOf(err), Detail: "on " + w.cfg.Node})
			p.Incomplete = true
		}
	})
	return found
}

func (w *worker) compareAll(ctx context.Context, q *queue) error {
	deadline, _ := ctx.Deadline()
	for compared := 0; ; compared++ {
		b := q.next(func(index int) []samples.Sample { return w.list(ctx, index) })
		switch {
		case b == nil:
			return w.check(ctx)
		case compared == maxSamples:
			return errSampleLimit
		}
		select {
		case w.turn <- struct{}{}:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		err := w.compareNext(ctx, b, q.allowance(time.Until(deadline)))
		<-w.turn
		if err != nil {
			return err
		}
	}
}

// compareNext compares and records the next sample of a source, and then yields to production.
func (w *worker) compareNext(ctx context.Context, b *backlog, allowance time.Duration) error {
	limited, cancel := context.WithTimeout(ctx, allowance)
	defer cancel()
	sample, start := b.samples[0], time.Now()
	from := w.order.Header.Scope.Sources[b.index]
	result := w.compare(limited, from, sample)
	took := time.Since(start)
	if err := w.check(ctx); err != nil {
		return err
	}
	for i, d := range result.Differences { // their values can come from reads, which no sample has
		result.Differences[i].Before, result.Differences[i].After = w.cfg.redact(from.Name, d.Field, d.Before, d.After)
	}
	dropped := b.advance(result.Outcome, took)
	w.entry.update(func(p *part) {
		p.record(b.index, sample.ID, result, w.cfg.Mask)
		if dropped {
			p.skip(b.index, rehearsalapi.Omission{Reason: rehearsalapi.ReasonTimeLimit})
		}
	})
	if w.cfg.Busy() {
		backoff.Sleep(ctx, min(yieldFactor*took, maxYield))
	}
	return nil
}

func (w *worker) compare(ctx context.Context, s source, sample samples.Sample) rehearse.Result {
	if s.Kind == kindJob {
		before, _ := odb.Find[*odb.JobSpec](w.change.Before, s.Kind, s.Name)
		after, _ := odb.Find[*odb.JobSpec](w.change.After, s.Kind, s.NewName)
		if before == nil || after == nil { // only a newer release can read it
			return rehearse.Result{Reason: rehearsalapi.ReasonUnreadable}
		}
		return w.trial.CompareJob(ctx, s.Name, before, after)
	}
	before, _ := odb.Find[*odb.ChannelSpec](w.change.Before, s.Kind, s.Name)
	after, _ := odb.Find[*odb.ChannelSpec](w.change.After, s.Kind, s.NewName)
	switch {
	case sample.Reason != "":
		return rehearse.Result{Reason: sample.Reason}
	case before == nil || after == nil:
		return rehearse.Result{Reason: rehearsalapi.ReasonUnreadable}
	}
	if header := w.usedHeader(ctx, before.Service, sample.HiddenHeaders()); header != "" {
		return rehearse.Result{Reason: rehearsalapi.ReasonRedacted, Detail: "the header " + header}
	}
	arrival := rehearse.Arrival{Time: sample.Time, XMLResponse: sample.HasXMLResponse(before)}
	result := w.trial.Compare(ctx, arrival, func(proposed bool, services *service.Registry, run func(context.Context, *service.Call, error)) error {
		if proposed {
			return w.cfg.Samples.Replay(ctx, sample, samples.Version{Spec: after, Config: w.change.After}, services, run)
		}
		return w.cfg.Samples.Replay(ctx, sample, samples.Version{Spec: before, Config: w.change.Before}, services, run)
	})
	if result.Err != nil && ctx.Err() == nil {
		result.Reason = samples.ReasonOf(result.Err)
	}
	if result.Outcome == rehearse.Equal && s.Reshaped {
		return rehearse.Result{Reason: rehearsalapi.ReasonSetting, Detail: s.Kind + "/" + s.Name}
	}
	return result
}

// audit records what this node has rehearsed, without values.
func (w *worker) audit(p part) {
	var counts rehearsalapi.Counts
	var sources []string
	for _, s := range p.Sources {
		addCounts(&counts, s.Counts)
		if s.Total > 0 {
			sources = append(sources, s.Name)
		}
	}
	if len(sources) == 0 {
		return
	}
	detail := fmt.Sprintf("samples rehearsed on %s, equal %d, different %d, rejected %d, not rehearsed %d, sources %s",
		w.cfg.Node, counts.Equal, counts.Different, counts.Rejected, counts.NotRehearsed, endpoint.Shorten(sources))
	if len(w.reads) > 0 {
		detail += ", connections read " + endpoint.Shorten(w.reads)
	}
	h := w.order.Header
	w.cfg.Audit(odb.AuditEntry{
		Actor: h.User.Actor.Name, Source: h.User.Actor.Source, Addr: h.User.Actor.Addr,
		Action: "rehearseSamples", Subject: "rehearsal/" + h.Summary.ID, Outcome: odb.AuditDone, Detail: detail,
	})
}
