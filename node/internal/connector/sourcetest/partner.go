package sourcetest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/statusapi"
)

// delayedLogin is part of the error of a connection whose logins are delayed.
const delayedLogin = "the next login is delayed"

// overloaded returns what an overloaded server responds to a new connection. The servers of the
// other protocols close it.
func overloaded(connection Spec) string {
	const (
		slowDown = "<Error><Code>SlowDown</Code><Message>Please reduce your request rate.</Message></Error>"
		postgres = "SFATAL\x00C53300\x00Mtoo many clients\x00\x00"
		mysql    = "\xff\x10\x04Too many connections"
	)
	switch cmp.Or(connection["driver"], connection["type"]) {
	case "ftp":
		return "421 There are too many connections from your internet address.\r\n"
	case "sftp":
		return "Exceeded MaxStartups\r\n"
	case "s3":
		return fmt.Sprintf("HTTP/1.1 503 Slow Down\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s", len(slowDown), slowDown)
	case "postgres":
		return fmt.Sprintf("E\x00\x00\x00%c%s", len(postgres)+4, postgres)
	case "mysql":
		return fmt.Sprintf("%c\x00\x00\x00%s", len(mysql), mysql)
	case "mqtt":
		return connack(connection, "\x03", "\x9f")
	}
	return ""
}

// connack returns a CONNACK with the code of the connection's version of MQTT.
func connack(connection Spec, version3, version5 string) string {
	if settings, _ := connection["mqtt"].(Spec); settings["version"] == 3 {
		return "\x20\x02\x00" + version3
	}
	return "\x20\x03\x00" + version5 + "\x00"
}

// proxy returns the queue's proxy, and skips the scenario if there is none.
func (s *scenario) proxy() *Proxy {
	s.t.Helper()
	if len(s.proxies) == 0 {
		s.t.Skip("the source has no connection through a proxy")
	}
	return s.proxies[0]
}

// throttle checks that messages wait while the partner throttles, and that none is blamed.
func throttle(s *scenario) {
	p, set := s.proxy(), s.queue.Throttle
	if set == nil {
		set = func(on bool) {
			if p.respondWith(on, overloaded(s.queue.Connection)); on {
				p.Stop()
				p.Start()
			}
		}
	}
	s.open(Spec{"attempts": 1})
	held, release := s.hold(reply{})
	before := p.accepted.Load()
	set(true)
	release()
	messages := append(s.publish(5, 0), held.n)
	s.awaitProblem(true)
	s.await("the node connects again", func() error {
		if p.accepted.Load() < before+2 {
			return errors.New("it has not tried twice")
		}
		return nil
	})
	if c := s.connection(); strings.Contains(c.Error, "login failed") && strings.Contains(c.Error, delayedLogin) {
		s.t.Errorf("throttling was mistaken for a rejected login: %s", c.Error)
	}
	set(false)
	s.recovered(messages)
}

// login checks that no node contacts the partner after it has rejected the login, and that the
// messages are delivered once the definition is corrected or a ping on any node has succeeded.
func login(s *scenario) {
	p, reject := s.proxy(), s.queue.RejectLogins
	changed := maps.Clone(s.queue.Connection)
	changed["ping_every"], changed["connect_timeout"] = "1s", "9s" // a change closes the open sessions
	switch changed["type"] {
	case "kafka":
		s.t.Skip("the suite's broker has no login; the connector's own tests cover it")
	case "mqtt": // the suite's broker accepts everyone
		reject = func(on bool) { p.respondWith(on, connack(changed, "\x05", "\x87")) }
	case "websocket": // it has no username
		reject = func(on bool) { p.respondWith(on, "HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\n\r\n") }
	}
	s.open(Spec{"attempts": 1})
	if reject != nil {
		reject(true)
	} else {
		changed["username"], changed["password"] = "former", "former-secret"
	}
	s.must(s.apply(s.t.Context(), "outgoing", s.name, changed))
	s.applied()
	s.awaitDelayedCheck()
	messages, attempts := s.publish(3, 0), p.accepted.Load()
	s.awaitDelayedCheck()
	s.awaitProblem(true)
	if n := p.accepted.Load() - attempts; n > 0 {
		s.t.Errorf("the nodes made %d connections during the delay", n)
	}
	for _, node := range slices.Repeat(s.running(), 2) { // this extends each delay beyond the suite's patience
		ping, err := node.API.Call(s.t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: s.name})
		if err != nil || !strings.Contains(ping.Error, "login failed") || strings.Contains(ping.Error, delayedLogin) {
			s.t.Errorf("a manual ping returned %+v, %v; want a new attempt that fails", ping, err)
		}
	}
	if reject != nil {
		reject(false)
		s.awaitPingOnAllNodes()
	} else {
		s.must(s.apply(s.t.Context(), "outgoing", s.name, s.queue.Connection))
	}
	s.recovered(messages)
}

// awaitPingOnAllNodes pings from one node until the connection is up on all.
func (s *scenario) awaitPingOnAllNodes() {
	s.t.Helper()
	s.await("a ping ends the delay on all nodes", func() error {
		_, err := s.api().Call(s.t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: s.name})
		for _, node := range s.running() {
			if c := s.connectionOf(node.API); c.State != "up" {
				return fmt.Errorf("the connection of %s is %+v", node.Name, c)
			}
		}
		return err
	})
}

// awaitDelayedCheck waits until every node has made another health check while logins are delayed.
func (s *scenario) awaitDelayedCheck() {
	s.t.Helper()
	var before []connectionapi.Connection
	for _, node := range s.running() {
		before = append(before, s.connectionOf(node.API))
	}
	s.await("logins are delayed", func() error {
		for i, node := range s.running() {
			if c := s.connectionOf(node.API); !strings.Contains(c.Error, delayedLogin) || !c.ErrorAt.After(before[i].ErrorAt) {
				return fmt.Errorf("the connection of %s is %+v", node.Name, c)
			}
		}
		return nil
	})
}

func (s *scenario) connection() connectionapi.Connection { return s.connectionOf(s.api()) }

func (s *scenario) connectionOf(node *client.Client) connectionapi.Connection {
	s.t.Helper()
	all, err := node.List(s.t.Context(), statusapi.ListConnections, statusapi.ListConnectionsInput{})
	s.must(err)
	if i := slices.IndexFunc(all, func(c connectionapi.Connection) bool { return c.Name == s.name }); i >= 0 {
		return all[i]
	}
	return connectionapi.Connection{}
}

// disconnect checks that nothing is lost or blamed if the partner accepts a write, such as an
// acknowledgement, move or delete, but disconnects before it responds. The suite cannot read the
// protocols, so it does this for each of the first writes after a call has succeeded.
func disconnect(s *scenario) {
	p, writes := s.proxy(), 2
	if s.Full {
		writes = 6
	}
	s.open(Spec{"attempts": 1})
	var messages []int
	for write := range writes {
		held, release := s.hold(reply{})
		p.writesLeft.Store(int64(write + 1))
		release()
		messages = append(messages, held.n)
		for p.writesLeft.Load() > 0 {
			s.warmUp(1)
		}
		s.warmUp(1)
	}
	s.recovered(messages)
}

// sizes checks that messages arrive complete, whatever size the partner states for them.
func sizes(s *scenario) {
	if s.queue.StateSize == nil {
		s.t.Skip("the driver cannot change the stated sizes")
	}
	s.open(Spec{"attempts": 1})
	for _, size := range []int64{0, 10, 1 << 30} {
		s.queue.StateSize(size)
		s.delivered(s.publish(2, 0))
	}
	s.unresolved(0)
}
