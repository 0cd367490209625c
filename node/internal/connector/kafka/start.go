package kafka

import (
	"context"
	"fmt"
)

// startPlan is where a source starts, and what it reports about that.
type startPlan struct {
	checkpoint
	seeds    offsets  // those that differ from the group's
	advances offsets  // those that replace stale offsets of a former group
	restored []string // the topics whose offsets the group has lost
	gaps     []string
}

func (p *startPlan) addGap(format string, args ...any) {
	p.gaps = append(p.gaps, fmt.Sprintf(format, args...))
}

// planStart decides where each partition starts. stored is nil if the cursor has no checkpoint.
func (ps *positionStore) planStart(ctx context.Context, stored *checkpoint, topics []topicState) (*startPlan, error) {
	defaultGroup := ps.channel.S.Kafka.Group == ""
	plan := &startPlan{seeds: offsets{}, advances: offsets{}}
	var before, left groupPosition
	var upgraded, returned bool
	var err error
	if stored == nil {
		upgraded, err = ps.channel.Shared.Upgraded(ctx)
	} else {
		before = stored.origin(ps.group, defaultGroup)
		left, returned = stored.find(ps.group)
		plan.Former = stored.otherGroups(ps.group)
	}
	if err != nil {
		return nil, err
	}
	plan.groupPosition = groupPosition{Group: ps.group, Lineage: before.Lineage, Topics: map[string]topicPosition{}}
	plan.DefaultGroup = defaultGroup
	for _, t := range topics {
		position, known := before.Topics[t.name]
		switch {
		case !known:
			position, err = ps.firstStart(ctx, plan, t, upgraded)
		case t.replaces(position):
			position = plan.restart(t, position)
		case before.Group == ps.group:
			position = plan.resume(t, position)
		case returned:
			position = plan.returnToGroup(t, left.Topics[t.name], position)
		default:
			position = plan.moveGroup(t, position)
		}
		if err != nil {
			return nil, err
		}
		plan.add(t, position)
	}
	return plan, nil
}

func (p *startPlan) add(t topicState, position topicPosition) {
	p.Topics[t.name] = position
	for number, offset := range position.Offsets {
		if committed, ok := t.committed[number]; offset != oldestRecord && (!ok || committed != offset) {
			p.seeds[partitionID{t.name, number}] = offset
		}
	}
}

// firstStart adopts the group's offsets in a topic without a stored position, and applies kafka.from
// to the other partitions.
func (ps *positionStore) firstStart(ctx context.Context, plan *startPlan, t topicState, upgraded bool) (topicPosition, error) {
	from := ps.channel.S.Kafka.From
	hasRun := ps.opened || upgraded && len(t.committed) > 0 // so its other partitions were added or never had a record
	if upgraded && !hasRun {
		plan.addGap("group %s had no offsets in topic %s when the channel first ran after an upgrade, so it started at the %s record; "+
			"if the channel had run before, its offsets have expired: disable it and reset the group's offsets to read earlier records", ps.group, t.name, from)
	}
	if from == "oldest" || hasRun || t.complete() {
		return t.position(nil, oldestRecord), nil
	}
	var uncommitted []int32
	for _, number := range t.partitions {
		if _, ok := t.committed[number]; !ok {
			uncommitted = append(uncommitted, number)
		}
	}
	ends, err := ps.client.list(ctx, map[string][]int32{t.name: uncommitted}, logEnd)
	starts := map[int32]int64{}
	for id, end := range ends {
		starts[id.number] = end
	}
	return t.position(starts, oldestRecord), err
}

// resume continues at the group's offsets, even if they were reset, and else at the stored ones.
func (p *startPlan) resume(t topicState, stored topicPosition) topicPosition {
	if stored.Committed && len(t.committed) == 0 {
		p.restored = append(p.restored, t.name)
		if t.ID == "" || stored.ID == "" {
			p.addGap("group %s had lost its offsets in topic %s, so the channel resumed at its stored position; these brokers cannot show "+
				"whether the topic was recreated: if it was, disable the channel and reset the group's offsets", p.Group, t.name)
		}
	}
	return t.continues(stored)
}

// moveGroup continues in the group of a renamed channel.
func (p *startPlan) moveGroup(t topicState, stored topicPosition) topicPosition {
	for number, committed := range t.committed {
		if committed > stored.Offsets[number] {
			p.addGap("the channel was renamed, and its new group %s already had later offsets in topic %s; "+
				"disable the channel and reset the group's offsets to read the records in between", p.Group, t.name)
			break
		}
	}
	return t.continues(stored)
}

// returnToGroup continues in a former group of a renamed channel. left is its last position there.
func (p *startPlan) returnToGroup(t topicState, left, stored topicPosition) topicPosition {
	position := p.moveGroup(t.withoutStale(left, stored), stored)
	for number, committed := range t.committed {
		if offset := position.Offsets[number]; offset != committed {
			p.advances[partitionID{t.name, number}] = offset
		}
	}
	return position
}

// restart reads a topic that has replaced the stored one. In the same cluster, the group's offsets
// can be late commits for the old topic. In another, they may have been migrated.
func (p *startPlan) restart(t topicState, stored topicPosition) topicPosition {
	if t.inOtherCluster(stored.topicIdentity) {
		p.addGap("topic %s is now read from another Kafka cluster, at the offsets of group %s or else from its oldest records; "+
			"check the previous cluster for records that the channel had not read", t.name, p.Group)
		return t.position(nil, oldestRecord)
	}
	p.addGap("topic %s was recreated, so the channel reads it from its start; records that it had not read were deleted with the old topic: "+
		"republish them if you need them", t.name)
	t.committed = nil
	return t.position(nil, 0)
}
