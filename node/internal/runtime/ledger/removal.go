package ledger

import (
	"cmp"
	"context"
	"fmt"
	"net/http"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/integrations"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

const (
	maxExamples     = 5
	maxExampleBytes = 200
	// confirmedMargin is the percentage by which a removal may exceed a count that an earlier release has confirmed.
	confirmedMargin = 10
)

// absentRows are the rows of a mirrored table that a complete input lacks.
type absentRows struct {
	ID         string   `json:"id"`
	Table      string   `json:"table"`
	Absent     int64    `json:"absent"`
	MaxRemoved int64    `json:"maxRemoved"` // in percent
	Examples   []string `json:"examples"`
	Digest     string   `json:"digest"` // of their keys
}

// isConfirmed reports whether a user has confirmed the removal of these rows. An earlier release stores only their count.
func (in mirrorInput) isConfirmed(t absentRows) bool {
	if confirmed := in.ConfirmedDigests[t.ID]; confirmed != "" {
		return confirmed == t.Digest
	}
	return t.Absent*100 <= in.Confirmed[t.ID]*(100+confirmedMargin)
}

// reasonToAsk returns a reason of [integrations.Removal], or "" if the rows may be removed.
func (s *mirrorState) reasonToAsk(t absentRows) string {
	rows, known := s.Baseline[t.ID]
	if !known {
		rows = s.Latest.Rows[t.ID]
	}
	switch {
	case s.Latest.isConfirmed(t):
		return ""
	case t.MaxRemoved < 100 && t.Absent*100 > rows*t.MaxRemoved:
		return integrations.RemovalTooMany
	}
	return ""
}

// checkRemoval returns nil if an attempt may remove the rows now. Otherwise it stores a question, and fails the run.
func (l *Ledger) checkRemoval(ctx context.Context, a *attempt, tables []absentRows) error {
	var isLatest bool
	var asked *question
	err := l.updateMirrorOf(ctx, a, func(s *mirrorState) {
		isLatest = s.Latest.Run == a.ID
		for _, t := range tables {
			if reason := s.reasonToAsk(t); isLatest && reason != "" {
				asked = l.newQuestion(a, s, t, reason)
				s.Question = asked
				return
			}
		}
	})
	if err != nil {
		return err
	}
	if asked != nil {
		a.control.NoteFinal()
		return service.Errorf(http.StatusConflict, integrations.CodeRemovalUnconfirmed, "%s", describeQuestion(asked.Removal))
	}
	if _, err := l.cfg.Leases.RenewLease(ctx, a.mirror.lease, mirrorTTL); err != nil || !isLatest {
		return service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "another run may have written the mirrored table meanwhile, so no rows were removed; the run will be retried")
	}
	return nil
}

func (l *Ledger) newQuestion(a *attempt, s *mirrorState, t absentRows, reason string) *question {
	q := &question{TableID: t.ID, Digest: t.Digest, Service: a.origin.Service, Channel: a.origin.Channel}
	q.Removal = integrations.Removal{
		ID: digest(odb.NewID())[:8], Reason: reason, Table: t.Table, Rows: max(s.Latest.Rows[t.ID], t.Absent), Absent: t.Absent,
		File: a.file, CID: a.origin.CID, At: l.cfg.Now().UTC(),
	}
	if earlier := cmp.Or(s.Question, s.Repeatable); earlier != nil && earlier.TableID == t.ID && earlier.Absent == t.Absent && earlier.Digest == t.Digest {
		q.ID, q.At = earlier.ID, earlier.At
	}
	if l.mayShowKeys(q.Channel, t.Examples) {
		for _, key := range t.Examples[:min(len(t.Examples), maxExamples)] {
			q.Examples = append(q.Examples, textlimit.Bytes(key, maxExampleBytes))
		}
	}
	return q
}

func describeQuestion(r integrations.Removal) string {
	return fmt.Sprintf("the input lacks %d of the %d rows of the table %s, which exceeds max_removed; its records are written, but no row was removed; confirm or decline the removal in To do (signalbox todo)",
		r.Absent, r.Rows, r.Table)
}
