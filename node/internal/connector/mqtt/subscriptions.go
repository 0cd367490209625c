package mqtt

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

const cursorKey = "mqtt_session"

// maxCursorWait is how long a channel waits for the ODB before it continues without it.
const maxCursorWait = 3 * time.Second

// subscriptions records what a channel's session is subscribed to, because MQTT has no way to ask.
type subscriptions struct {
	ClientID string           `json:"client_id"`
	Filters  map[string]grant `json:"filters"`
	// Unsure is set while an MQTT 3.1.1 login is under way. If the login is interrupted, the
	// broker may have replaced a lost session with one that has no subscriptions.
	Unsure bool `json:"unsure,omitempty"`

	cursor   connector.Cursor
	wait     time.Duration // for each request to the cursor
	stored   string
	detached bool // the ODB was unavailable, so the record is incomplete and has not been stored
}

// grant is the outcome of a subscription request.
type grant struct {
	Confirmed bool `json:"confirmed"`
	Requested byte `json:"requested"`
	Granted   byte `json:"granted"`
}

// loadSubscriptions returns an empty, detached record if the ODB is unavailable.
func loadSubscriptions(ctx context.Context, cursor connector.Cursor, clientID string, wait time.Duration) (*subscriptions, error) {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	entries, err := cursor.Load(ctx)
	if err != nil && !unavailable(ctx, err) {
		return nil, fmt.Errorf("read the channel's subscriptions: %w", err)
	}
	s := &subscriptions{}
	if json.Unmarshal(entries[cursorKey], s) != nil || s.ClientID != clientID || s.Filters == nil {
		s = &subscriptions{ClientID: clientID, Filters: map[string]grant{}}
	}
	s.cursor, s.wait, s.stored, s.detached = cursor, wait, string(entries[cursorKey]), err != nil
	return s, nil
}

// unavailable reports whether a request to the cursor failed because of the ODB, rather than
// because another node has the channel.
func unavailable(ctx context.Context, err error) bool {
	return odb.KindOf(err) == odb.Unavailable || errors.Is(ctx.Err(), context.DeadlineExceeded)
}

// save stores the record if it has changed, or detaches it if the ODB is unavailable.
func (s *subscriptions) save(ctx context.Context) error {
	if s.detached {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.wait)
	defer cancel()
	text, err := json.Marshal(s)
	if err == nil && string(text) != s.stored {
		err = s.cursor.Save(ctx, map[string][]byte{cursorKey: text})
	}
	if err != nil && unavailable(ctx, err) {
		s.detached = true
		return nil
	}
	if err != nil {
		return fmt.Errorf("store the channel's subscriptions: %w", err)
	}
	s.stored = string(text)
	return nil
}

// begin records the filters before they are requested, so that they can always be removed later.
// It reports whether the record could be trusted until now.
func (s *subscriptions) begin(ctx context.Context, filters []string, v5 bool) (sure bool, err error) {
	sure, s.Unsure = !s.Unsure, !v5
	for _, filter := range filters {
		if _, known := s.Filters[filter]; !known {
			s.Filters[filter] = grant{}
		}
	}
	return sure, s.save(ctx)
}

// established reports whether the channel has had a subscription with this client ID.
func (s *subscriptions) established() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(s.Filters)), func(g grant) bool { return g.Confirmed })
}

// update makes the session's subscriptions match filters. With trusted, confirmed ones are not
// requested again, because an MQTT 3.1.1 broker would resend its retained messages.
func (s *subscriptions) update(ctx context.Context, c client, filters []string, rules *odb.MQTTSource, trusted bool) error {
	qos, retained := byte(rules.QoS&1), rules.Retained == "deliver"
	s.Unsure = false
	for filter, g := range s.Filters {
		if !trusted || g.Requested != qos || g.Granted < qos {
			s.Filters[filter] = grant{}
		}
	}
	// New filters come first, so that there is no gap when one replaces another.
	var rejected error
	for _, filter := range filters {
		if s.Filters[filter].Confirmed {
			continue
		}
		granted, err := c.subscribe(ctx, filter, qos, retained)
		if _, refused := errors.AsType[*rejection](err); refused {
			rejected = connector.AtStep(connector.StepPermission, fmt.Errorf("the broker rejected the subscription to %s: %w", filter, err))
			continue
		}
		if err != nil {
			return fmt.Errorf("subscribe to %s: %w", filter, err)
		}
		s.Filters[filter] = grant{Confirmed: true, Requested: qos, Granted: granted}
	}
	if err := s.prune(ctx, c, filters); err != nil {
		return err
	}
	return rejected
}

// prune unsubscribes from everything except filters, and stores the record.
func (s *subscriptions) prune(ctx context.Context, c client, filters []string) error {
	for filter := range s.Filters {
		if slices.Contains(filters, filter) {
			continue
		}
		// A broker that denies the request would deny it at every reconnect.
		if err := c.unsubscribe(ctx, filter); err != nil && !errors.As(err, new(*rejection)) {
			return fmt.Errorf("unsubscribe from %s: %w", filter, err)
		}
		delete(s.Filters, filter)
	}
	return s.save(ctx)
}

// reattach waits until the ODB is available, unsubscribes from the removed filters that only its
// record lists, and stores this one. It passes the ODB's record to loaded first.
func (s *subscriptions) reattach(ctx context.Context, c client, filters []string, loaded func(*subscriptions)) error {
	tick := time.NewTicker(s.wait)
	defer tick.Stop()
	for s.detached {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		stored, err := loadSubscriptions(ctx, s.cursor, s.ClientID, s.wait)
		if err != nil {
			return err
		}
		if !stored.detached {
			loaded(stored)
		}
		maps.Copy(stored.Filters, s.Filters)
		*s = *stored
		s.Unsure = false
		if err := s.prune(ctx, c, filters); err != nil {
			return err
		}
	}
	return nil
}

// downgrades describes the subscriptions that have a lower QoS than requested.
func (s *subscriptions) downgrades() []connector.Stuck {
	var all []connector.Stuck
	for _, filter := range slices.Sorted(maps.Keys(s.Filters)) {
		if g := s.Filters[filter]; g.Granted < g.Requested {
			all = append(all, connector.Stuck{Reason: fmt.Sprintf(
				"the broker granted only QoS %d for %s, so messages can be lost; allow QoS 1 at the broker, or set mqtt.qos to 0", g.Granted, filter)})
		}
	}
	return all
}

// nodeCursor holds the record of a shared subscription, which has one session per node.
type nodeCursor struct {
	shared connector.SharedCursor
	key    string
}

func newNodeCursor(shared connector.SharedCursor, node string) nodeCursor {
	sum := sha256.Sum256([]byte(node))
	return nodeCursor{shared, fmt.Sprintf("%s_%x", cursorKey, sum[:8])}
}

// Load implements [connector.Cursor].
func (c nodeCursor) Load(ctx context.Context) (map[string][]byte, error) {
	record, err := c.shared.Get(ctx, c.key)
	return map[string][]byte{cursorKey: record}, err
}

// Save implements [connector.Cursor].
func (c nodeCursor) Save(ctx context.Context, entries map[string][]byte) error {
	return c.shared.Update(ctx, c.key, func([]byte) ([]byte, error) { return entries[cursorKey], nil })
}

// matches reports whether a topic matches a filter.
func matches(filter, topic string) bool {
	for {
		want, filterRest, moreWanted := strings.Cut(filter, "/")
		level, topicRest, moreLevels := strings.Cut(topic, "/")
		switch {
		case want == "#":
			return true
		case want != "+" && want != level:
			return false
		case !moreLevels:
			return !moreWanted || filterRest == "#"
		case !moreWanted:
			return false
		}
		filter, topic = filterRest, topicRest
	}
}
