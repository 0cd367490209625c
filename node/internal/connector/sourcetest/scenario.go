package sourcetest

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/statusapi"
)

const (
	pollEvery   = 50 * time.Millisecond
	warmupEvery = 500 * time.Millisecond
	maxBody     = 16 << 10
	// lossPolls is how often in a row a source must be empty to prove a loss. One count is not
	// enough, because it can miss a message that is moving between folders.
	lossPolls = 20
)

// scenario is one subtest with its own queue and channel.
type scenario struct {
	*cluster
	*ledger
	t       *testing.T
	name    string
	queue   Queue
	proxies []*Proxy
	channel Spec
	sent    int // messages, including warm-ups
	next    int // number of the next message
}

func newScenario(t *testing.T, c *cluster, steady bool) *scenario {
	t.Helper()
	s := &scenario{cluster: c, ledger: newLedger(c.Body), t: t, name: "q" + strings.ToLower(rand.Text()[:10])}
	c.restart()
	c.recorder.ledgers.Store(s.name, s.ledger)
	s.queue = c.NewQueue(t, Env{Name: s.name, API: c.api, steady: steady, Proxy: func(target string) int {
		p := NewProxy(t, target)
		s.proxies = append(s.proxies, p)
		return p.Port
	}})
	if len(s.proxies) == 0 {
		c.unproxied.Store(true)
	}
	t.Cleanup(func() {
		if text := s.violations(); text != "" {
			t.Error(text)
		}
		if t.Failed() {
			t.Log(c.logOf("channel=" + s.name))
		}
	})
	return s
}

// open creates the channel with further settings, and waits until it consumes.
func (s *scenario) open(settings Spec) {
	s.t.Helper()
	s.channel = Spec{"body": "json"}
	maps.Copy(s.channel, s.queue.Channel)
	maps.Copy(s.channel, Spec{
		"service": serviceName, "max_body": fmt.Sprint(maxBody>>10, "KiB"), "max_in_flight": 4, "attempts": 5, "backoff": "20ms",
		"timeout": (2 * patience).String(),
	})
	if s.queue.Connection != nil {
		s.channel["connection"] = s.name
		s.must(s.apply(s.t.Context(), "outgoing", s.name, s.queue.Connection))
	}
	s.change(settings)
	s.t.Cleanup(s.close)
	s.warmUp(1)
}

func (s *scenario) change(settings Spec) {
	s.t.Helper()
	maps.Copy(s.channel, settings)
	s.must(s.apply(s.t.Context(), "channel", s.name, s.channel))
}

// close disables the definitions, so that they do not slow down later scenarios.
func (s *scenario) close() {
	if len(s.running()) == 0 {
		return
	}
	disable := func(kind string, spec Spec) {
		if spec = maps.Clone(spec); spec == nil {
			return
		}
		spec["enabled"] = false
		if err := s.apply(context.Background(), kind, s.name, spec); err != nil {
			s.t.Errorf("disable the %s: %v", kind, err)
		}
	}
	disable("channel", s.channel)
	disable("outgoing", s.queue.Connection)
}

func (s *scenario) apply(ctx context.Context, kind, name string, spec Spec) error {
	text, err := json.Marshal(Spec{"kind": kind, "name": name, "spec": spec})
	if err != nil {
		return err
	}
	s.applying.Lock()
	defer s.applying.Unlock()
	_, err = s.api().Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: name + ".yaml", Text: string(text)}}}))
	return err
}

// warmUp publishes messages until a new one has arrived and so many nodes have received one.
func (s *scenario) warmUp(nodes int) {
	s.t.Helper()
	before, _ := s.warmed()
	var last time.Time
	var failed error
	s.await("the channel consumes", func() error {
		messages, reached := s.warmed()
		if messages > before && reached >= nodes {
			return nil
		}
		if time.Since(last) >= warmupEvery {
			batch := make([]Message, 1+20*(nodes-1))
			for i := range batch {
				batch[i] = s.message(body{N: -1}, "")
			}
			failed, last = s.send(batch...), time.Now()
		}
		return errors.Join(fmt.Errorf("%d of %d nodes have received a message; problems: %q", reached, nodes, s.problems()), failed)
	})
}

// message builds the next message. Without a key, it gets one of its own. From the first message
// on, a failure could be lost data, and is never rerun.
func (s *scenario) message(b body, key string) Message {
	s.t.Helper()
	if s.sent == 0 {
		testkit.NoRerun(s.t)
	}
	s.sent++
	b.Text = sampleText
	text, err := json.Marshal(b)
	s.must(err)
	m := Message{ID: fmt.Sprintf("m%06d", s.sent), Key: key, Body: text}
	if key == "" {
		m.Key = m.ID
	}
	return m
}

func (s *scenario) send(messages ...Message) error {
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	defer cancel()
	return s.queue.Publish(ctx, messages)
}

// publish publishes messages and returns their numbers. Message n has the key n modulo keys,
// or one of its own if keys is 0.
func (s *scenario) publish(count, keys int) []int {
	s.t.Helper()
	numbers, messages := make([]int, count), make([]Message, count)
	for i := range count {
		key := ""
		if keys > 0 {
			key = fmt.Sprint("k", s.next%keys)
		}
		numbers[i], messages[i] = s.next, s.message(body{N: s.next}, key)
		s.next++
	}
	s.must(s.send(messages...))
	return numbers
}

// delivered waits until the messages have succeeded and the queue is empty.
func (s *scenario) delivered(messages []int) {
	s.t.Helper()
	for missing := s.missing(messages); len(missing) > 0; missing = s.missing(messages) {
		emptyPolls, began := 0, time.Now()
		s.await("messages are delivered", func() error { // each wait ends on progress
			// First, because a success precedes its acknowledgement. Counting a large backlog is
			// expensive, so it waits until delivery has stalled.
			empty := time.Since(began) > warmupEvery && s.empty()
			now := s.missing(missing)
			if len(now) < len(missing) {
				return nil
			}
			emptyPolls++
			if !empty {
				emptyPolls = 0
			} else if emptyPolls == lossPolls {
				s.t.Fatalf("messages %v are lost: the source has acknowledged them, but the service has not processed them", now)
			}
			return fmt.Errorf("%d of %d are lost or stuck, such as %v; problems: %q", len(now), len(messages), now[:min(10, len(now))], s.problems())
		})
	}
	s.acknowledged()
}

// acknowledged waits until the source has no unacknowledged message, if it can report that.
func (s *scenario) acknowledged() {
	s.t.Helper()
	if s.queue.Remaining == nil {
		return
	}
	s.await("all messages are acknowledged", func() error {
		n, err := s.queue.Remaining(s.t.Context())
		if err == nil && n > 0 {
			err = fmt.Errorf("%d remain at the source", n)
		}
		return err
	})
}

// empty reports whether the source is known to have no unacknowledged message.
func (s *scenario) empty() bool {
	if s.queue.Remaining == nil {
		return false
	}
	n, err := s.queue.Remaining(s.t.Context())
	return err == nil && n == 0
}

// problems returns what the nodes report about the channel.
func (s *scenario) problems() []string {
	reasons, _ := s.reported() //nolint:errcheck // only for failure messages
	return reasons
}

func (s *scenario) reported() (reasons []string, err error) {
	all, err := s.api().List(s.t.Context(), statusapi.ListProblems, wire.None{})
	for _, p := range all {
		if p.Kind == "channel" && p.Name == s.name {
			reasons = append(reasons, p.Node+": "+p.Reason)
		}
	}
	return reasons, err
}

// awaitProblem waits until the channel has a problem, or until it has none.
func (s *scenario) awaitProblem(want bool) {
	s.t.Helper()
	s.await(fmt.Sprintf("the channel reports a problem: %t", want), func() error {
		reasons, err := s.reported()
		if err == nil && len(reasons) > 0 != want {
			err = fmt.Errorf("its problems are %q", reasons)
		}
		return err
	})
}

// unresolved waits until the channel has exactly so many unresolved messages.
func (s *scenario) unresolved(want int) (items []messageapi.Message) {
	s.t.Helper()
	s.await(fmt.Sprintf("%d messages are unresolved", want), func() error {
		page, err := s.api().Call(s.t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: s.name, Unresolved: true})
		if items = page.Items; err == nil && len(items) != want {
			err = fmt.Errorf("%d are: %+v", len(items), items)
		}
		return err
	})
	return items
}

// await polls check until it returns nil, less often as time passes.
func (s *scenario) await(what string, check func() error) {
	s.t.Helper()
	began := time.Now()
	for err := check(); err != nil; err = check() {
		if time.Since(began) > patience {
			s.t.Fatalf("waited %s until %s: %v", patience, what, err)
		}
		<-time.After(min(pollEvery+time.Since(began)/10, warmupEvery))
	}
}

func (s *scenario) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}
