package ledger

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/pipeline/memory"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

const runIDLength = 16

// attempt is one call of an integration's service. The lock of its progress guards it.
type attempt struct {
	*progress
	call      *service.Call
	control   *resumable.Run
	origin    messagelog.Origin
	channelID string
	file      string
	formerKey string            // see [Ledger.findFormerHeader]
	direct    bool              // no source or scheduler will repeat the call
	onlyReads bool              // its progress is neither read nor stored
	claim     *deadletter.Claim // of the rejected record that is its input, if any

	earlier      map[string][]uint64 // the sorted marks of earlier attempts, by scope
	met          map[uint64]bool     // the rejections that its input contains
	missing      []string
	invalid      []string          // see [integrationapi.Run.Invalid]
	rejection    *base.Rejection   // see [integrationapi.Run.Rejection]
	rejectedKeys []api.BusinessKey // see [integrationapi.Run.Keys]
	diagnosis    *base.Cause       // see [integrationapi.Run.Diagnosis]
	reread       int64             // see [integrationapi.Run.Reread]
	passed       int               // see [attempt.pass]
	indexed      bool              // it has reported business keys
	ended        bool

	canceled <-chan struct{} // of its call, as of the last commit

	redactedKeys []string
	targets      []store.Target
	routes       routes
	untouched    bool // see [store.End.Untouched]

	intents intentState

	open     map[openRecord][]string        // the keys of earlier rejections, oldest first
	reopened map[string][]*deadletter.Claim // those that it has claimed, by the ID of their record

	began      time.Time
	read       time.Time // see [position]
	turn       *turn     // nil unless the integration overwrites by key, or reads from a position
	hasTurn    bool      // it need not wait for earlier attempts
	isRepeated bool      // its input has been attempted before
	watched    bool      // see [watchID]
	remembers  bool      // the integration has the step changed

	overrules      bool // the operator sends it anyway, although it may have been delivered
	continuesBatch bool // its input is the [unloggedBatch] of an interrupted attempt
	lacksWrites    bool // a restore may have lost the keys of later input

	sourcePosition *sourcePosition // set if it reads only what is new

	mirror     *mirrorRun // set if its input is a complete one
	scope      string     // see [store.Mirrors]
	notRemoved *integrationapi.NotRemoved
	habit      *endHabit // set at the end of its first text

	// Only the store of its call uses these, so they need no lock.
	memory   *memory.Attempt
	compared int      // records
	underWay []uint64 // the remembered keys of its latest write

	published integrationapi.Run // guarded by Ledger.mu
}

func invalidArgs(format string, args ...any) error {
	return service.Errorf(http.StatusInternalServerError, service.CodeArguments, format, args...)
}

// unavailable returns an error with which a message waits without using an attempt.
func unavailable(err error) error {
	return service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "cannot read or store the integration's progress and rejected records: %v", err)
}

func (l *Ledger) begin(ctx context.Context, c *service.Call, in store.Start) (out store.Begun, err error) {
	a := l.newAttempt(ctx, c, in.Name)
	a.remembers = in.Remembers
	c.OnlyReplies = a.direct && in.Effects != store.Delivers
	a.onlyReads = a.direct && (in.Effects == store.OnlyReads || c.Agent().ReadOnly)
	if err := l.admit(ctx, a, in); err != nil {
		return out, err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := l.recognizeFile(ctx, a); err != nil {
		return out, err
	}
	if err := l.resume(ctx, a); err != nil {
		return out, unavailable(err)
	}
	if err := l.storeArrival(ctx, a); err != nil {
		return out, unavailable(err)
	}
	if err := l.checkRestoredSource(ctx, a); err != nil {
		return out, err
	}
	if err := l.listOpen(ctx, a, in.Remembers); err != nil {
		return out, unavailable(err)
	}
	a.CID = a.origin.CID
	out = l.begun(a)
	if err := l.placeInput(ctx, a, &out); err != nil {
		return out, unavailable(err)
	}
	if !a.onlyReads {
		outcomes.Of(c).BeginRun(l.mailRun(a))
	}
	if a.claim != nil {
		if out.Resend, err = a.describeResend(ctx); err != nil {
			return out, unavailable(err)
		}
	}
	if a.file != "" && !a.stored {
		_ = l.save(ctx, a.progress) // retains the run's time across a crash; the next commit reports an error
	}
	if out.Confidential = l.cfg.Messages().HidesContent(a.origin.Channel); out.Confidential {
		c.MarkConfidential()
		a.redactedKeys = l.redactedKeys(a.origin.Channel, in.KeyPaths)
	}
	a.targets, out.RedactedKeys = in.Targets, a.redactedKeys
	l.register(ctx, c, a)
	if err := l.checkPosition(a, &out); err != nil {
		return out, err
	}
	if err := l.resumeIntent(ctx, a, &out); err != nil {
		return out, err
	}
	if out.Targets, err = decodeTargets(a.Targets); err != nil {
		return out, unavailable(err)
	}
	err = l.beginWrites(ctx, a, &out) // last, so that a run is listed while it waits
	return out, err
}

// begun describes an attempt before its input is placed and its targets are read.
func (l *Ledger) begun(a *attempt) store.Begun {
	return store.Begun{
		Run: a.ID, Time: a.Time.UTC().Truncate(time.Millisecond).Format(time.RFC3339Nano), Resumed: a.hasMarks(), Durable: true, Remembers: true,
		Open: len(a.open) > 0, Unrecorded: a.request.isAnonymous() && !a.stored, Upgrading: l.cfg.Snapshot().IsUnmigrated(),
		MayConfirm: !a.call.Nested() && a.claim == nil, Arrived: a.Arrived,
	}
}

// storeArrival stores an operator's confirmation at once, because the attempt may fail before it reaches that request.
func (l *Ledger) storeArrival(ctx context.Context, a *attempt) error {
	resend := a.control.Resend
	if resend == nil || resend.Arrived == "" {
		return nil
	}
	a.Arrived = append(a.Arrived, resend.Arrived)
	return l.save(ctx, a.progress)
}

// register lists an attempt as running until its call ends.
func (l *Ledger) register(ctx context.Context, c *service.Call, a *attempt) {
	a.control.NoteBegin()
	a.origin.Run, a.published.Counts = a.ID, a.Counts
	l.publish(a, integrationapi.RunRunning, "")
	l.mu.Lock()
	l.running[c] = a
	l.mu.Unlock()
	if !a.onlyReads {
		c.AtEnd(outcomes.Protect(ctx, c))
	}
	c.AtEnd(func() { l.release(ctx, a) })
}

// admit waits until no other call processes the attempt's input, and until it may write.
func (l *Ledger) admit(ctx context.Context, a *attempt, in store.Start) error {
	if a.onlyReads {
		return nil
	}
	if err := l.joinRequest(ctx, a); err != nil {
		return err
	}
	if !a.direct {
		if err := l.awaitEarlierCall(ctx, a.call, a.key); err != nil {
			return err
		}
	}
	if in.Position != nil && a.claim == nil {
		return l.beginPosition(ctx, a, *in.Position, in.Compared)
	}
	if !in.Overwrites {
		return nil
	}
	if err := l.takeTurn(ctx, a); err != nil || in.MayBeEvents {
		return err
	}
	return l.checkOvertaken(ctx, a)
}

// newAttempt identifies the message or job run of a call, and describes its first attempt.
func (l *Ledger) newAttempt(ctx context.Context, c *service.Call, name string) *attempt {
	now, root := l.cfg.Now(), c.Root()
	a := &attempt{
		progress: &progress{generation: generation{name, l.revisionOf(c.Service)}, header: header{Service: c.Service, CID: c.CID, Time: now, Started: now}, newMarks: marks{}},
		call:     c, control: cmp.Or(resumable.Of(ctx, c), &resumable.Run{}), claim: deadletter.ResentRecord(ctx, c), met: map[uint64]bool{},
		origin: messagelog.Origin{CID: c.CID, Transport: root.Channel, Service: c.Service, Version: c.Version()},
	}
	a.began = now
	input := c.Input
	if e := root.Exchange; e != nil {
		a.origin.Channel = e.Channel
		if e.Correction != nil && !c.Nested() {
			input = e.Correction.Original
		}
	}
	if m := root.Message; m != nil {
		a.origin.Channel, a.origin.Source = m.Source, m.ID
	}
	if d, ok := l.cfg.Snapshot().Get("channel", a.origin.Channel); ok {
		a.channelID = d.ID
	}
	switch m := c.Message; {
	case a.claim != nil:
		a.key, a.Time, a.Bulk, a.origin.Source = digest(name, a.claim.Key), m.Time, true, a.claim.Source
	case c.Job != nil && !c.Nested():
		a.key, a.Time, a.Bulk, a.origin.Source = digest(name, c.Job.Run), c.Job.Planned, true, c.Job.Name
	case m != nil && m.Batch == nil && !c.Nested():
		file, _ := m.Meta["file"].(map[string]any)
		a.file, _ = file["name"].(string)
		a.key, a.Time, a.Bulk = digest(name, a.channelID, m.ID), m.Time, a.file != ""
	default:
		a.direct = true
		l.setDirectKey(a, input)
	}
	a.File = a.file
	if a.file != "" {
		a.FileChannel, a.FileMessage = a.channelID, c.Message.ID
	}
	a.ID = a.key[:runIDLength]
	if a.direct && !isSynchronousRequest(c) || a.control.Repeat {
		a.ID = newRunID()
	}
	return a
}

// hasStableID reports whether a redelivery of the attempt's message would have the same key.
func (a *attempt) hasStableID() bool {
	if a.direct {
		return a.request.isIdentified()
	}
	return a.origin.Transport != "mqtt" && a.origin.Transport != "websocket"
}

func newRunID() string { return digest(odb.NewID())[:runIDLength] }

// saveEarlierAttempt stores the progress of a run that only this node has. It returns that progress, or nil.
func (l *Ledger) saveEarlierAttempt(ctx context.Context, a *attempt) (unsaved *progress, err error) {
	l.mu.Lock()
	unsaved = l.unsaved[a.key]
	l.mu.Unlock()
	if l.cfg.ODBDown() {
		err = errODBDown
	} else if unsaved != nil {
		err = l.saveEnded(ctx, unsaved)
	}
	return unsaved, err
}

// resume continues the run of earlier attempts, if there is one.
func (l *Ledger) resume(ctx context.Context, a *attempt) error {
	if a.onlyReads {
		return nil
	}
	unsaved, err := l.saveEarlierAttempt(ctx, a)
	var h header
	// Only the balancer's retry on another node can have stored a header under the ID of a new request.
	if err == nil && (!a.request.isNew() || !l.cfg.Alone()) {
		h, err = l.findHeader(ctx, a)
	}
	if err == nil && !a.stored && a.formerKey != "" {
		h, err = l.findFormerHeader(ctx, a)
	}
	switch {
	case err != nil && (a.turn != nil || a.mayHaveProgress(unsaved)):
		return err
	case err != nil:
		a.unread = true
	case !a.stored:
	case h.Done && a.isNewSubmission(), a.request.isOvertaken():
		a.ID, a.Allocated, a.Updated = newRunID(), h.Allocated, h.Updated
		a.HasResponses = h.HasResponses
		a.Age = a.newAge()
		return l.save(ctx, a.progress) // after a crash, the completed run must not be resumed
	default:
		a.header, a.isRepeated = h, true
		a.earlier, err = l.loadMarks(ctx, a.progress)
		return err
	}
	return nil
}

// mayHaveProgress reports whether there is a sign of an earlier attempt that has delivered something.
func (a *attempt) mayHaveProgress(unsaved *progress) bool {
	if unsaved != nil {
		unsaved.mu.Lock()
		defer unsaved.mu.Unlock()
		return unsaved.hasUnsavedWork() || unsaved.hasMarks()
	}
	return a.control.Redelivered || a.control.HasProgress() || a.call.RepeatID != "" || a.call.Job != nil
}

// isNewSubmission reports whether a completed message was submitted again, rather than redelivered because its
// acknowledgement was lost. Only folders and outbox tables can tell the two apart.
func (a *attempt) isNewSubmission() bool {
	switch {
	case a.call.RepeatID != "":
		return a.control.Repeat
	case a.direct:
		return !a.request.isRetry() && !a.request.isIdentified()
	case a.call.Message == nil, a.control.Redelivered, a.control.Resumes():
		return false
	}
	row, isRow := a.call.Message.Meta["sql"].(map[string]any)
	return a.file != "" || isRow && row["position"] == nil
}

// attemptOf returns nil unless the call has started an attempt.
func (l *Ledger) attemptOf(c *service.Call) *attempt {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.running[c]
}

// release ends an attempt when its call returns. ctx is that of the call.
func (l *Ledger) release(ctx context.Context, a *attempt) {
	a.mu.Lock()
	defer a.mu.Unlock()
	cause := ctx.Err()
	l.endWrites(context.WithoutCancel(ctx), a)
	switch failure := a.call.Failure(); {
	case a.ended:
	case a.control.Stopped(), service.AsError(cause).Fault().Code == service.CodeCanceled:
		l.publish(a, integrationapi.RunInterrupted, "")
	case failure != nil && (failure.Code == service.CodeMemory || failure.Code == service.CodeInvalid): // the script could not report it
		l.publish(a, integrationapi.RunFailed, failure.Message)
	default:
		l.publish(a, integrationapi.RunFailed, "the call ended before the run; signalbox trace "+a.origin.CID+" shows why")
	}
	a.dirty = (a.dirty || !a.ended) && !a.onlyReads
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.running, a.call)
	if a.dirty && (len(l.unsaved) < maxUnsaved || !a.Done && a.hasUnsavedWork()) {
		l.unsaved[a.key] = a.progress
	} else {
		delete(l.unsaved, a.key)
	}
}
