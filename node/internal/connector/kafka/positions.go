package kafka

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb/backoff"
)

const (
	cursorKey = "kafka_positions"
	// maxCursorWait is how long a source whose group has all offsets waits for the ODB.
	maxCursorWait = 3 * time.Second
	// The positions are stored after so many commit intervals, or after maxStoreInterval.
	commitsPerStore  = 30
	maxStoreInterval = 30 * time.Second
	reportUnstored   = 5 * time.Minute // how long storing can fail before that is a problem of the channel
)

// positionStore maintains a channel's [checkpoint]. It is not safe for concurrent use.
type positionStore struct {
	client  *client // the link's, which outlives the source
	channel connector.Subscription
	group   string
	opened  bool // the source has started, so kafka.from no longer applies
	planned bool // a [startPlan] has been stored
}

// open verifies access to the topics and the group, and returns where partitions without a
// committed offset start. It needs the ODB only if there is such a partition.
func (ps *positionStore) open(ctx context.Context) (offsets, error) {
	if err := ps.client.reach(ctx); err != nil {
		return nil, err
	}
	topics, err := ps.readTopics(ctx)
	if err != nil {
		return nil, err
	}
	complete := !slices.ContainsFunc(topics, func(t topicState) bool { return !t.complete() })
	wait := ps.client.link.spec.Timeout.Std()
	if complete {
		wait = min(maxCursorWait, wait/4)
	}
	waiting, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	plan, err := ps.start(waiting)
	ps.opened = true
	switch {
	case err == nil:
		return plan.offsets(), ps.client.seed(ctx, ps.group, plan.seeds)
	case !complete:
		return nil, fmt.Errorf("find the start of the partitions in which group %s has no offset: %w", ps.group, err)
	}
	committed := checkpoint{groupPosition: groupPosition{Topics: map[string]topicPosition{}}}
	for _, t := range topics {
		committed.Topics[t.name] = t.position(nil, oldestRecord)
	}
	return committed.offsets(), nil
}

// start stores a plan and reports its findings.
func (ps *positionStore) start(ctx context.Context) (plan *startPlan, err error) {
	err = ps.update(ctx, func(stored *checkpoint, topics []topicState) (*checkpoint, error) {
		next, err := ps.planStart(ctx, stored, topics)
		if err != nil {
			return nil, err
		}
		// Once the checkpoint has this group, other nodes would mistake stale offsets for a reset.
		if err := ps.client.seed(ctx, ps.group, next.advances); err != nil {
			return nil, err
		}
		plan = next
		return &next.checkpoint, nil
	})
	ps.planned = err == nil
	if plan == nil {
		return nil, err
	}
	// Also after an error, because the write may have succeeded.
	for _, gap := range plan.gaps {
		ps.channel.ReportGap(gap)
	}
	if len(plan.restored) > 0 {
		ps.client.link.host.Log().Warn("the consumer group has lost its offsets; the channel resumes at its stored position", "group", ps.group, "topics", plan.restored)
	}
	return plan, err
}

// store copies the group's offsets to the cursor. It returns the positions, or nil if the cursor
// belongs to another group, and the topics as it last saw them.
func (ps *positionStore) store(ctx context.Context) (positions offsets, topics []topicState, err error) {
	if !ps.planned {
		_, err := ps.start(ctx)
		return nil, nil, err
	}
	err = ps.update(ctx, func(stored *checkpoint, current []topicState) (*checkpoint, error) {
		positions, topics = nil, current
		if stored == nil { // the ODB was replaced
			ps.planned = false
			return nil, nil
		}
		stored.follow(ps.group, current)
		if stored.Group == ps.group {
			positions = stored.offsets()
		}
		return stored, nil
	})
	return positions, topics, err
}

// update replaces the checkpoint. It asks the brokers after it has read the cursor, so that no node
// overwrites newer offsets.
func (ps *positionStore) update(ctx context.Context, change func(stored *checkpoint, topics []topicState) (*checkpoint, error)) error {
	return ps.channel.Shared.Update(ctx, cursorKey, func(text []byte) ([]byte, error) {
		var stored *checkpoint
		if text != nil {
			if err := json.Unmarshal(text, &stored); err != nil {
				return nil, fmt.Errorf("decode the stored position: %w", err)
			}
		}
		topics, err := ps.readTopics(ctx)
		if err != nil {
			return nil, err
		}
		next, err := change(stored, topics)
		if next == nil {
			return text, err
		}
		return json.Marshal(next)
	})
}

// readTopics returns the channel's topics with the group's offsets.
func (ps *positionStore) readTopics(ctx context.Context) (topics []topicState, err error) {
	names := ps.channel.S.Kafka.Topics
	partitions, identities, err := ps.client.describe(ctx, names)
	if err != nil {
		return nil, err
	}
	committed, err := ps.client.committed(ctx, ps.group, partitions)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		t := topicState{topicIdentity: identities[name], name: name, partitions: partitions[name], committed: map[int32]int64{}}
		if len(t.partitions) == 0 {
			return nil, fmt.Errorf("the brokers list no partitions of topic %s; check the topic's state", name)
		}
		for _, number := range t.partitions {
			if offset, ok := committed[partitionID{name, number}]; ok {
				t.committed[number] = offset
			}
		}
		topics = append(topics, t)
	}
	return topics, nil
}

func (s *source) storePeriodically() {
	every := min(commitsPerStore*s.spec.Kafka.CommitEvery.Std(), maxStoreInterval)
	for ok := true; ok; ok = backoff.Sleep(s.life, every) {
		ctx, cancel := s.link.bound(s.life)
		err := s.storePositions(ctx)
		cancel()
		if s.life.Err() == nil {
			s.noteStored(err)
		}
	}
}

// storePositions stores the group's offsets, and has those that the group has lost committed again.
func (s *source) storePositions(ctx context.Context) error {
	positions, topics, err := s.positions.store(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.Copy(s.starts, positions)
	for _, t := range topics {
		for _, number := range t.partitions {
			_, committed := t.committed[number]
			if p := s.assigned[partitionID{t.name, number}]; p != nil && !committed {
				p.committed = -1
			}
		}
	}
	return err
}

// noteStored logs the first failure of a series.
func (s *source) noteStored(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case err == nil:
		s.unstored = time.Time{}
	case s.unstored.IsZero():
		s.unstored = time.Now()
		s.link.host.Log().Warn("cannot store the group's offsets in the ODB; if they expire, some records will be delivered again", "group", s.group, "error", err)
	}
}
