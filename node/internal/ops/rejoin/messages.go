package rejoin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
)

// messageMerge copies the messages of one superseded ODB.
type messageMerge struct {
	*merger
	source  *durable.Store
	current map[string]odb.Named[*odb.ChannelSpec] // by ID
	points  map[string]replica.ForkPoint           // by channel ID
	common  map[string]int64                       // undelivered messages from before the fork, by channel ID
	count   int

	oldQueues, queues []odb.QueueState
}

// mergeMessages stores the messages that the current ODB never had. Those that are due become dead letters, because
// their sender may have repeated them, and later messages have overtaken them.
func (m *merger) mergeMessages(ctx context.Context) error {
	oldQueues, oldErr := m.old.QueueStates(ctx)
	queues, err := m.Durable.QueueStates(ctx)
	if err := errors.Join(oldErr, err); err != nil {
		return err
	}
	g := &messageMerge{
		merger: m, source: durable.New(durable.Config{ODB: durable.FixedODB{Store: m.old.DB}, Ring: m.Ring}), oldQueues: oldQueues, queues: queues,
		current: channelsByID(m.Reconciler.Snapshot()), points: map[string]replica.ForkPoint{}, common: map[string]int64{},
	}
	var failure error // one unreadable message or full channel must not hold back the others
	for after := (odb.PayloadRef{}); after.Kind <= odb.PayloadDeadLetterSummary; {
		page, err := m.old.ReadPayloads(ctx, after)
		if err != nil {
			return errors.Join(failure, err)
		}
		if len(page) == 0 {
			break
		}
		var steps []step
		for _, p := range page {
			after = p.Ref
			if s, err := g.plan(ctx, p); err != nil {
				failure = err
			} else if s.run != nil {
				steps = append(steps, s)
				g.count++
			}
		}
		if err := m.runOnce(ctx, steps); err != nil {
			failure = err
		}
	}
	if failure != nil {
		return failure
	}
	return g.reportBacklogs(ctx)
}

// reportBacklogs reports the messages that both sides had, and that the superseded one has processed.
func (g *messageMerge) reportBacklogs(ctx context.Context) error {
	var steps []step
	for _, q := range g.oldQueues {
		point, err := g.forkPoint(ctx, q.Queue)
		if err != nil {
			return err
		}
		if n := point.Backlog - g.common[q.Queue]; n > 0 && !topics.IsInternal(q.Queue) {
			steps = append(steps, g.notice(repeatedMessages, n, g.channelSubject(q.Queue), fmt.Sprintf("messages that the separated nodes processed, and that this cluster also had: %d", n)))
		}
	}
	return g.runOnce(ctx, steps)
}

func (g *messageMerge) forkPoint(ctx context.Context, channel string) (p replica.ForkPoint, err error) {
	p, known := g.points[channel]
	if !known {
		if p, err = replica.ReadForkPoint(ctx, g.Store, g.path, channel); err == nil {
			g.points[channel] = p
		}
	}
	return p, err
}

// plan returns the zero step for a payload that needs no copy.
func (g *messageMerge) plan(ctx context.Context, p odb.Payload) (step, error) {
	switch p.Ref.Kind {
	case odb.PayloadDelayed, odb.PayloadQueued:
		return g.planQueued(ctx, p)
	case odb.PayloadDeadLetterSummary:
		return g.planLetter(ctx, p.Ref.Name)
	case odb.PayloadDeadLetterBody, odb.PayloadCursor, odb.PayloadWorkflowRun, odb.PayloadWorkflowEvent:
	}
	return step{}, nil
}

func (g *messageMerge) planQueued(ctx context.Context, p odb.Payload) (step, error) {
	queue := p.Ref.Name
	if topics.IsInternal(queue) { // its messages refer to state that is not merged
		return step{}, nil
	}
	point, err := g.forkPoint(ctx, queue)
	last := point.LastSeq
	if p.Ref.Kind == odb.PayloadDelayed {
		last = point.Published
	}
	if err != nil || p.Ref.Seq <= last {
		g.common[queue]++
		return step{}, err
	}
	stored, err := g.source.Plaintext(ctx, p)
	if err != nil {
		return step{}, err
	}
	at := g.start.Add(time.Duration(g.count) * time.Microsecond)
	return step{queue + string(stored), func(ctx context.Context, _ odb.Lease) (counts, error) { return g.copyQueued(ctx, p.Ref, stored, at) }}, nil
}

func (g *messageMerge) copyQueued(ctx context.Context, ref odb.PayloadRef, stored []byte, at time.Time) (counts, error) {
	again := topics.Republication(ref.Name, stored)
	if skip, err := g.isDuplicate(ctx, ref.Name, again.Topic, again.ID, topics.StoredDigest(stored)); err != nil || skip {
		return counts{duplicates: 1}, err
	}
	again.Delay = max(0, time.Until(time.UnixMicro(ref.Due)))
	channel, exists := g.channels[ref.Name]
	if !exists || again.Delay > 0 { // a pull subscription has no service to resend to, and an orphaned queue can be moved
		_, err := g.Durable.Enqueue(ctx, []odb.Publication{again})
		return counts{queuedMessages: 1}, err
	}
	d := topics.StoredDelivery(channel, odb.Queued{Seq: ref.Seq, At: g.start, Body: stored})
	failure := connector.Failure{
		At: at, Node: g.Node, Service: channel.S.Service, CID: odb.NewID(), Status: http.StatusServiceUnavailable, Code: api.CodeUnavailable,
		Error: "accepted by nodes that were separated from the rescued cluster, and not delivered there",
	}
	if channel.ID = g.letterChannel(ref.Name); channel.ID != ref.Name {
		failure.Error += "; reading or resending it requires a channel named " + channel.Name
	}
	return counts{deadLetters: 1}, g.Letters.Put(ctx, channel, d, failure)
}

// letterChannel returns the channel ID under which the current ODB stores the dead letters of a channel.
func (g *messageMerge) letterChannel(id string) string {
	if old, known := g.channels[id]; known && g.current[id].ID == "" {
		return deadletter.PendingChannelID(old.Name)
	}
	return id
}

// isDuplicate reports whether the same subscription of the current ODB has accepted the message too. The topic is
// empty if the message does not name one.
func (g *messageMerge) isDuplicate(ctx context.Context, queue, topic, id, digest string) (bool, error) {
	i := slices.IndexFunc(g.queues, func(q odb.QueueState) bool { return q.Queue == queue })
	if i < 0 || g.letterChannel(queue) != queue {
		return false, nil
	}
	if subscribed := g.queues[i].Topic; topic == "" || strings.EqualFold(topic, subscribed) {
		topic = subscribed
	}
	return g.acceptedTwice(ctx, topic, id, digest)
}

func (g *messageMerge) planLetter(ctx context.Context, key string) (step, error) {
	if len(key) != deadletter.KeyLength { // a further part of a large message
		return step{}, nil
	}
	row, err := g.source.DeadLetter(ctx, key)
	if err != nil {
		return step{}, err
	}
	if point, err := g.forkPoint(ctx, row.Channel); err != nil || !row.At.After(point.LastLetter) {
		return step{}, err
	}
	return step{fmt.Sprint(key, row.At.UnixMicro()), func(ctx context.Context, _ odb.Lease) (counts, error) { return g.copyLetter(ctx, row) }}, nil
}

func (g *messageMerge) copyLetter(ctx context.Context, row odb.DeadLetter) (counts, error) {
	_, d, err := deadletter.New(deadletter.Config{Letters: g.source}).Get(ctx, row.ID)
	if err != nil {
		return nil, err
	}
	meta, _ := d.Meta["topic"].(map[string]any)
	topic, _ := meta["name"].(string)
	var digest string
	if d.Origin != nil {
		digest = topics.RequestDigest(d.Body, d.Origin.HTTP)
	}
	if skip, err := g.isDuplicate(ctx, row.Channel, topic, d.ID, digest); err != nil || skip {
		return counts{duplicates: 1}, err
	}
	row.Channel = g.letterChannel(row.Channel)
	return counts{deadLetters: 1}, g.Letters.Import(ctx, g.source, row)
}
