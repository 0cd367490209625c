package rejoin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/sqldb"
)

// messageMerge copies the messages of one superseded ODB.
type messageMerge struct {
	*Manager
	path     string
	old      *durable.Store
	channels map[string]odb.Named[*odb.ChannelSpec] // by ID
	points   map[string]replica.ForkPoint           // by channel ID
	start    time.Time
	count    int
}

// mergeMessages stores the messages that the current ODB never had as dead letters, and returns their number. They
// are not queued, because their sender may have repeated them, and later messages have overtaken them.
func (m *Manager) mergeMessages(ctx context.Context, old *sqldb.DB, path string) (int, error) {
	snap, err := old.Load(ctx)
	if snap == nil {
		return 0, err
	}
	g := &messageMerge{
		Manager: m, path: path, old: durable.New(durable.Config{ODB: durable.FixedODB{Store: old}, Ring: m.Ring}), start: time.Now(),
		channels: map[string]odb.Named[*odb.ChannelSpec]{}, points: map[string]replica.ForkPoint{},
	}
	for _, c := range odb.Each[*odb.ChannelSpec](snap) {
		g.channels[c.ID] = c
	}
	var failure error // one unreadable message or full channel must not hold back the others
	for after := (odb.PayloadRef{}); after.Kind <= odb.PayloadDeadLetterSummary; {
		page, err := old.ReadPayloads(ctx, after)
		if err != nil || len(page) == 0 {
			return g.count, errors.Join(failure, err)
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
	return g.count, failure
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
	case odb.PayloadDeadLetterBody, odb.PayloadCursor:
	}
	return step{}, nil
}

func (g *messageMerge) planQueued(ctx context.Context, p odb.Payload) (step, error) {
	point, err := g.forkPoint(ctx, p.Ref.Name)
	last, reason := point.LastSeq, "accepted by nodes that were separated from the rescued cluster, and not delivered there"
	if p.Ref.Kind == odb.PayloadDelayed {
		last, reason = point.Published, reason+"; it was delayed until "+time.UnixMicro(p.Ref.Due).UTC().Format(time.RFC3339)
	}
	if err != nil || p.Ref.Seq <= last {
		return step{}, err
	}
	stored, err := g.old.Plaintext(ctx, p)
	if err != nil {
		return step{}, err
	}
	channel, exists := g.channels[p.Ref.Name]
	if !exists { // a pull subscription has no service to resend to, and an orphaned queue can be moved
		return step{p.Ref.Name + string(stored), func(ctx context.Context, _ odb.Lease) error {
			_, err := g.Durable.Enqueue(ctx, []odb.Publication{topics.Republication(p.Ref.Name, stored)})
			return err
		}}, nil
	}
	d := topics.StoredDelivery(channel, odb.Queued{Seq: p.Ref.Seq, At: g.start, Body: stored})
	failure := connector.Failure{
		At: g.start.Add(time.Duration(g.count) * time.Microsecond), Node: g.Node, Service: channel.S.Service, CID: odb.NewID(),
		Status: http.StatusServiceUnavailable, Code: api.CodeUnavailable, Error: reason,
	}
	return step{channel.ID + string(stored), func(ctx context.Context, _ odb.Lease) error {
		return g.Letters.Put(ctx, channel, d, failure)
	}}, nil
}

func (g *messageMerge) planLetter(ctx context.Context, key string) (step, error) {
	if len(key) != deadletter.KeyLength { // a further part of a large message
		return step{}, nil
	}
	row, err := g.old.DeadLetter(ctx, key)
	if err != nil {
		return step{}, err
	}
	if point, err := g.forkPoint(ctx, row.Channel); err != nil || !row.At.After(point.LastLetter) {
		return step{}, err
	}
	return step{fmt.Sprint(key, row.At.UnixMicro()), func(ctx context.Context, _ odb.Lease) error { return g.Letters.Import(ctx, g.old, row) }}, nil
}
