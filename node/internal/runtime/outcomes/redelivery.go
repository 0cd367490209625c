package outcomes

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// isFirstDelivery reports whether the broker rules out an earlier delivery. AMQP publishers reuse IDs, so
// the ID alone does not show one. A stream marks no redeliveries.
func isFirstDelivery(m *service.Message) bool {
	amqp, _ := m.Meta["amqp"].(map[string]any)
	headers, _ := amqp["headers"].(map[string]any)
	return amqp["redelivered"] == false && headers["x-stream-offset"] == nil
}

// anonymousRoute returns the routing of a message that gets a new ID at each delivery, or "" for any other,
// and whether the broker may have delivered it before.
func anonymousRoute(m *service.Message) (route string, redelivered bool) {
	if m == nil {
		return "", false
	}
	if mqtt, ok := m.Meta["mqtt"].(map[string]any); ok {
		return fmt.Sprintln(mqtt["topic"], mqtt["correlation_data"]), mqtt["duplicate"] == true || mqtt["retained"] == true
	}
	if amqp, ok := m.Meta["amqp"].(map[string]any); ok && amqp["message_id"] == nil {
		return fmt.Sprintln(amqp["exchange"], amqp["routing_key"], amqp["correlation_id"]), amqp["redelivered"] == true
	}
	return "", false
}

// identify sets the identity from which the keys of the call's writes are derived. A redelivery without
// an ID uses that of an equal message whose write needed a decision.
func (t *Tracker) identify(ctx context.Context) {
	s := t.store
	t.origin = t.message.Identity
	route, redelivered := anonymousRoute(t.root.Message)
	if route == "" {
		return
	}
	t.content = digest(s.channelID(t.root.Message.Source), route, string(t.root.Input))
	if redelivered {
		t.adoptOrigin(ctx)
	}
	s.active.Store(t.origin, true)
}

func (t *Tracker) adoptOrigin(ctx context.Context) {
	s := t.store
	var equal []odb.Once
	all, _ := s.knownWrites(ctx, math.MaxInt)
	for _, o := range all {
		switch d := detailsOf(o); {
		case d.Origin == "":
		case slices.ContainsFunc(d.Messages, func(m messageRef) bool { return m.Identity == t.message.Identity }):
			t.origin = d.Origin
			return
		case d.Content == t.content && !t.resent:
			equal = append(equal, o)
		}
	}
	for _, o := range equal {
		origin := detailsOf(o).Origin
		if _, running := s.active.Load(origin); running || !s.wasInterrupted(ctx, o) {
			continue
		}
		if _, taken := s.active.LoadOrStore(origin, true); !taken {
			t.origin = origin
			return
		}
	}
}

// confirmWait is how long another node gets to confirm the write of an equal message.
const confirmWait = 2 * time.Second

// wasInterrupted reports whether the outcome of a write is unknown, or was until an operator settled it.
func (s *Store) wasInterrupted(ctx context.Context, o odb.Once) bool {
	if wait := confirmWait - s.cfg.Now().Sub(detailsOf(o).At); o.State == odb.OnceBegun && wait > 0 {
		backoff.Sleep(ctx, min(wait, confirmWait))
		o = s.lookUp(ctx, o.Key)
	}
	return o.State == odb.OnceBegun || o.State == odb.OnceLost || strings.HasPrefix(s.describe(o).Version, decidedMark)
}

// knownWrites returns the records of device writes by key, as far as this node can know them. It reads
// at most limit from the ODB.
func (s *Store) knownWrites(ctx context.Context, limit int) (all map[string]odb.Once, complete bool) {
	all = s.outbox.writes()
	if !s.bypassODB.Load() {
		err := s.briefly(ctx, func(ctx context.Context) error { // the call continues without them
			return s.scan(ctx, writePrefix, "", func(o odb.Once) bool {
				if _, local := all[o.Key]; !local {
					all[o.Key] = o
				}
				limit--
				return limit > 0
			})
		})
		complete = err == nil && limit > 0
	}
	return all, complete
}
