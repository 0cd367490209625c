package sourcetest

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
)

// called waits for a call with one of the messages.
func (s *scenario) called(messages ...int) (first call) {
	s.t.Helper()
	s.await("the service is called", func() error {
		for _, n := range messages {
			if calls := s.callsOf(n); len(calls) > 0 {
				first = calls[0]
				return nil
			}
		}
		return fmt.Errorf("no call; problems: %q", s.problems())
	})
	return first
}

// hold publishes a message and blocks its first call. release lets that call end with outcome.
func (s *scenario) hold(outcome reply) (held call, release func()) {
	s.t.Helper()
	if s.queue.Ready != nil {
		s.await("all nodes have subscribed", func() error { return s.queue.Ready(len(s.running())) })
	}
	n, gate := s.next, make(chan struct{})
	release = sync.OnceFunc(func() { close(gate) })
	s.t.Cleanup(release)
	s.follow(func(c call, canceled <-chan struct{}) reply {
		if c.n != n || c.tries > 1 {
			return reply{}
		}
		select {
		case <-gate:
			return outcome
		case <-canceled:
			return reply{Status: http.StatusInternalServerError}
		}
	})
	return s.called(s.publish(1, 0)...), release
}

// disturbed returns what the scenario stops or freezes; none if the source uses no network.
func (s *scenario) disturbed() []Server {
	if s.server != nil {
		return []Server{s.server}
	}
	if len(s.proxies) == 0 {
		s.t.Log("the source has no connection through a proxy")
	}
	servers := make([]Server, len(s.proxies))
	for i, p := range s.proxies {
		servers[i] = p
	}
	return servers
}

// cut checks that the channel reports an unreachable server, and resumes when it is back.
func cut(s *scenario) { s.interrupt(Server.Stop, Server.Start) }

// freeze checks the same for a server that accepts connections but never responds.
func freeze(s *scenario) { s.interrupt(Server.Freeze, Server.Thaw) }

func (s *scenario) interrupt(begin, end func(Server)) {
	servers := s.disturbed()
	if len(servers) == 0 {
		return
	}
	s.open(nil)
	held, release := s.hold(reply{})
	messages := append(s.publish(5, 0), held.n)
	for _, server := range servers {
		begin(server)
	}
	resume := sync.OnceFunc(func() {
		for _, server := range servers {
			end(server)
		}
	})
	defer resume()
	release() // its acknowledgement cannot reach the server
	if s.server == nil && !s.AtMostOnce {
		messages = append(messages, s.publish(5, 0)...)
	}
	s.awaitProblem(true)
	resume()
	s.recovered(messages)
}

// recovered checks that the messages from before a fault arrive, and that new ones do.
func (s *scenario) recovered(messages []int) {
	s.t.Helper()
	if !s.AtMostOnce {
		s.delivered(messages)
	}
	s.warmUp(1)
	s.delivered(s.publish(3, 0))
	s.unresolved(0)
	s.awaitProblem(false)
	s.t.Logf("%d duplicates", s.duplicates())
}

// drain checks that a stopping node finishes and acknowledges its running call, and that the
// other messages are processed by the other node or after the restart.
func drain(s *scenario) {
	s.open(Spec{"max_in_flight": 1})
	held, release := s.hold(reply{})
	messages := append(s.publish(10, 0), held.n)
	node := s.node(held.Node)
	var stopErr error
	var stopping sync.WaitGroup
	stopping.Go(func() { stopErr = node.Stop() })
	defer stopping.Wait()
	defer release()
	s.await("the node drains", func() error {
		if !strings.Contains(node.Stdout(), stoppingLine) {
			return errors.New("it has not started to, or has exited during a call")
		}
		return nil
	})
	release()
	stopping.Wait()
	s.must(stopErr)
	if len(s.running()) == 0 {
		s.restart()
	}
	s.recovered(messages)
	if calls := s.callsOf(held.n); len(calls) != 1 {
		s.t.Errorf("the message that was running during the drain was delivered again: %+v", calls)
	}
}

// kill checks that the messages of a killed node are delivered again, by the other node or
// after the restart.
func kill(s *scenario) {
	s.open(nil)
	held, release := s.hold(reply{Status: http.StatusInternalServerError})
	messages := append(s.publish(10, 0), held.n)
	s.node(held.Node).Kill()
	release()
	switch {
	case len(s.running()) == 0:
		s.restart()
	case s.ClaimsUntilRemoved:
		s.await("the killed node is removed", func() error { return s.api().Do(s.t.Context(), nodeapi.RemoveNode, wire.Name{Name: held.Node}) })
	}
	s.recovered(messages)
	if calls := s.callsOf(held.n); !s.UnstableIDs && calls[len(calls)-1].ID != held.ID {
		s.t.Errorf("the message ID changed on redelivery: %+v", calls)
	}
}
