package sql

import (
	"context"
	"encoding/json"
	"fmt"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// fall records that the table's highest position is below the floor. Deleting rows has the same effect, so only a
// row that then appears between To and the floor shows that the positions have restarted.
type fall struct {
	To       mark `json:"to"`                 // the highest row; zero for an empty table
	Accepted bool `json:"accepted,omitempty"` // an operator has chosen to skip the rows up to the floor
}

// raiseFloor moves the floor, which ends a fall. The caller holds the mutex.
func (f *follower) raiseFloor(to mark) {
	if !to.equal(f.floor) {
		f.floor, f.fall = to, nil
	}
}

// scanForward returns the next rows after a mark, or [connector.ErrPositionReset]. The check follows the scan, so
// no row of a refilled table is delivered before the decision.
func (f *follower) scanForward(ctx context.Context, after, upTo mark, limit int) ([]rowRef, error) {
	refs, err := f.scan(ctx, after, upTo, "", limit)
	if err == nil && (len(refs) == 0 || f.fall != nil) {
		err = f.checkReset(ctx)
	}
	if err != nil {
		return nil, err
	}
	return refs, nil
}

// checkReset follows the table's highest position, with one query while that is unchanged. Only the goroutine that
// moves the floor calls it.
func (f *follower) checkReset(ctx context.Context) error {
	if f.floor.id == nil || f.fall != nil && f.fall.Accepted { // the table need not have reached start_after
		return nil
	}
	expected, limit := f.floor, mark{}
	if f.fall != nil {
		expected, limit = f.fall.To, f.floor
	}
	top, err := f.highest(ctx, mark{}, f.floor)
	if err != nil || top.equal(expected) {
		return err
	}
	above, err := f.highest(ctx, expected, limit)
	switch {
	case err != nil:
		return err
	case above.position == nil:
		f.mu.Lock()
		defer f.mu.Unlock()
		f.fall = &fall{To: top}
	case f.fall != nil:
		return f.askAboutReset(ctx)
	}
	return nil
}

// highest returns the last row after one mark and up to another, or the zero mark. It ignores the channel's
// condition, which rows can leave and enter at any position.
func (f *follower) highest(ctx context.Context, after, upTo mark) (mark, error) {
	all := *f.table
	all.Where = ""
	refs, err := all.scan(ctx, after, upTo, " DESC", 1)
	if err != nil || len(refs) == 0 {
		return mark{}, err
	}
	return markOf(refs[0]), nil
}

// askAboutReset stores the question, and returns [connector.ErrPositionReset].
func (f *follower) askAboutReset(ctx context.Context) error {
	question, err := json.Marshal(connector.PositionReset{
		ID: odb.NewID(), Found: f.now().UTC(), Table: f.Table, Saved: valueText(f.floor.position), FellTo: valueText(f.fall.To.position),
	})
	if err == nil {
		err = f.store.cursor.Save(ctx, map[string][]byte{connector.PositionResetKey: question})
	}
	if err != nil {
		return fmt.Errorf("record that the positions in %s have restarted: %w", f.Table, err)
	}
	return connector.ErrPositionReset
}

// applyDecision changes a loaded position as an operator has decided, and marks the question for deletion with the
// next save. Settings that discard the position are a decision too.
func (s *positionStore) applyDecision(entry []byte, saved *savedPosition) error {
	if entry == nil {
		return nil
	}
	var question connector.PositionReset
	if err := json.Unmarshal(entry, &question); err != nil {
		return fmt.Errorf("load the question about the position: %w", err)
	}
	switch {
	case saved.Settings == "", question.Decision == connector.ResumeFromStart:
		*saved = savedPosition{Settings: saved.Settings, Resets: saved.Resets + 1}
	case question.Decision == connector.ResumeFromSaved:
		saved.Fall = &fall{Accepted: true}
	default:
		return connector.ErrPositionReset
	}
	s.dirty[connector.PositionResetKey] = true
	return nil
}
