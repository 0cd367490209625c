package ledger

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb/textlimit"
)

// MaxRejected is the number of rejected records beyond which a run fails. The commit that exceeds it is stored.
const MaxRejected = 10_000

const (
	codeRejected   = "record_rejected"
	causeAbsent    = "record_absent" // with the parameter reason; see absentNote
	letterScope    = "\x00letters"   // marks the stored rejections
	stateField     = "state"
	maxReason      = 1000 // in bytes
	maxRecordBytes = 16 << 20
	maxMissing     = 30
	parallelWrites = 8
	absentNote     = " (the resent input no longer contained this record; discard it if you corrected it there)"
)

func errTooManyRejected() error {
	return service.Errorf(http.StatusUnprocessableEntity, "too_many_rejected",
		"more than %d records were rejected; correct the integration or the input, then resend the message and its rejected records", MaxRejected)
}

func resendOf(ctx context.Context, c *deadletter.Claim) (*store.Resend, error) {
	message, err := c.Message(ctx)
	if err != nil {
		return nil, err
	}
	resend := &store.Resend{ID: c.Record.ID, Delivered: append([]string{}, c.Record.Delivered...)}
	resend.State, err = stateOf(message.Meta)
	return resend, err
}

// stateOf returns the state in the metadata of a rejected record's message, or nil.
func stateOf(meta map[string]any) (state *store.ResendState, err error) {
	if text, _ := meta[stateField].(string); text != "" {
		err = value.Unmarshal([]byte(text), &state)
	}
	return state, err
}

// metaOf is the inverse of [stateOf].
func metaOf(state *store.ResendState) (map[string]any, error) {
	if state == nil {
		return map[string]any{stateField: ""}, nil
	}
	text, err := value.Marshal(state)
	return map[string]any{stateField: string(text)}, err
}

// encodeRecord returns nil for a group that is too large to retain.
func encodeRecord(record any) []byte {
	if record == nil {
		return nil
	}
	return value.Append(nil, record)
}

// storedRecord is like [encodeRecord], but enforces the limit of a rejected record.
func storedRecord(record any) ([]byte, error) {
	body := encodeRecord(record)
	if len(body) > maxRecordBytes {
		return nil, service.Errorf(http.StatusInternalServerError, service.CodeTooLarge, "a rejected record has %d bytes; the limit is %d", len(body), maxRecordBytes)
	}
	return body, nil
}

func (a *attempt) letterMark(rejectionID string) uint64 {
	sum := sha256.Sum256([]byte(a.ID + rejectionID))
	return binary.BigEndian.Uint64(sum[:])
}

func (a *attempt) letterKey(mark uint64) string {
	return fmt.Sprintf("%016x%s", mark, a.ID)[:deadletter.KeyLength]
}

func limitNames(names []string) (out []string) {
	for _, name := range names[:min(len(names), maxMissing)] {
		out = append(out, textlimit.Bytes(validText(name), 200))
	}
	return out
}

func (l *Ledger) describe(a *attempt, r store.Rejection) *deadletter.Record {
	return &deadletter.Record{
		Integration: a.integration, ChannelID: a.channelID, Run: a.ID, ID: r.ID, Count: int64(max(r.Count, 1)),
		File: textlimit.Bytes(cmp.Or(validText(r.File), a.file), 300), Line: r.Line, Stage: r.Stage, Missing: limitNames(r.Missing),
		Delivered: slices.Clone(r.Delivered), Reason: l.visibleReason(r.Reason), Read: a.read, Replayed: a.replayedThrough(), Origin: r.Origin,
		Cause: base.CauseWith(r.Code, r.Params, l.visibleReason), Targets: a.targetsOf(r.Route), Overwrites: digestsOf(r.Overwrites), Asked: r.Question != nil,
	}
}

// reject adds the rejections of a commit to the unsaved progress.
func (l *Ledger) reject(ctx context.Context, a *attempt, in store.Commit) error {
	if a.onlyLogsKeys() {
		return nil
	}
	for _, id := range in.Retained {
		a.met[a.letterMark(id)] = true
	}
	cids, err := a.linkMails(ctx, in.Rejected)
	if err != nil {
		return err
	}
	now := l.cfg.Now().Truncate(time.Microsecond)
	for i, r := range in.Rejected {
		if a.claim != nil && r.ID == a.claim.Record.ID {
			if err := l.rejectAgain(ctx, a, r); err != nil {
				return unavailable(err)
			}
			continue
		}
		mark := a.letterMark(r.ID)
		if earlier := a.reopened[r.ID]; earlier != nil { // see [Ledger.replace]
			a.met[mark], earlier[0].CID = true, cmp.Or(cids[r.ID], earlier[0].CID)
			l.noteChange(a, r.Missing, messagelog.LetterID(earlier[0].Letter), nil)
			continue
		}
		d, err := l.letterOf(a, r)
		if err != nil {
			return err
		}
		if id := binary.BigEndian.AppendUint64(nil, mark); !a.met[mark] && !a.wasMarked(letterScope, id) {
			a.newMarks.add(marks{letterScope: id})
			a.Rejected++
		}
		d.CID = cmp.Or(cids[r.ID], d.CID)
		d.Key, d.At = a.letterKey(mark), now.Add(time.Duration(i)*time.Microsecond) // retains the order of the input
		a.met[mark], a.newLetters = true, append(a.newLetters, d)
		if len(r.Missing) > 0 {
			l.noteChange(a, r.Missing, messagelog.LetterID(d.Letter), nil)
		}
	}
	return nil
}

func (l *Ledger) letterOf(a *attempt, r store.Rejection) (deadletter.Rejected, error) {
	const mediaType = "application/json"
	body, err := storedRecord(r.Record)
	if err != nil {
		return deadletter.Rejected{}, err
	}
	meta, err := metaOf(r.State)
	var set trace.Keys
	for _, key := range l.cfg.Messages().VisibleKeys(a.origin.Channel, listKeys(r.Keys)) {
		set.Add(key)
	}
	o, record := a.origin, l.describe(a, r)
	record.Question = l.questionOf(r, body)
	letter := deadletter.Letter{
		Channel: o.Channel, Transport: o.Transport, Source: o.Source, Service: o.Service, Version: o.Version,
		Node: l.cfg.Node, CID: trace.NewCID(), Attempts: 1, Status: http.StatusUnprocessableEntity, Code: codeRejected,
		Type: mediaType, Size: int64(len(body)), HasBody: true, Keys: set.List, Record: record,
	}
	letter.SyncWithRecord()
	return deadletter.Rejected{Letter: letter, Message: &connector.Delivery{ID: r.ID, Type: mediaType, Time: a.Time, Body: body, Meta: meta}}, err
}

// rejectAgain updates a resent record. Like any dead letter, it retains its original content, but see [Ledger.askAgain].
func (l *Ledger) rejectAgain(ctx context.Context, a *attempt, r store.Rejection) error {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	message, err := a.claim.Message(ctx)
	if err != nil {
		return err
	}
	if err := l.askAgain(a.claim, message, r); err != nil {
		return err
	}
	next, record := l.describe(a, r), a.claim.Record
	if next.Stage == "source" && strings.HasSuffix(r.Reason, "$unparsed") { // only the first reason says what is wrong
		next.Reason, next.Cause = record.Reason, record.Cause
	}
	record.Stage, record.Reason, record.Cause, record.Missing, record.Delivered = next.Stage, next.Reason, next.Cause, next.Missing, next.Delivered
	record.Targets = next.Targets
	if !a.isCorrected() || r.Question != nil { // otherwise they are not those of the stored content
		record.Overwrites = next.Overwrites
	}
	a.claim.SyncWithRecord()
	if message.Meta, err = metaOf(r.State); err != nil {
		return err
	}
	return a.claim.Replace(ctx, message)
}

func (l *Ledger) storeLetters(ctx context.Context, p *progress) error {
	// A transaction stores those of one owner.
	slices.SortStableFunc(p.newLetters, func(a, b deadletter.Rejected) int { return cmp.Compare(a.ChannelID, b.ChannelID) })
	for len(p.newLetters) > 0 {
		requestCtx, cancel := context.WithTimeout(ctx, storeTimeout)
		stored, err := l.cfg.Letters.PutRecords(requestCtx, p.newLetters)
		cancel()
		if err != nil {
			return err
		}
		for _, d := range p.newLetters[:stored] {
			l.cfg.Messages().AddRejected(d.Letter)
		}
		p.newLetters = p.newLetters[stored:]
	}
	return nil
}

// annotateAbsent adds a note to the rejections of earlier attempts that the input no longer contains. They are
// not deleted: an operator may have removed them from the input because they are listed.
func (l *Ledger) annotateAbsent(ctx context.Context, a *attempt) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for _, mark := range a.earlier[letterScope] {
		if a.met[mark] {
			continue
		}
		c, err := l.cfg.Letters.Claim(ctx, a.letterKey(mark))
		if err != nil { // usually, it has been resolved
			continue
		}
		if c.Record != nil {
			reason := strings.TrimSuffix(c.Record.Reason, absentNote)
			c.Record.Reason, c.Record.Cause = reason+absentNote, base.NewCause(causeAbsent, "reason", reason)
			c.Error = c.Record.String()
			_ = c.Save(ctx) // the record is valid without the note
		}
		c.Release(ctx)
	}
}
