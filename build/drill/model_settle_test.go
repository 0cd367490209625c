//go:build linux

package drill_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/topicapi"
)

func everyItem(todoItem) bool { return true }

// confirmations are the items that a correct input can cause, such as the removal of most rows.
func confirmations(item todoItem) bool { return strings.HasPrefix(item.text, "confirm ") }

// settle follows the to-do list until it has no such items and all work is done.
func (m *model) settle(follows func(todoItem) bool) {
	var busy map[*feed]error
	var items []todoItem
	const limit = 2 * patience // a queue can be in a backoff of a minute
	err := poll(limit, func() (err error) {
		if busy, err = m.busyFeeds(); err != nil {
			return err
		}
		if items, err = m.operator.list(); err != nil {
			return err
		}
		open := slices.DeleteFunc(slices.Clone(items), func(item todoItem) bool { return !follows(item) })
		if len(busy)+len(open) == 0 {
			return nil
		}
		m.operator.complete(open)
		pause(m.ctx, time.Second) // the list is expensive
		return errUnsettled
	})
	if err != nil && !errors.Is(err, errUnsettled) {
		m.t.Fatal(err)
	}
	for f, reason := range busy {
		f.fail("work does not finish", "%v", reason)
	}
	for _, item := range items {
		if f := m.operator.feedOf(item); f != nil {
			f.fail("the to-do list is not empty", "%s", item.text)
		} else {
			m.t.Errorf("the to-do list is not empty:\n%s", item.text)
		}
	}
}

var errUnsettled = errors.New("work remains")

// busyFeeds returns what each feed still waits for. It follows the way of an input, so that it misses none.
func (m *model) busyFeeds() (map[*feed]error, error) {
	reasons := map[*feed][]error{}
	for _, f := range m.feeds {
		reasons[f] = []error{f.responded(), f.consumed()}
	}
	admin := m.operator.node().admin
	queues, err := admin.List(m.ctx, topicapi.ListSubscriptions, wire.None{})
	if err != nil {
		return nil, err
	}
	busy := map[*feed]error{}
	for _, f := range m.feeds {
		for _, q := range queues {
			if strings.HasPrefix(q.Channel, f.name) && q.Depth+q.Delayed > 0 {
				reasons[f] = append(reasons[f], fmt.Errorf("%d messages wait in %s", q.Depth+q.Delayed, q.Channel))
			}
		}
		if err := errors.Join(reasons[f]...); err != nil {
			busy[f] = err
		}
	}
	return busy, nil
}
