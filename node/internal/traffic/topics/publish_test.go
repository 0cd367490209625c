package topics_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

func TestRejections(t *testing.T) {
	t.Parallel()
	r := newRig(t, nil, topics.Config{}, channel(t, "a", `"name":"orders"`), channel(t, "b", `"name":"orders","max_messages":2`))
	r.publish("1", "2")
	for name, tc := range map[string]struct {
		topic      string
		in         topicapi.Publish
		code, text string
	}{
		"full":            {"orders", topicapi.Publish{}, topics.CodeFull, "the channel b is full"},
		"no subscription": {"ordres", topicapi.Publish{}, topics.CodeNoSubscription, "topic.name=ordres"},
		"too large":       {"orders", topicapi.Publish{Body: text(odb.MaxTopicMessage + 1)}, service.CodeTooLarge, "the limit is 4194304"},
		"empty topic":     {"", topicapi.Publish{}, service.CodeArguments, "empty"},
		"channel's queue": {"channel/x", topicapi.Publish{}, service.CodeArguments, "invalid character"},
		"long id":         {"orders", topicapi.Publish{ID: strings.Repeat("é", 101)}, service.CodeArguments, "200 bytes"},
		"NUL in id":       {"orders", topicapi.Publish{ID: "a\x00"}, service.CodeArguments, "control character"},
		"negative delay":  {"orders", topicapi.Publish{Delay: "-1s"}, service.CodeArguments, "delay must be"},
		"delay of years":  {"orders", topicapi.Publish{Delay: "400d"}, service.CodeArguments, "delay must be"},
	} {
		_, err := r.Publish(t.Context(), "", tc.topic, tc.in)
		if codeOf(err) != tc.code || !strings.Contains(err.Error(), tc.text) || service.MayHaveEffect("topic.publish", nil, nil, err) {
			t.Errorf("%s: got %v, want %s with %q and no effect", name, err, tc.code, tc.text)
		}
	}
	r.awaitDepths(2, 2) // the subscription with capacity received nothing either
	r.awaitProblem("80% full")
}

func TestLargestMessage(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	r := newRig(t, nil, topics.Config{}, c)
	if _, err := r.Publish(t.Context(), "", "orders", topicapi.Publish{Body: text(odb.MaxTopicMessage)}); err != nil {
		t.Fatal(err)
	}
	if d := r.next(r.receive(c), ""); len(d.Body) != odb.MaxTopicMessage || d.Fault == nil || d.Fault.Code != service.CodeTooLarge {
		t.Errorf("got %d bytes and the fault %v; want the whole body, rejected for max_body", len(d.Body), d.Fault)
	}
}

func TestNewSubscriptionIsAwaited(t *testing.T) {
	t.Parallel()
	var r *rig
	r = newRig(t, nil, topics.Config{Await: func(context.Context, int64) error {
		r.apply(channel(t, "a", `"name":"orders"`))
		return nil
	}})
	r.publish("1")
	r.awaitDepths(1)
}

func TestDeduplication(t *testing.T) {
	t.Parallel()
	r := newRig(t, nil, topics.Config{},
		channel(t, "a", `"name":"orders","deduplicate":"0s"`), channel(t, "b", `"name":"orders"`), channel(t, "c", `"name":"readings","deduplicate":"0s"`))
	for i, tc := range []struct {
		topic, id string
		duplicate bool
	}{{"orders", "1", false}, {"orders", "1", true}, {"orders", "", false}, {"orders", "", false}, {"readings", "1", false}, {"readings", "1", false}} {
		out, err := r.Publish(t.Context(), "", tc.topic, topicapi.Publish{ID: tc.id})
		if err != nil || out.Duplicate != tc.duplicate || out.ID == "" || tc.id != "" && out.ID != tc.id {
			t.Errorf("publication %d: got %+v, %v; want duplicate=%v", i, out, err, tc.duplicate)
		}
	}
	r.awaitDepths(3, 3, 2)
}

// gate is a store whose Enqueue waits for a result.
type gate struct {
	topics.Store
	batches chan int
	results chan error
}

func (g gate) Enqueue(_ context.Context, p []odb.Publication) ([]odb.Enqueued, error) {
	g.batches <- len(p)
	return make([]odb.Enqueued, len(p)), <-g.results
}

func TestGroupCommit(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		g := gate{batches: make(chan int), results: make(chan error)}
		r := &rig{Manager: topics.New(topics.Config{Store: g}), t: t}
		defer r.Close()
		r.apply(channel(t, "a", `"name":"orders"`))
		var publishers sync.WaitGroup
		defer publishers.Wait()
		publish := func(n, size int, timeout time.Duration, want string) {
			for range n {
				publishers.Go(func() {
					ctx, cancel := context.WithTimeout(t.Context(), timeout)
					defer cancel()
					_, err := r.Publish(ctx, "", "orders", topicapi.Publish{Body: text(size)})
					if codeOf(err) != want || service.OutcomeUnknown(err) != (want == topics.CodeOutcomeUnknown) {
						t.Errorf("got %v, want the code %q", err, want)
					}
				})
			}
			synctest.Wait()
		}
		commit := func(want int, err error) {
			if got := <-g.batches; got != want {
				t.Errorf("a transaction has %d messages, want %d", got, want)
			}
			g.results <- err
		}
		publish(1, 10, time.Second, topics.CodeOutcomeUnknown) // gives up during its transaction
		publish(3, 10, time.Second, topics.CodeUnavailable)    // give up before theirs
		publish(63, 1000, time.Hour, "")
		publish(1, 2<<20, time.Hour, topics.CodeUnavailable)
		publish(2, 10, time.Hour, topics.CodeOutcomeUnknown)
		<-time.After(2 * time.Second)
		commit(1, nil)
		commit(63, nil)
		commit(1, fmt.Errorf("publish: %w", &odb.Away{Err: errors.New("connection refused")}))
		commit(2, odb.Errorf(odb.Unavailable, "publish", "", "connection reset"))
	})
}
