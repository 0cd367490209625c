package loop

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// maxLogPart is the number of characters in a stored part of a lookup's rows, because the ledger limits a text's size.
const maxLogPart = 4000

// The first character of a stored part.
const (
	continuedPart = "+"
	finalPart     = "."
)

// lookupLog implements [pipeline.LookupLog].
type lookupLog struct {
	item     *pipeline.Item // the one that is passing a step
	run      *pipeline.Run
	progress *progress
	// inherited has the results of the run that rejected the input. Each serves one record.
	inherited map[string][]any
	unsavedID string
}

// newLookupLog returns nil if no step runs a statement.
func newLookupLog(run *pipeline.Run, in *pipeline.Integration, p *progress, r *resend) *lookupLog {
	if !slices.ContainsFunc(in.Steps, func(s pipeline.Step) bool { return s.Query != nil }) {
		return nil
	}
	log := &lookupLog{run: run, progress: p}
	if r != nil {
		log.inherited = maps.Clone(r.state.Lookups)
	}
	return log
}

// Once implements [pipeline.LookupLog].
func (l *lookupLog) Once(call pipeline.LookupCall) ([]any, error) {
	item := l.item
	key, id, err := l.nextKey(call)
	if err != nil {
		return nil, err
	}
	rows, isKnown := l.inherited[key]
	delete(l.inherited, key)
	if !isKnown && !call.IsHeld {
		rows, isKnown, err = l.load(id)
	}
	if !isKnown && err == nil {
		rows, err = call.Find()
	}
	if err != nil || !call.Accepts(rows) {
		return rows, err
	}
	if !isKnown && !call.IsHeld {
		l.add(id, rows)
	}
	item.Lookups[key] = rows
	return rows, nil
}

// nextKey returns the name of a call among those of the current item, and among those of the run.
func (l *lookupLog) nextKey(call pipeline.LookupCall) (key, id string, err error) {
	if l.item.Lookups == nil {
		l.item.Lookups = map[string][]any{}
	}
	digest, err := l.run.Digest([]any{call.Field, value.From(call.Params)})
	if err != nil {
		return "", "", err
	}
	for count, isUsed := 0, true; isUsed; count++ {
		key = fmt.Sprintf("%s/%d", digest, count)
		_, isUsed = l.item.Lookups[key]
	}
	id, err = l.run.Digest([]any{l.item.ID, key})
	return key, id, err
}

// Save implements [pipeline.LookupLog].
func (l *lookupLog) Save() error {
	if l.unsavedID == "" {
		return nil
	}
	// Only a run with a mark is resumed.
	if err := l.progress.commit(store.Commit{Marks: []store.Marks{{Scope: store.IntentScope + "/lookups", IDs: []string{l.unsavedID}}}}); err != nil {
		return err
	}
	l.unsavedID = ""
	return nil
}

func partID(id string, index int) string { return fmt.Sprintf("lookups/%s/%d", id, index) }

func (l *lookupLog) add(id string, rows []any) {
	parts := slices.Collect(slices.Chunk([]rune(value.JSON(rows)), maxLogPart))
	for i, part := range parts {
		mark := continuedPart
		if i == len(parts)-1 {
			mark = finalPart
		}
		l.progress.addResponse(partID(id, i), mark+string(part))
	}
	l.unsavedID = id
}

func (l *lookupLog) load(id string) (rows []any, found bool, err error) {
	var text []byte
	for i := 0; ; i++ {
		parts, err := l.progress.responses(partID(id, i))
		if err != nil || parts[0] == nil || *parts[0] == "" {
			return nil, false, err
		}
		text = append(text, (*parts[0])[1:]...)
		if strings.HasPrefix(*parts[0], finalPart) {
			list, err := value.Parse(text)
			return value.AsList(list), true, err
		}
	}
}
