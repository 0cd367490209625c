package loop

import (
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/step/group"
)

// collect passes items through the steps before the group, and stores them as members. It returns those that belong to
// no group.
func (m *mapper) collect(items []*pipeline.Item) (skipped []*pipeline.Item, err error) {
	skipped = m.totalsIn(items)
	members, from := filtered(items, func(item *pipeline.Item) bool { return !item.IsTotal }), 0
	if m.changedAt >= 0 && m.changedAt < m.groupAt {
		if members, err = m.prepareMembers(members, 0, m.changedAt, &skipped); err != nil {
			return nil, err
		}
		if _, err := m.selectChanged(members); err != nil {
			return nil, err
		}
		isUnchanged := func(item *pipeline.Item) bool { return item.Unchanged }
		skipped = append(skipped, filtered(members, isUnchanged)...)
		members, from = slices.DeleteFunc(members, isUnchanged), m.changedAt+1
	}
	if members, err = m.prepareMembers(members, from, m.groupAt, &skipped); err != nil {
		return nil, err
	}
	return skipped, m.grouping.Add(members)
}

// prepareMembers runs steps before the group, and returns the items that they do not add to skipped.
func (m *mapper) prepareMembers(items []*pipeline.Item, from, to int, skipped *[]*pipeline.Item) ([]*pipeline.Item, error) {
	dropped := map[*pipeline.Item]bool{}
	for i := from; i < to; i++ {
		// An invalid record passes the remaining steps too, because they may compute the key of its group.
		active := filtered(items, func(item *pipeline.Item) bool {
			isUnparsed := item.Problem != nil && item.Problem.Stage == sourceStage && !item.Problem.Truncated
			return !isUnparsed && !dropped[item]
		})
		passed, err := m.step(active, i)
		if err != nil {
			return nil, err
		}
		for _, item := range active {
			if len(passed) > 0 && passed[0] == item {
				passed = passed[1:]
			} else if item.Problem == nil {
				dropped[item] = true
			}
		}
	}
	isDropped := func(item *pipeline.Item) bool { return dropped[item] }
	*skipped = append(*skipped, filtered(items, isDropped)...)
	return slices.DeleteFunc(items, isDropped), nil
}

// groupOf returns the digest of a group's key, or "" for any other item.
func (m *mapper) groupOf(item *pipeline.Item) (string, error) {
	if item.Members == nil {
		return "", nil
	}
	key, err := m.in.Steps[m.groupAt].Group.By(m.run, item.Members[0], m.metaOf(item))
	if err != nil {
		return "", err
	}
	ids, err := m.run.IdentifyAlone("key", key)
	return ids[0], err
}

// eachGroup maps the groups once the source has ended, and passes them on in batches.
func (m *mapper) eachGroup(pass func([]*pipeline.Item) error) error {
	if m.grouping == nil {
		return nil
	}
	batches := m.completedGroups
	if m.in.Steps[m.groupAt].Group.Streamed && m.in.OnInvalid != pipeline.Fail {
		batches = group.WithFailuresLast(batches)
	}
	for items, err := range batches {
		if err == nil {
			err = pass(items)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (m *mapper) completedGroups(yield func([]*pipeline.Item, error) bool) {
	for items, err := range m.grouping.Batches() {
		if m.observe != nil {
			for _, item := range withoutProblems(items) {
				m.observe(m.groupAt, item.Record)
			}
		}
		if err == nil {
			err = m.complete(items, m.groupAt+1)
		}
		if !yield(items, err) || err != nil {
			return
		}
	}
}
