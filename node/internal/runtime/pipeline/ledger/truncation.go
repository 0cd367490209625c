package ledger

import (
	"cmp"
	"context"
	"net/http"
	"regexp"
	"slices"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb/message"
)

var mayBeTruncated = message.Template{
	Code: "mirror_input_truncated",
	Text: "{subject} may be truncated, because it does not end with a line break; its last records were not written, and no row was removed; {advice}",
}

const maxUnterminated = 1000

// textEnd is the end of a text file, or of an entry of its archive, before its last records are written.
type textEnd store.TextEnd

var digits = regexp.MustCompile(`\d+`)

// nameID identifies an entry by its exact name.
func (e textEnd) nameID() string { return digest("end", e.Entry)[:12] }

// patternID identifies an entry across inputs, although its name may have a date. Several entries can share it.
func (e textEnd) patternID() string {
	return digest("end", digits.ReplaceAllString(e.Entry, "\x00"))[:12]
}

// contentID limits a confirmation to the text that was asked about. A job downloads its input again.
func (e textEnd) contentID() string { return digest("content", e.Entry, e.Content)[:16] }

// lineEnds describes which texts of an input end with a line break.
type lineEnds struct {
	AnyTerminated bool `json:"any_terminated,omitempty"`
	// Unterminated has the IDs of names, and of the patterns that no terminated entry shares.
	Unterminated []string `json:"unterminated,omitempty"`

	terminated map[string]bool // by pattern, while the input is read
}

func (e *lineEnds) add(end textEnd) {
	pattern := end.patternID()
	if end.Terminated {
		if e.terminated == nil {
			e.terminated = map[string]bool{}
		}
		e.AnyTerminated, e.terminated[pattern] = true, true
		e.Unterminated = slices.DeleteFunc(e.Unterminated, func(id string) bool { return id == pattern })
		return
	}
	for _, id := range []string{pattern, end.nameID()} {
		if !e.terminated[id] && len(e.Unterminated) < maxUnterminated && !slices.Contains(e.Unterminated, id) {
			e.Unterminated = append(e.Unterminated, id)
		}
	}
}

// isUsual reports whether a text may lack its final line break without a question.
func (e *lineEnds) isUsual(end textEnd) bool {
	return !e.AnyTerminated || slices.Contains(e.Unterminated, end.patternID()) || slices.Contains(e.Unterminated, end.nameID())
}

// checkEnd returns nil if an attempt may write the last records of a text. If that lacks its usual line break, it stores
// a question instead, and fails the run.
func (l *Ledger) checkEnd(ctx context.Context, a *attempt, end textEnd) error {
	if a.mirror == nil || a.isManualInput() {
		return nil
	}
	a.mirror.ends.add(end)
	if end.Terminated {
		return nil
	}
	var isSuspect bool
	advice := "a newer input has written the table, so discard this one"
	err := l.updateMirrorOf(ctx, a, func(s *mirrorState) {
		isLatest := s.Latest.Run == a.ID
		_, isConfirmed := s.Latest.Confirmed[end.contentID()]
		isSuspect = !s.Ends.isUsual(end) && (!isLatest || !isConfirmed)
		if isSuspect && isLatest {
			s.Question = l.newQuestion(a, s, store.AbsentRows{ID: end.contentID(), Table: end.Table}, integrationapi.RemovalTruncated)
			s.Notice = nil
			advice = "confirm or decline it in To do (signalbox todo)"
		}
	})
	if err != nil || !isSuspect {
		return err
	}
	a.control.NoteFinal()
	n := mayBeTruncated.New("subject", cmp.Or(end.Entry, "the input"), "advice", advice)
	n.Cause = message.NewCause(mayBeTruncated.Code) // the name of an entry is content
	return service.ErrorWith(http.StatusConflict, integrationapi.CodeRemovalUnconfirmed, n)
}

// isManualInput reports whether a user has entered the attempt's input.
func (a *attempt) isManualInput() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if e := a.call.Exchange; e != nil && e.Correction != nil {
		return true
	}
	return a.notRemoved != nil && a.notRemoved.Reason != integrationapi.NotRemovedOutdated
}

// endHabit compares the texts of an attempt without a mirror with those of the previous input.
type endHabit struct {
	usual, read lineEnds
	hasChanged  bool
	isSuspect   bool // a record was rejected
}

// isTruncated reports whether the last record of a text must be rejected. mayBeCut means that the record does not show
// that it is whole.
func (l *Ledger) isTruncated(ctx context.Context, a *attempt, end textEnd, mayBeCut bool) (bool, error) {
	if a.direct || a.isManualInput() {
		return false, nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.habit == nil {
		usual, err := l.usualEnds(ctx, a.integration)
		switch {
		case err != nil && mayBeCut:
			return false, unavailable(err)
		case err != nil:
			return false, nil
		}
		a.habit = &endHabit{usual: usual}
	}
	mayLackBreak := a.habit.usual.isUsual(end)
	a.habit.read.add(end)
	a.habit.hasChanged = a.habit.hasChanged || end.Terminated == mayLackBreak
	isSuspect := mayBeCut && !mayLackBreak && !a.TruncationReported
	a.habit.isSuspect = a.habit.isSuspect || isSuspect
	return isSuspect, nil
}

func (l *Ledger) usualEnds(ctx context.Context, integration string) (lineEnds, error) {
	if l.cfg.ODBDown() {
		return lineEnds{}, errODBDown
	}
	var s mirrorState
	_, err := l.read(ctx, smallstate.IntegrationMirror, digest(integration), &s)
	return s.Ends, err
}

// settleEnds makes the ends of an input the usual ones once it has succeeded without a suspect record. Otherwise a sender's
// retry of a cut file would pass.
func (l *Ledger) settleEnds(ctx context.Context, a *attempt, e *store.End) {
	if a.habit == nil || !a.habit.hasChanged {
		return
	}
	if e.Failed && slices.ContainsFunc(e.Records, func(r store.Rejection) bool { return r.Truncated }) {
		a.TruncationReported, a.dirty = true, true
		a.control.NoteFinal() // only a resend accepts it
	}
	if e.Failed || a.habit.isSuspect {
		return
	}
	if err := l.updateMirrorOf(ctx, a, func(s *mirrorState) { s.Ends = a.habit.read }); err != nil {
		l.cfg.Log.WarnContext(ctx, "cannot store whether a file ends with a line break", "integration", a.integration, "error", err)
	}
}
