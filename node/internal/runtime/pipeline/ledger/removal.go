package ledger

import (
	"cmp"
	"context"
	"fmt"
	"net/http"

	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/textlimit"
)

var (
	tooManyAbsent = message.Template{
		Code: "mirror_rows_absent",
		Text: "the input lacks {absent} of the {rows} rows of the table {table}, which exceeds max_removed; its records are written, but no row was removed",
	}
	mayBeIncomplete = message.Template{Code: "mirror_input_doubtful", Text: "the input lacks {absent} of the {rows} rows of the table {table}, and may be incomplete"}
)

const (
	maxExamples     = 5
	maxExampleBytes = 200
)

// checkRemoval reports whether an attempt may remove the rows now, and otherwise stores why not. A question fails the run.
func (l *Ledger) checkRemoval(ctx context.Context, a *attempt, e evidence) (bool, error) {
	if a.isWithheld() {
		return false, nil
	}
	var v verdict
	var asked integrationapi.Removal
	err := l.updateMirrorOf(ctx, a, func(s *mirrorState) {
		switch v = s.judge(a.ID, e); {
		case v.withheld != nil:
			l.addNotice(a, s, *v.withheld)
			if s.Latest.Run == a.ID {
				s.Question = nil
			}
		case v.ask != nil:
			s.Question, s.Notice = l.newQuestion(a, s, *v.ask, integrationapi.RemovalTooMany), nil
			asked = s.Question.Removal
		}
	})
	switch {
	case err != nil:
		return false, err
	case v.withheld != nil:
		l.withhold(ctx, a, *v.withheld)
		return false, nil
	case v.ask != nil:
		a.control.NoteFinal()
		return false, service.ErrorWith(http.StatusConflict, integrationapi.CodeRemovalUnconfirmed, describeQuestion(asked, v.ask.Doubt))
	}
	if v.overtaken {
		return false, service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "another run may have written the mirrored table meanwhile, so no rows were removed; the run will be retried")
	}
	return true, nil
}

func (a *attempt) isWithheld() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.notRemoved != nil
}

// addNotice retains the ID and time of a notice with the same reason, so that a frequent job's notice can be dismissed.
func (l *Ledger) addNotice(a *attempt, s *mirrorState, why integrationapi.NotRemoved) {
	added := integrationapi.WithheldRemoval{ID: digest(odb.NewID())[:8], Why: why, File: a.file, At: l.cfg.Now().UTC()}
	if earlier := s.Notice; earlier != nil && earlier.Why.Reason == why.Reason {
		added.ID, added.At = earlier.ID, earlier.At
	}
	s.Notice = &notice{WithheldRemoval: added, Service: a.origin.Service}
	s.MayAlterKeys = s.MayAlterKeys || why.Reason == integrationapi.NotRemovedUnmatched
}

func (l *Ledger) newQuestion(a *attempt, s *mirrorState, t store.AbsentRows, reason string) *question {
	q := &question{TableID: t.ID, Digest: t.Digest, Service: a.origin.Service, Channel: a.origin.Channel}
	q.Removal = integrationapi.Removal{
		ID: digest(odb.NewID())[:8], Reason: reason, Table: t.Table, Rows: max(s.Latest.Rows[t.ID], int64(t.Absent)), Absent: int64(t.Absent),
		File: a.file, CID: a.origin.CID, At: l.cfg.Now().UTC(), Replay: a.replay() != nil,
	}
	if earlier := cmp.Or(s.Question, s.Repeatable); earlier != nil && earlier.TableID == t.ID && earlier.Absent == int64(t.Absent) && earlier.Digest == t.Digest {
		q.ID, q.At = earlier.ID, earlier.At
	}
	if l.mayShowKeys(q.Channel, t.Examples) {
		for _, key := range t.Examples[:min(len(t.Examples), maxExamples)] {
			q.Examples = append(q.Examples, textlimit.Bytes(key, maxExampleBytes))
		}
	}
	return q
}

func describeQuestion(r integrationapi.Removal, doubt string) *message.Notice {
	const advice = "confirm or decline the removal in To do (signalbox todo)"
	params := []string{"absent", fmt.Sprint(r.Absent), "rows", fmt.Sprint(r.Rows), "table", r.Table}
	if doubt == "" {
		return tooManyAbsent.New(params...).Extended("; %s", advice)
	}
	return mayBeIncomplete.New(params...).Extended(" (%s); its records are written, but no row was removed; check request.paging, and %s",
		textlimit.Bytes(doubt, maxExampleBytes), advice)
}
