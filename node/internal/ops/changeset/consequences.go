package changeset

import (
	"slices"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/consequence"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb/message"
)

// Consequences returns what a change would do. orphans has the texts of those consequences that concern waiting
// messages and open runs, which responses also list as warnings.
func (w *Writer) Consequences(c *endpoint.Call, change consequence.Change) (all []message.Notice, orphans []string) {
	waiting := w.Backlog.PlannedOrphans(c.Context(), change.Before, change.Changes)
	return slices.Concat(w.Review.Consequences(c.Context(), change), waiting), Texts(waiting)
}

// WithConsequences adds the consequences of a change to the result of its commit, which counts the orphaned messages itself.
func (w *Writer) WithConsequences(c *endpoint.Call, change consequence.Change, commit func() (revisionapi.Applied, error)) (revisionapi.Applied, error) {
	found := w.Review.Consequences(c.Context(), change)
	out, err := commit()
	out.Consequences = slices.Concat(found, out.Consequences)
	return out, err
}

// Texts returns the English texts of notices.
func Texts(notices []message.Notice) (texts []string) {
	for _, n := range notices {
		texts = append(texts, n.Text)
	}
	return texts
}

// Notices returns the texts and causes of a merge's notices.
func Notices(notices []promotionapi.MergeNotice) (out []message.Notice) {
	for _, n := range notices {
		out = append(out, message.Notice{Text: n.Message, Cause: n.Cause})
	}
	return out
}
