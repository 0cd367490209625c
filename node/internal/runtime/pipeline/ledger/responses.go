package ledger

import (
	"context"
	"slices"
	"strings"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// The responses of targets are entries of their own in a run's cursor, so that an attempt holds none but those of its
// batch.

const (
	maxResponseBytes = 16 << 10 // the loop's limit in characters, in UTF-8

	// suppliedPrefix starts the missing fields of a rejection that a response lacks, and not the input.
	suppliedPrefix = "$responses."
)

func responsePrefix(key string) string { return "r" + key }

// responseID includes the run, because a message that is submitted again has the same key.
func (p *progress) responseID(id string) string { return responsePrefix(p.key) + digest(p.ID, id) }

// addResponses adds texts to the unsaved progress. They are stored with the marks of their commit.
func (p *progress) addResponses(texts map[string]string) error {
	for id, text := range texts {
		if len(text) > maxResponseBytes {
			return invalidArgs("a response has %d bytes; the limit is %d", len(text), maxResponseBytes)
		}
		entry := entryOf(p.responseID(id), text)
		p.newResponses = slices.DeleteFunc(p.newResponses, func(e odb.CursorEntry) bool { return e.Key == entry.Key })
		p.newResponses = append(p.newResponses, entry)
		p.HasResponses, p.dirty = true, true
	}
	return nil
}

// responses returns the stored text of each ID, or nil.
func (l *Ledger) responses(ctx context.Context, a *attempt, ids []string) ([]*string, error) {
	texts := make([]*string, len(ids))
	for i, id := range ids {
		if _, err := l.read(ctx, progressCursor(a.integration), a.responseID(id), &texts[i]); err != nil {
			return nil, unavailable(err)
		}
	}
	return texts, nil
}

// deleteResponses deletes the responses of the runs with a key.
func (l *Ledger) deleteResponses(ctx context.Context, cursor smallstate.Cursor, key string, h *header) error {
	for after := responsePrefix(key); h.HasResponses; {
		page, err := l.readPage(ctx, cursor, after, pageSize)
		if err != nil {
			return err
		}
		var deletions []odb.CursorEntry
		for _, e := range page {
			if strings.HasPrefix(e.Key, responsePrefix(key)) {
				deletions, after = append(deletions, odb.CursorEntry{Key: e.Key}), e.Key
			}
		}
		if len(deletions) == 0 {
			break
		}
		if err := l.write(ctx, cursor, deletions); err != nil {
			return err
		}
	}
	return nil
}

// missingFromInput omits the fields that a response lacks, because they do not show a change of the input.
func missingFromInput(fields []string) []string {
	return slices.DeleteFunc(slices.Clone(fields), func(name string) bool { return strings.HasPrefix(name, suppliedPrefix) })
}
