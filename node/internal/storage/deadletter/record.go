package deadletter

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

const (
	recordOwnerPrefix    = "records-"
	codeReceiverRejected = "receiver_rejected"
)

// Record describes a dead letter that holds one rejected record of an integration, as JSON.
type Record struct {
	Integration string   `json:"integration"`
	ChannelID   string   `json:"channel_id,omitempty"` // empty unless a channel delivered it
	Run         string   `json:"run"`
	ID          string   `json:"id"` // within the run
	Count       int64    `json:"count"`
	File        string   `json:"file,omitempty"`
	Line        int      `json:"line"`
	Stage       string   `json:"stage"`
	Reason      string   `json:"reason"`
	Missing     []string `json:"missing,omitempty"`
	Delivered   []string `json:"delivered,omitempty"`

	// Read is the position of its input among those of the integration. An earlier release does not set it.
	Read time.Time `json:"read,omitzero"`
	// Replayed is set if a replay has rejected it. The keys of all later input up to that time are known.
	Replayed time.Time `json:"replayed,omitzero"`
	// Origin distinguishes equal records of different runs that are not the same record.
	Origin string `json:"origin,omitempty"`
	// Cause has the code and the parameters of Reason. An earlier release does not set it; use [Record.KnownCause].
	Cause *base.Cause `json:"cause,omitempty"`
	// Held is set if its last resend was held back as outdated.
	Held bool `json:"held,omitempty"`

	// Targets is what each target has of it. An earlier release does not set it.
	Targets []trace.Target `json:"targets,omitempty"`
	// Overwrites has the digests of the keys that a resend would write, if it would have no other effect.
	Overwrites []uint64 `json:"overwrites,omitempty"`
	// Closed is set if it needs no action, because it was declined or superseded. It can still be resent by its ID.
	Closed *messageapi.Resolution `json:"closed,omitempty"`

	// Asked is set if its run has counted it as waiting for an approval.
	Asked bool `json:"asked,omitempty"`
	// Question is set while it waits for an approval.
	Question *Question `json:"question,omitempty"`
	// Approved has the IDs of the questions that were approved for the stored content.
	Approved []string `json:"approved,omitempty"`
	// Declined is set if its question was declined or has expired.
	Declined bool `json:"declined,omitempty"`
	// Corrected is set if the stored content is a correction, which has replaced the original when a check asked about it.
	Corrected bool `json:"corrected,omitempty"`
}

// String returns the record's position and why it was rejected.
func (r *Record) String() string {
	stage := r.Stage
	if index, err := strconv.Atoi(strings.TrimPrefix(stage, "steps.")); err == nil {
		stage = "step " + strconv.Itoa(index+1)
	}
	if r.File == "" {
		return fmt.Sprintf("record %d, %s: %s", r.Line, stage, r.Reason)
	}
	return fmt.Sprintf("%s, line %d, %s: %s", r.File, r.Line, stage, r.Reason)
}

// KnownCause returns the cause of the reason, or nil.
func (r *Record) KnownCause() *base.Cause {
	if r.Cause != nil {
		return r.Cause
	}
	return formerCauseOf(r.Reason)
}

// RejectionOf returns the parts of the error of a rejected record or of a queue's rejected message, and otherwise nil.
func (l Letter) RejectionOf() *base.Rejection {
	switch r := l.Record; {
	case r != nil:
		return &base.Rejection{File: r.File, Line: r.Line, Reason: r.Reason, Cause: r.KnownCause()}
	case l.Rejection == nil && l.Code == codeReceiverRejected:
		return &base.Rejection{Reason: l.Error, Cause: formerCauseOf(l.Error)}
	}
	return l.Rejection
}

func (l Letter) withoutCause() Letter {
	l.Rejection, l.Diagnosis = nil, nil
	if l.Record != nil {
		record := *l.Record
		record.Cause, record.Targets, l.Record = nil, nil, &record
	}
	return l
}

// RecordOwner returns the [Letter.ChannelID] of an integration's rejected records. It is no channel's ID, so
// that they have their own capacity, and no release resends one as a whole message.
func RecordOwner(integration string) string {
	return fmt.Sprintf("%s%.12x", recordOwnerPrefix, sha256.Sum256([]byte(integration)))
}

// IsRecordOwner reports whether an ID is a [RecordOwner], an [ApprovalOwner] or a [ClosedOwner].
func IsRecordOwner(id string) bool { return strings.HasPrefix(id, recordOwnerPrefix) }

// Rejected is a rejected record in the form in which it is stored.
type Rejected struct {
	Letter
	Message *connector.Delivery
}

// maxRecordsAtOnce bounds the time of one request to an ODB that stores each record separately.
const maxRecordsAtOnce = 100

// PutRecords stores the first few records that have one owner with one transaction, and returns their number.
// Each replaces an earlier one with its key.
func (s *Store) PutRecords(ctx context.Context, records []Rejected) (stored int, _ error) {
	var rows []odb.DeadLetter
	size := 0
	for _, r := range records[:min(len(records), maxRecordsAtOnce)] {
		isRepeated := slices.ContainsFunc(rows, func(row odb.DeadLetter) bool { return row.ID == r.Key })
		if isRepeated || r.ChannelID != records[0].ChannelID || size > odb.MaxBatchBytes-partSize {
			break
		}
		firstPart, err := s.writeParts(ctx, &r.Letter, r.Message)
		if err != nil {
			return 0, err
		}
		row, err := mainRowOf(r.Letter, firstPart)
		if err != nil {
			return 0, err
		}
		rows, size = append(rows, row), size+len(row.Body)
	}
	if len(rows) == 0 {
		return 0, nil
	}
	if err := s.putRows(ctx, rows...); err != nil {
		return 0, err
	}
	s.requestRecount()
	return len(rows), nil
}

// Replace stores another message, and the changes that the caller has made to c.Letter.
func (c *Claim) Replace(ctx context.Context, d *connector.Delivery) error {
	if c.lost.Load() {
		return ErrClaimLost
	}
	first, err := c.store.write(ctx, &c.Letter, d)
	if err == nil {
		c.firstPart = first
	}
	return err
}

// DeleteRecords deletes all rejected records of an integration.
func (s *Store) DeleteRecords(ctx context.Context, integration string) error {
	var failure error
	err := s.EachRecord(ctx, integration, func(l Letter) bool {
		failure = cmp.Or(failure, (&Claim{Letter: l, store: s}).Remove(ctx))
		return failure == nil
	})
	if err != nil {
		return err
	}
	return failure
}

// CurrentCounts is [Store.Counts] after counting again.
func (s *Store) CurrentCounts(ctx context.Context) map[string]int64 {
	s.refreshCounts(ctx)
	return s.Counts()
}

// ownerOf returns the only channel ID that q can match, or "" if there may be several.
func (s *Store) ownerOf(ctx context.Context, q Query) string {
	if q.Owner != "" {
		return q.Owner
	}
	if q.Integration != "" {
		return RecordOwner(q.Integration)
	}
	if q.Channel == "" {
		return ""
	}
	for id := range s.CurrentCounts(ctx) {
		if IsRecordOwner(id) {
			return ""
		}
	}
	return s.channelIDByName(q.Channel)
}
