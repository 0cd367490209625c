package amqp

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/node/internal/connector"
)

const (
	topologyKey = "amqp_topology"
	// maxCursorWait is how long a channel waits for the ODB before it continues without it.
	maxCursorWait = 3 * time.Second
	// firstStartWithin is the age up to which a definition counts as new while the ODB is unavailable.
	firstStartWithin = time.Minute
	rebindEvery      = time.Minute
)

// topology names the queue and the exchange that a channel has consumed from. If one of them is
// missing later, messages were lost with it.
type topology struct {
	Queue    string `json:"queue"`
	Exchange string `json:"exchange,omitempty"`
}

func (l *link) boundCursor(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, min(maxCursorWait, l.spec.Timeout.Std()/4))
}

// loadTopology must precede the declarations, or another node's first start would look like an
// earlier one. If an earlier start cannot be ruled out, it assumes one with the current settings.
func (l *link) loadTopology(ctx context.Context, channel connector.Subscription) (known topology) {
	if channel.Shared == nil {
		return known
	}
	ctx, cancel := l.boundCursor(ctx)
	defer cancel()
	stored, err := channel.Shared.Get(ctx, topologyKey)
	if json.Unmarshal(stored, &known) == nil {
		return known
	}
	var mayHaveRun bool
	if err == nil {
		mayHaveRun, err = channel.Shared.Upgraded(ctx)
	}
	if err != nil {
		mayHaveRun = channel.ClusterTime().Sub(channel.Updated) > firstStartWithin
	}
	if mayHaveRun {
		return topology{Queue: channel.S.AMQP.Queue, Exchange: channel.S.AMQP.Exchange}
	}
	return known
}

// storeTopology records that the channel consumes. Without the ODB, the next start does that.
func (s *source) storeTopology(ctx context.Context, cursor connector.SharedCursor) {
	s.topology = topology{Queue: s.spec.AMQP.Queue, Exchange: s.spec.AMQP.Exchange}
	if cursor == nil {
		return
	}
	ctx, cancel := s.link.boundCursor(ctx)
	defer cancel()
	if err := cursor.Update(ctx, topologyKey, func([]byte) ([]byte, error) { return json.Marshal(s.topology) }); err != nil {
		s.link.host.Log().Warn("cannot record the channel's queue; its deletion may go unreported", "queue", s.spec.AMQP.Queue, "error", err)
	}
}

// declare creates what the channel asks for and is missing. Existing objects keep their settings.
func (s *source) declare() error {
	if err := s.declareQueue(); err != nil {
		return err
	}
	return s.bind()
}

func (s *source) declareQueue() error {
	a := &s.spec.AMQP
	err := s.onControl(func(ch *amqp091.Channel) error {
		_, err := ch.QueueDeclarePassive(a.Queue, true, false, false, false, nil)
		return err
	})
	missing := hasCode(err, amqp091.NotFound)
	if missing && s.topology.Queue == a.Queue {
		s.reportGap(fmt.Sprintf("the broker no longer had queue %q, so its messages and those published in the meantime may be lost; "+
			"check for an expiry policy or a deletion, and republish them if you need them", a.Queue))
	}
	if !a.Declare {
		return nil // consuming reports a missing queue
	}
	if missing {
		err = s.onControl(func(ch *amqp091.Channel) error {
			_, err := ch.QueueDeclare(a.Queue, true, false, false, false, queueArguments(a.Arguments, a.QueueType))
			return err
		})
	}
	if err != nil {
		return fmt.Errorf("declare queue %q: %w", a.Queue, err)
	}
	if missing && s.stream != nil {
		s.stream.restart()
	}
	return nil
}

// bind declares the exchange and the bindings. AMQP cannot show whether a binding was missing.
func (s *source) bind() error {
	a := &s.spec.AMQP
	if a.Exchange == "" {
		return nil
	}
	if err := s.declareExchange(); err != nil {
		return fmt.Errorf("declare exchange %q: %w", a.Exchange, err)
	}
	keys := a.RoutingKeys
	if len(keys) == 0 {
		keys = []string{a.Queue}
	}
	for _, key := range keys {
		if err := s.onControl(func(ch *amqp091.Channel) error { return ch.QueueBind(a.Queue, key, a.Exchange, false, nil) }); err != nil {
			return fmt.Errorf("bind queue %q to exchange %q: %w", a.Queue, a.Exchange, err)
		}
	}
	s.topology.Exchange = a.Exchange
	return nil
}

// rebind restores bindings that were removed while the channel runs.
func (s *source) rebind(ctx context.Context) error {
	err := s.query(ctx, func(*amqp091.Channel) error {
		if time.Since(s.rebound) < rebindEvery {
			return nil
		}
		s.rebound = time.Now()
		return s.bind()
	})
	if refused(err) { // the queue's messages can still be consumed
		return nil
	}
	return err
}

func (s *source) declareExchange() error {
	a := &s.spec.AMQP
	err := s.onControl(func(ch *amqp091.Channel) error { // a passive declaration ignores the type
		return ch.ExchangeDeclarePassive(a.Exchange, amqp091.ExchangeDirect, true, false, false, false, nil)
	})
	missing := hasCode(err, amqp091.NotFound)
	if missing && s.topology.Exchange == a.Exchange {
		s.reportGap(fmt.Sprintf("the broker no longer had exchange %q and its bindings, so messages published in the meantime did not reach queue %q; "+
			"republish them if you need them", a.Exchange, a.Queue))
		s.topology.Exchange = "" // so that probes do not repeat the report
	}
	switch {
	case a.ExchangeType == "existing":
		return nil // binding reports a missing exchange
	case !missing:
		return err
	}
	return s.onControl(func(ch *amqp091.Channel) error {
		return ch.ExchangeDeclare(a.Exchange, a.ExchangeType, true, false, false, false, nil)
	})
}
