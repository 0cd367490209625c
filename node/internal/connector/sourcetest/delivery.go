package sourcetest

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"

	"signalbox.internal/node/wire/messageapi"
)

// retry checks that a message is retried under the same ID until it succeeds, and can be found by its business key.
func retry(s *scenario) {
	s.follow(func(c call, _ <-chan struct{}) reply {
		if c.tries < 3 {
			return reply{Status: http.StatusInternalServerError}
		}
		return reply{}
	})
	s.open(Spec{"track": Spec{"text": "text"}}) // a field of the body, and also of a mail
	messages := s.publish(3, 0)
	s.delivered(messages)
	owners := map[string]int{}
	for _, n := range messages {
		calls := s.callsOf(n)
		if other, taken := owners[calls[0].ID]; taken || calls[0].ID == "" {
			s.t.Errorf("message %d has the ID %q, which is empty or belongs to message %d", n, calls[0].ID, other)
		}
		owners[calls[0].ID] = n
		for i, c := range calls[1:] {
			// A rebalance can move the message to another node, which counts from 1.
			if c.Node == calls[i].Node && c.Attempt != 1 && (c.Attempt != calls[i].Attempt+1 || c.ID != calls[i].ID) {
				s.t.Errorf("the attempts of message %d are not consecutive under one ID: %+v", n, calls)
			}
		}
		if !slices.ContainsFunc(calls, func(c call) bool { return c.Attempt > 1 }) {
			s.t.Errorf("the attempts of message %d are not counted: %+v", n, calls)
		}
	}
	s.unresolved(0)
	s.await("a message is found by its key", s.findByKey)
}

// findByKey searches for the business key of the channel's newest message.
func (s *scenario) findByKey() error {
	query := messageapi.MessageQuery{Channel: s.name}
	page, err := s.api().Call(s.t.Context(), messageapi.ListMessages, query)
	if err != nil || len(page.Items) == 0 || len(page.Items[0].Keys) != 1 {
		return errors.Join(fmt.Errorf("the newest message has no key: %+v", page.Items), err)
	}
	query.Key = "text=" + page.Items[0].Keys[0].Value
	if page, err = s.api().Call(s.t.Context(), messageapi.ListMessages, query); err == nil && len(page.Items) == 0 {
		err = fmt.Errorf("no message has the key %s", query.Key)
	}
	return err
}

// order checks that a message does not start before its predecessor has succeeded, even if
// that needs a retry.
func order(s *scenario) {
	keys, settings := 4, Spec{"max_in_flight": 8, "nodes": "one"}
	switch s.Order {
	case Unordered:
		s.t.Log("the source guarantees no order")
		return
	case FIFO:
		keys, settings["max_in_flight"] = 1, 1
	case ByKeyAcrossNodes:
		settings["nodes"] = "all"
	case ByKey:
	}
	s.follow(func(c call, _ <-chan struct{}) reply {
		if c.n >= keys && len(s.missing([]int{c.n - keys})) > 0 {
			s.fault("message %d started on %s before its predecessor %d had succeeded", c.n, c.Node, c.n-keys)
		}
		if c.n%7 == 0 && c.tries == 1 {
			return reply{Status: http.StatusInternalServerError}
		}
		return reply{}
	})
	s.open(settings)
	s.delivered(s.publish(40, keys))
}

// bulk checks that no message is lost, and counts duplicates.
func bulk(s *scenario) {
	count := cmp.Or(s.Bulk, 150)
	if s.Full {
		count = cmp.Or(s.FullBulk, 10_000)
	}
	s.open(Spec{"max_in_flight": 16})
	var messages []int
	for len(messages) < count {
		messages = append(messages, s.publish(min(500, count-len(messages)), 50)...)
	}
	s.delivered(messages)
	duplicates := s.duplicates()
	s.t.Logf("%d messages, 0 lost, %d duplicates; lease lost: %t", count, duplicates, s.lostLease())
	if duplicates > count/10 { // a rebalance may repeat a few
		s.t.Errorf("%d duplicates among %d messages, although nothing failed", duplicates, count)
	}
}

// sharing checks that both nodes consume, or only one if the source requires that.
func sharing(s *scenario) {
	s.open(Spec{"max_in_flight": 1})
	if !s.Single {
		s.warmUp(2)
		return
	}
	var nodes sync.Map
	s.follow(func(c call, _ <-chan struct{}) reply {
		nodes.Store(c.Node, true)
		return reply{}
	})
	s.delivered(s.publish(20, 0))
	_, first := nodes.Load(s.fleet.Boxes[0].Name)
	if _, second := nodes.Load(s.fleet.Boxes[1].Name); first && second && !s.lostLease() {
		s.t.Error("both nodes consumed a source that permits only one consumer")
	}
}

// lostLease reports whether a node could not renew the channel's lease in time, as happens on an
// overloaded machine. Its running calls are then canceled, and another node can take over.
func (s *scenario) lostLease() bool {
	for _, b := range s.fleet.Boxes {
		for line := range strings.Lines(b.Stderr()) {
			if strings.Contains(line, `msg="lease lost"`) && strings.Contains(line, "channel="+s.name) {
				return true
			}
		}
	}
	return false
}
