package kafka

import (
	"encoding/hex"
	"maps"
)

// oldestRecord is the position of a partition that is read from whichever record is its oldest.
const oldestRecord = -1

// checkpoint is the copy of a group's offsets in the channel's cursor.
type checkpoint struct {
	groupPosition
	// DefaultGroup is set if Group is the channel's name, and so changes with it.
	DefaultGroup bool `json:"default_group,omitempty"`
	// Former has the positions at which the channel left other groups, the latest last.
	Former []groupPosition `json:"former,omitempty"`
}

// topicPosition is a group's progress in one topic.
type topicPosition struct {
	topicIdentity
	Offsets map[int32]int64 `json:"offsets"` // by partition
	// Committed is set if the group had offsets in the topic.
	Committed bool `json:"committed,omitempty"`
}

// topicIdentity distinguishes topics with the same name. Older brokers lack one or both IDs.
type topicIdentity struct {
	Cluster string `json:"cluster,omitempty"`
	ID      string `json:"id,omitempty"`
}

func identityOf(cluster *string, topic [16]byte) (identity topicIdentity) {
	if cluster != nil {
		identity.Cluster = *cluster
	}
	if topic != [16]byte{} {
		identity.ID = hex.EncodeToString(topic[:])
	}
	return identity
}

// inOtherCluster reports whether the two topics are known to be in different clusters.
func (t topicIdentity) inOtherCluster(other topicIdentity) bool {
	return t.Cluster != "" && other.Cluster != "" && t.Cluster != other.Cluster
}

// topicState is what the brokers have of a topic and of the group's offsets in it.
type topicState struct {
	topicIdentity
	name       string
	partitions []int32
	committed  map[int32]int64
}

// complete reports whether the group has an offset in every partition.
func (t topicState) complete() bool { return len(t.committed) >= len(t.partitions) }

// position returns the group's offsets. Other partitions have their offset in fallback, or else start.
func (t topicState) position(fallback map[int32]int64, start int64) topicPosition {
	p := topicPosition{topicIdentity: t.topicIdentity, Offsets: map[int32]int64{}, Committed: len(t.committed) > 0}
	for _, number := range t.partitions {
		p.Offsets[number] = start
	}
	maps.Copy(p.Offsets, fallback)
	maps.Copy(p.Offsets, t.committed)
	return p
}

// continues returns the position after a stored one. An added partition starts at offset 0, so that
// records which it has already lost are reported.
func (t topicState) continues(stored topicPosition) topicPosition {
	return t.position(stored.Offsets, 0)
}

// replaces reports whether a stored position belongs to another topic with this name.
func (t topicState) replaces(stored topicPosition) bool {
	if t.ID != "" && stored.ID != "" {
		return t.ID != stored.ID
	}
	return t.inOtherCluster(stored.topicIdentity) || len(t.partitions) < len(stored.Offsets)
}

// follow copies the group's current offsets. It skips what a node with another version of the
// definitions has stored.
func (c checkpoint) follow(group string, topics []topicState) {
	for _, t := range topics {
		stored, known := c.Topics[t.name]
		if known && c.Group == group && !t.replaces(stored) {
			next := t.continues(stored)
			next.Committed = next.Committed || stored.Committed
			c.Topics[t.name] = next
		}
	}
}

// offsets returns the positions of all partitions.
func (c checkpoint) offsets() offsets {
	all := offsets{}
	for topic, position := range c.Topics {
		for number, offset := range position.Offsets {
			all[partitionID{topic, number}] = offset
		}
	}
	return all
}
