package position

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
)

var ahead = reject.Reason{
	Code: "position_ahead", Kind: reject.Unrecoverable,
	Text: "the source no longer has the records from {from}, but has lower ones, so it may have restarted its IDs; " +
		"reset the position to load them, or set position.start to {from} if they were loaded before",
}

// CheckRestart follows a reading without records. It fails if an ID has fallen, because new records would be skipped.
// request needs to return only one record.
func (t *Tracker) CheckRestart(request Request) error {
	if t == nil || !t.run.Durable || t.scale.typ != pipeline.ByInteger || t.scale.overlap == 0 {
		return nil
	}
	start, err := t.scale.parse(t.settings.Start)
	if err != nil || start.n >= t.from.n {
		return err
	}
	// Without digests, an operator has set the position.
	if stored, err := t.run.Store.PositionDigests(); err != nil || len(stored) == 0 {
		return err
	}
	lower, err := request(t.scale.metaAt(t.run.Meta, start))
	if got := t.spanOf(lower); err != nil || got.low >= t.from.n || got.high >= t.from.n {
		return err
	}
	return ahead.New("from", t.scale.format(t.from))
}
