package testservers

import (
	"bufio"
	"fmt"
	"net"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// Redis starts a Redis server, which keeps nothing on disk. It gets further arguments, in
// which PORT stands for its port: --port 0 --tls-port PORT has it speak only TLS.
func Redis(t testing.TB, args ...string) *Server {
	t.Helper()
	s := newRedis(t)
	s.args = []string{"--port", strconv.Itoa(s.Port), "--bind", "127.0.0.1", "--save", "", "--dir", folder(t, credential{}), "--repl-diskless-sync-delay", "0"}
	for _, a := range args {
		s.args = append(s.args, strings.ReplaceAll(a, "PORT", strconv.Itoa(s.Port)))
	}
	t.Cleanup(s.Kill)
	s.Start()
	return s
}

func newRedis(t testing.TB) *Server {
	t.Helper()
	integration(t)
	program, err := find("redis-server")
	if err != nil {
		missing(t, "redis-server", err)
	}
	s := &Server{Host: "127.0.0.1", Port: testkit.Port(t), t: t, program: program, soft: syscall.SIGTERM, hard: syscall.SIGKILL}
	s.ready = func() error {
		conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(t.Context(), "tcp", s.Address())
		if err == nil {
			err = conn.Close()
		}
		return err
	}
	return s
}

// Address returns host and port of the server.
func (s *Server) Address() string { return net.JoinHostPort(s.Host, strconv.Itoa(s.Port)) }

// Sentinel starts a Sentinel that alone decides about a server, which it calls mymaster, and
// its replicas. It takes half a second to hold one for dead.
func Sentinel(t testing.TB, master *Server) *Server {
	t.Helper()
	s := newRedis(t)
	conf := filepath.Join(folder(t, credential{}), "sentinel.conf")
	writeFile(t, credential{}, conf, fmt.Sprintf("port %d\nbind 127.0.0.1\nsentinel monitor mymaster %s %d 1\n"+
		"sentinel down-after-milliseconds mymaster 500\nsentinel failover-timeout mymaster 2000\n", s.Port, master.Host, master.Port))
	s.args = []string{conf, "--sentinel"}
	t.Cleanup(s.Kill)
	s.Start()
	return s
}

// clusterNode starts a node of a Redis Cluster, and returns it with the command that meets it.
func clusterNode(t testing.TB, args ...string) (s *Server, meet string) {
	t.Helper()
	bus := strconv.Itoa(testkit.Port(t))
	s = Redis(t, append([]string{"--cluster-enabled", "yes", "--cluster-port", bus, "--cluster-node-timeout", "2000"}, args...)...)
	return s, fmt.Sprintf("CLUSTER MEET %s %d %s", s.Host, s.Port, bus)
}

// RedisShard starts a Redis Cluster of one master and its replica.
func RedisShard(t testing.TB) (master, replica *Server) {
	t.Helper()
	master, meet := clusterNode(t)
	replica, _ = clusterNode(t)
	master.Say("CLUSTER ADDSLOTSRANGE 0 16383")
	replica.Say(meet)
	testkit.Succeeds(t, func() error { return replica.Try("CLUSTER REPLICATE " + master.Say("CLUSTER MYID")) })
	testkit.Eventually(t, "the master lists its replica", func() bool {
		// CLUSTER SLOTS omits a replica until it has replicated something
		return master.Try("SET ready 1") == nil && master.Try("DEL ready") == nil && strings.Contains(master.Say("CLUSTER SLOTS"), fmt.Sprintf(":%d\r\n", replica.Port))
	})
	return master, replica
}

// RedisCluster starts a Redis Cluster of three nodes without replicas, each with the arguments.
func RedisCluster(t testing.TB, args ...string) []*Server {
	t.Helper()
	var all []*Server
	for i, slots := range []string{"0 5461", "5462 10922", "10923 16383"} {
		s, meet := clusterNode(t, args...)
		all = append(all, s)
		s.Say("CLUSTER ADDSLOTSRANGE " + slots)
		if i > 0 {
			all[0].Say(meet)
		}
	}
	late := time.Now().Add(startTime)
	for _, s := range all {
		for !strings.Contains(s.Say("CLUSTER INFO"), "cluster_state:ok") || strings.Count(s.Say("CLUSTER NODES"), "connected") < len(all) {
			if time.Now().After(late) {
				t.Fatalf("the Redis Cluster is not ready after %s", startTime)
			}
			time.Sleep(20 * time.Millisecond) // it is asked, for it does not tell
		}
	}
	return all
}

// Say gives a Redis server without TLS and password a command in one line, and returns the
// first part of the answer as it comes.
func (s *Server) Say(command string) string {
	s.t.Helper()
	reply := s.say(command)
	if strings.HasPrefix(reply, "-") {
		s.t.Fatalf("%s: %q", command, reply)
	}
	return reply
}

// Try is like Say for a command that the server may reject.
func (s *Server) Try(command string) error {
	s.t.Helper()
	if reply := s.say(command); strings.HasPrefix(reply, "-") {
		return fmt.Errorf("%s: %q", command, reply)
	}
	return nil
}

func (s *Server) say(command string) string {
	s.t.Helper()
	conn, err := (&net.Dialer{Timeout: startTime}).DialContext(s.t.Context(), "tcp", s.Address())
	if err != nil {
		s.t.Fatal(err)
	}
	defer func() { _ = conn.Close() }() // it was asked
	if _, err := conn.Write([]byte(command + "\r\n")); err != nil {
		s.t.Fatal(err)
	}
	from := bufio.NewReader(conn)
	line, err := from.ReadString('\n')
	if err != nil {
		s.t.Fatalf("%s: %q, %v", command, line, err)
	}
	if n, err := strconv.Atoi(strings.TrimSpace(strings.TrimPrefix(line, "$"))); err == nil && line[0] == '$' && n > 0 {
		text := make([]byte, n)
		for at := 0; at < n; {
			more, err := from.Read(text[at:])
			if err != nil {
				s.t.Fatal(err)
			}
			at += more
		}
		return string(text)
	}
	rest, _ := from.Peek(from.Buffered()) //nolint:errcheck // it is buffered
	return line + string(rest)
}
