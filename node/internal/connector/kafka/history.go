package kafka

import (
	"maps"
	"slices"
)

// maxFormerGroups limits the size of a checkpoint.
const maxFormerGroups = 10

// groupPosition is a channel's progress in one consumer group.
type groupPosition struct {
	Group string `json:"group"`
	// Lineage is equal for the groups between which renames have moved one position.
	Lineage int                      `json:"lineage,omitempty"`
	Topics  map[string]topicPosition `json:"topics"`
}

// groups returns the former groups, followed by the current one.
func (c checkpoint) groups() []groupPosition {
	return append(slices.Clone(c.Former), c.groupPosition)
}

// find returns the last position in a group, if the channel has used it.
func (c checkpoint) find(group string) (groupPosition, bool) {
	for _, g := range c.groups() {
		if g.Group == group {
			return g, true
		}
	}
	return groupPosition{}, false
}

// origin returns the position from which the channel continues in a group. That of a new group has
// no topics.
func (c checkpoint) origin(group string, defaultGroup bool) groupPosition {
	if c.DefaultGroup && defaultGroup { // at most the channel's name has changed
		return c.groupPosition
	}
	last, used := c.find(group)
	unusedLineage := 0
	for _, g := range slices.Backward(c.groups()) {
		if used && g.Lineage == last.Lineage {
			return g
		}
		unusedLineage = max(unusedLineage, g.Lineage+1)
	}
	return groupPosition{Lineage: unusedLineage}
}

// otherGroups returns the latest groups except one.
func (c checkpoint) otherGroups(group string) []groupPosition {
	others := slices.DeleteFunc(c.groups(), func(g groupPosition) bool { return g.Group == group })
	return others[max(len(others)-maxFormerGroups, 0):]
}

// withoutStale omits the group's offsets that the channel has passed in another group. left is where
// it left this one, so an offset before that has been reset.
func (t topicState) withoutStale(left, stored topicPosition) topicState {
	t.committed = maps.Clone(t.committed)
	maps.DeleteFunc(t.committed, func(number int32, offset int64) bool {
		return left.Offsets[number] <= offset && offset < stored.Offsets[number]
	})
	return t
}
