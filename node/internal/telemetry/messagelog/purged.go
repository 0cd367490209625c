package messagelog

import (
	"context"
	"slices"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/storage/purge"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// Purges lists when a channel's backlog was purged; [purge.Store] implements it.
type Purges interface {
	// List returns the purges of the channel with an ID, the oldest first.
	List(ctx context.Context, channelID string) ([]purge.Purge, error)
}

// applyPurges resolves the retrying messages whose backlog was purged after their last delivery had started. A
// message that has survived a purge is delivered again, and is then retrying as before.
func (l *Log) applyPurges(ctx context.Context, rows []messageapi.Message, histories map[string]*history) {
	if l.cfg.Purges == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, PeerTimeout)
	defer cancel()
	byChannel := map[string][]purge.Purge{}
	for i := range rows {
		m := &rows[i]
		if m.State != messageapi.MessageRetrying || !mayBeQueued(m.Transport) {
			continue
		}
		h := histories[m.Identity]
		delivery := h.Attempts[h.targetIndex()]
		id := l.channelIDOf(delivery, m.Channel)
		if id == "" {
			continue
		}
		purges, known := byChannel[id]
		if !known {
			var err error
			if purges, err = l.cfg.Purges.List(ctx, id); err != nil {
				l.cfg.Log.DebugContext(ctx, "cannot read the purges of a channel", "channel", m.Channel, "error", err)
				return
			}
			byChannel[id] = purges
		}
		if next := slices.IndexFunc(purges, func(p purge.Purge) bool { return p.At.After(delivery.At) }); next >= 0 {
			m.State, m.Resolved = messageapi.MessageResolved, true
			m.Resolution = &messageapi.Resolution{How: base.ResolvedByPurge, At: purges[next].At, By: purges[next].By}
		}
	}
}

// mayBeQueued reports whether channels of a transport can have a backlog in the ODB.
func mayBeQueued(transport string) bool {
	return (&odb.ChannelSpec{Transport: transport, Async: true}).Queued()
}

// channelIDOf returns the ID of an attempt's channel. The record of an earlier release has none, so the current
// channel with that name is assumed.
func (l *Log) channelIDOf(a attempt, name string) string {
	if r := l.rules.Load(); a.ChannelID == "" && r != nil {
		return r.forChannel(name).channelID
	}
	return a.ChannelID
}
