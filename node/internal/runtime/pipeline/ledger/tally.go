package ledger

import (
	"context"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/wire/integrationapi"
)

// TallyDelay is the time within which a healthy node stores the counts of a run.
const TallyDelay = flushEvery + 2*minFlushGap

// TallyMark is the state of an integration's runs at the start of a period. Its JSON is valid on every node.
type TallyMark struct {
	At         time.Time                `json:"at"`
	Total      integrationapi.Counts    `json:"total,omitzero"`
	Unfinished map[string]markedAttempt `json:"unfinished,omitempty"` // by the run's ID
}

// markedAttempt is the latest attempt of a run that was not done at a mark.
type markedAttempt struct {
	CID    string                `json:"cid"`
	Counts integrationapi.Counts `json:"counts,omitzero"`
}

// Tally counts the records of one integration by their first outcome, so that resends do not hide rejections.
type Tally struct {
	activity activity
	readAt   time.Time
}

// Tallies returns the tally of each named integration. Runs on other nodes appear within [TallyDelay].
func (l *Ledger) Tallies(ctx context.Context, names []string) (map[string]Tally, error) {
	now := l.cfg.Now()
	flushCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeTimeout)
	defer cancel()
	if err := l.flush(flushCtx); err != nil {
		return nil, err
	}
	tallies := map[string]Tally{}
	for _, name := range names {
		t := Tally{readAt: now}
		if _, err := l.read(ctx, smallstate.IntegrationActivity, digest(name), &t.activity); err != nil {
			return nil, err
		}
		tallies[name] = t
	}
	return tallies, nil
}

// Mark starts a period.
func (t Tally) Mark() TallyMark {
	mark := TallyMark{At: t.readAt, Total: t.activity.Total, Unfinished: map[string]markedAttempt{}}
	for _, r := range t.activity.Runs {
		if r.State != integrationapi.RunDone {
			mark.Unfinished[r.ID] = markedAttempt{CID: r.CID, Counts: r.Counts}
		}
	}
	return mark
}

// Since counts the records of the attempts that started after a mark. It omits those for which a check has asked for an approval.
func (t Tally) Since(mark TallyMark) (counts integrationapi.Counts) {
	for _, r := range t.activity.Runs {
		if earlier, known := mark.Unfinished[r.ID]; r.Updated.After(mark.At) && (!known || earlier.CID != r.CID) {
			counts = sum(counts, sum(r.Counts, earlier.Counts, -1), 1)
		}
	}
	if t.activity.Unlisted.After(mark.At) { // only the total has all runs, but resends reduce its rejections
		total := sum(t.activity.Total, mark.Total, -1)
		counts.Written, counts.Skipped = max(counts.Written, total.Written), max(counts.Skipped, total.Skipped)
		counts.Rejected, counts.Asked = max(counts.Faulty(), total.Faulty()), 0
	}
	return integrationapi.Counts{Written: max(counts.Written, 0), Skipped: max(counts.Skipped, 0), Rejected: counts.Faulty()}
}

// Between counts the records of the listed runs whose last update is between two times.
func (t Tally) Between(start, end time.Time) (counts integrationapi.Counts) {
	for _, r := range t.activity.Runs {
		if !r.Updated.Before(start) && !r.Updated.After(end) {
			counts = sum(counts, r.Counts, 1)
		}
	}
	return counts
}

// Unlisted counts the records of the runs that precede the listed ones.
func (t Tally) Unlisted() integrationapi.Counts {
	counts := t.activity.Total
	for _, r := range t.activity.Runs {
		counts = sum(counts, r.counts(), -1)
	}
	return balanced(counts)
}
