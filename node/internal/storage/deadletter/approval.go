package deadletter

import (
	"context"
	"strings"
	"time"

	"signalbox.internal/node/wire/integrationapi"
)

const approvalOwnerSuffix = "-waiting"

// Question asks a person to approve a record.
type Question struct {
	ID      string    `json:"id"`      // identifies the check and the text
	Version string    `json:"version"` // also identifies the record's content
	Text    string    `json:"text"`
	Since   time.Time `json:"since"`
	Due     time.Time `json:"due"`

	EqualApproved bool `json:"equal_approved,omitempty"`
}

// API returns the question for the admin API, or nil for nil.
func (q *Question) API() *integrationapi.Question {
	if q == nil {
		return nil
	}
	return &integrationapi.Question{Text: q.Text, Version: q.Version, Since: q.Since, Due: q.Due, EqualApproved: q.EqualApproved}
}

// ApprovalOwner is like [RecordOwner] for the records that wait for an approval. They are no failures, so they are
// counted and listed apart.
func ApprovalOwner(integration string) string { return RecordOwner(integration) + approvalOwnerSuffix }

// IsApprovalOwner reports whether an ID is an [ApprovalOwner].
func IsApprovalOwner(id string) bool {
	return IsRecordOwner(id) && strings.HasSuffix(id, approvalOwnerSuffix)
}

// SyncWithRecord updates the fields that follow from l.Record.
func (l *Letter) SyncWithRecord() {
	l.ChannelID, l.Error = RecordOwner(l.Record.Integration), l.Record.String()
	if l.Record.Question != nil {
		l.ChannelID = ApprovalOwner(l.Record.Integration)
	} else if l.Record.Closed != nil {
		l.ChannelID = ClosedOwner(l.Record.Integration)
	}
}

// EachRecord visits the waiting, rejected and closed records of an integration, each kind newest first. Returning false
// ends one kind. The waiting ones are read twice, so that none is missed while it changes its kind.
func (s *Store) EachRecord(ctx context.Context, integration string, visit func(Letter) bool) error {
	seen := map[string]bool{}
	for _, owner := range []string{ApprovalOwner(integration), RecordOwner(integration), ClosedOwner(integration), ApprovalOwner(integration)} {
		err := s.Each(ctx, Query{Owner: owner}, func(l Letter) bool {
			proceeds, isSeen := seen[l.Key]
			if !isSeen {
				proceeds = visit(l)
				seen[l.Key] = proceeds
			}
			return proceeds
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// EachWaiting visits the waiting records of the integrations that had any at the last count, each one's newest first.
// Returning false ends one integration.
func (s *Store) EachWaiting(ctx context.Context, visit func(Letter) bool) error {
	for owner := range s.Counts() {
		if !IsApprovalOwner(owner) {
			continue
		}
		err := s.Each(ctx, Query{Owner: owner}, func(l Letter) bool { return !l.isWaiting() || visit(l) })
		if err != nil {
			return err
		}
	}
	return nil
}

// isWaiting is false for a waiting record that is unreadable.
func (l Letter) isWaiting() bool { return l.Record != nil && l.Record.Question != nil }
