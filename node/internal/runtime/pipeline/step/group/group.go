// Package group is the step that combines the records with equal keys. One invalid member rejects its whole group,
// because an incomplete group would look complete.
package group

import (
	"iter"
	"net/http"
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

var (
	emptyKey = reject.Reason{
		Code: "group_key_empty", Text: "the group key is empty (fill it in, filter the record, or compute a default)",
	}
	unknownGroup = reject.Reason{
		Code: "group_unknown", Text: "line {line}: {reason}; its group is unknown, so no group was delivered",
	}
)

// Grouping is the step during one attempt.
type Grouping struct {
	run    *pipeline.Run
	step   *pipeline.Group
	stage  string
	metaOf func(*pipeline.Item) *pipeline.Meta

	files   []string // of each batch that was added
	members memberStore
	reader  *reader // nil until all members are added
	open    *openGroup
	origin  pipeline.Item // the argument of metaOf for a stored member
}

// New starts the step. stage names it in a problem.
func New(run *pipeline.Run, step *pipeline.Group, stage string, metaOf func(*pipeline.Item) *pipeline.Meta) *Grouping {
	return &Grouping{run: run, step: step, stage: stage, metaOf: metaOf}
}

// Add stores the items of one batch.
func (g *Grouping) Add(items []*pipeline.Item) error {
	if len(items) == 0 {
		return nil
	}
	g.files = append(g.files, items[0].File)
	var key, tooLarge []byte
	for _, item := range items {
		values, err := g.keyOf(item)
		if err != nil {
			return err
		}
		key = value.Append(key[:0], values)
		joined, err := g.members.add(key, item, len(g.files)-1)
		if err != nil {
			return err
		}
		if tooLarge == nil && joined.isLarge() && g.step.Rows && !g.step.Streamed {
			tooLarge = slices.Clone(key)
		}
	}
	if tooLarge != nil {
		return invalid("the group %.100s has more than 10,000 records or 2 MiB; use its rows only in files that have one row for each of them, use only its totals, or group by more fields", tooLarge)
	}
	if g.members.places.length > maxGrouped || g.members.groups.length > maxGroups {
		return invalid("a run can combine at most 5,000,000 records into 1,000,000 groups; split the input")
	}
	return g.members.flush(g.run.Blobs)
}

// invalid returns an error that a retry cannot fix.
func invalid(format string, args ...any) error {
	return service.Errorf(http.StatusUnprocessableEntity, service.CodeInvalid, format, args...)
}

// keyOf fails for a record without a key, because that can belong to any group.
func (g *Grouping) keyOf(item *pipeline.Item) ([]any, error) {
	if problem := item.Problem; problem != nil && problem.Stage == "source" && !problem.Truncated {
		return nil, failureOf(item.Line, problem)
	}
	key, err := g.step.By(g.run, item.Record, g.metaOf(item))
	if err == nil {
		if len(key) == 0 || slices.ContainsFunc(key, func(v any) bool { return value.Or(v, "") != "" }) {
			return key, nil
		}
		err = emptyKey.New()
	}
	if item.Problem == nil { // the failed run cites it
		if item.Problem, err = g.run.ProblemOf(err, g.stage, item.Line); err != nil {
			return nil, err
		}
	}
	return nil, failureOf(item.Line, item.Problem)
}

func failureOf(line int, problem *store.Problem) error {
	return unknownGroup.New("line", line, "reason", problem.Reason)
}

// Batches yields the groups, in the order of their first members. No member can be added afterwards.
func (g *Grouping) Batches() iter.Seq2[[]*pipeline.Item, error] {
	return func(yield func([]*pipeline.Item, error) bool) {
		if g.reader == nil {
			var err error
			if g.reader, err = newReader(g.run.Blobs, &g.members, g.step.Header); err != nil {
				yield(nil, err)
				return
			}
		}
		for g.reader.hasUnread() {
			items, err := g.nextBatch()
			if err == nil && len(items) == 0 {
				continue
			}
			if !yield(items, err) || err != nil {
				return
			}
		}
	}
}

// WithFailuresLast moves the invalid large groups to the end. Such a group cannot be stored as a rejected record, so it
// fails the run, and no later group would be delivered. Meanwhile, it retains only its first member.
func WithFailuresLast(batches iter.Seq2[[]*pipeline.Item, error]) iter.Seq2[[]*pipeline.Item, error] {
	return func(yield func([]*pipeline.Item, error) bool) {
		var failures []*pipeline.Item
		for items, err := range batches {
			if err != nil {
				yield(nil, err)
				return
			}
			var others []*pipeline.Item
			for _, item := range items {
				if item.Source == nil && item.Problem != nil {
					item.Members = []any{item.Members[0]}
					failures = append(failures, item)
				} else {
					others = append(others, item)
				}
			}
			if len(others) > 0 && !yield(others, nil) {
				return
			}
		}
		if len(failures) > 0 {
			yield(failures, nil)
		}
	}
}
