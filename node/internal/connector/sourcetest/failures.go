package sourcetest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
)

// failures checks that bad messages become unresolved, block nothing, and can be resent and
// discarded.
func failures(s *scenario) {
	const poison, rejected, oversized, attempts = 0, 1, 2, 3
	s.follow(func(c call, _ <-chan struct{}) reply {
		return reply{Status: map[int]int{poison: http.StatusInternalServerError, rejected: http.StatusUnprocessableEntity}[c.n]}
	})
	s.open(Spec{"attempts": attempts})
	bad := []Message{
		s.message(body{N: poison}, "k0"), s.message(body{N: rejected}, "k0"),
		s.message(body{N: oversized, Pad: strings.Repeat("padding ", maxBody/4)}, "k0"),
	}
	if !s.NoMalformed {
		m := s.message(body{}, "k0")
		m.Body, m.Malformed = []byte(`{"n": `), true
		bad = append(bad, m)
	}
	s.must(s.send(bad...))
	s.next = len(bad)
	s.delivered(s.publish(3, 1))
	items := s.unresolved(len(bad))
	s.awaitProblem(true)

	for n, want := range map[int]int{poison: attempts, rejected: 1, oversized: 0} {
		calls := s.callsOf(n)
		if last := len(calls) - 1; last < 0 && want > 0 || last >= 0 && calls[last].Attempt != want {
			s.t.Errorf("message %d should fail after %d attempts, but its calls were %+v", n, want, calls)
		}
	}
	take := func(status int) string {
		i := slices.IndexFunc(items, func(m messageapi.Message) bool { return m.Status == status })
		if i < 0 || items[i].Error == "" {
			s.t.Fatalf("no unresolved message has the status %d and a cause: %+v", status, items)
		}
		id := items[i].ID
		items = slices.Delete(items, i, i+1)
		return id
	}
	s.follow(nil)
	s.resend(take(http.StatusInternalServerError), poison)
	if !s.OversizedWithoutBody {
		s.change(Spec{"max_body": "1MiB"})
		s.applied()
		s.resend(take(http.StatusRequestEntityTooLarge), oversized)
	}
	for _, m := range items {
		s.await("a message is discarded", func() error {
			result, err := s.api().Call(s.t.Context(), messageapi.DiscardMessages, wire.WithBody(messageapi.Discard{IDs: []string{m.ID}}))
			if err == nil && (len(result.Items) != 1 || result.Items[0].Outcome != "discarded") {
				err = fmt.Errorf("the result is %+v", result.Items)
			}
			return err
		})
	}
	s.unresolved(0)
	if s.Full || len(s.fleet.Boxes) == 1 { // another node learns of it only at its next poll
		s.awaitProblem(false)
	}
	if len(s.missing([]int{rejected})) == 0 {
		s.t.Error("a discarded message was processed")
	}
}

// applied waits until every node has applied the latest revision.
func (s *scenario) applied() {
	s.t.Helper()
	status, err := s.api().Call(s.t.Context(), statusapi.GetStatus, wire.None{})
	s.must(err)
	s.await("the change is applied", func() error {
		nodes, err := s.api().List(s.t.Context(), statusapi.ListNodes, wire.None{})
		if i := slices.IndexFunc(nodes, func(n nodeapi.Node) bool { return n.Revision < status.Revision }); i >= 0 {
			return fmt.Errorf("%s has revision %d, want %d", nodes[i].Name, nodes[i].Revision, status.Revision)
		}
		return err
	})
}

// resend resends the unresolved message id, and checks that the service receives message n.
func (s *scenario) resend(id string, n int) {
	s.t.Helper()
	tries := 0
	s.await("a message is resent", func() error { // the channel may be restarting
		tries++
		result, err := s.api().Call(s.t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{id}, Key: fmt.Sprint(s.name, n, "-", tries)}))
		if err == nil && (len(result.Items) != 1 || result.Items[0].Outcome != messageapi.OutcomeDone) {
			err = fmt.Errorf("the result is %+v", result.Items)
		}
		return err
	})
	if len(s.missing([]int{n})) > 0 {
		s.t.Errorf("the resend of message %d succeeded without calling the service", n)
	}
}

// outage checks that a message uses no attempts while the connection that its service needs is
// down. A file fails instead.
func outage(s *scenario) {
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if n, err := strconv.Atoi(strings.TrimPrefix(r.URL.Path, "/")); err == nil {
			s.succeed(n)
		}
	}))
	s.t.Cleanup(server.Close)
	partner := NewProxy(s.t, server.Listener.Addr().String())
	partner.Stop()
	name := s.name + "-partner"
	s.must(s.apply(s.t.Context(), "outgoing", name, Spec{
		"url": fmt.Sprint("http://127.0.0.1:", partner.Port), "allow": []string{"127.0.0.0/8"}, "retries": 0, "breaker": Spec{"open_for": "100ms"},
	}))
	s.follow(func(c call, _ <-chan struct{}) reply {
		return reply{Forward: json.RawMessage(fmt.Sprintf(`{"connection":%q,"method":"POST","path":"/%d"}`, name, c.n))}
	})
	s.open(Spec{"attempts": 1})
	messages := s.publish(3, 0)
	if s.channel["transport"] == "file" {
		s.unresolved(len(messages))
		return
	}
	s.called(messages...)
	s.awaitProblem(true)
	partner.Start()
	s.delivered(messages)
	s.unresolved(0)
	s.awaitProblem(false)
}
