//go:build unix

package kv_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/storage/kv"
)

// login is the part of a definition for documentedUser.
const login = `"user":"signalbox","password":{"ref":"env:PASSWORD"}`

// documentedUser returns the server arguments for the ACL user that the manual recommends.
func documentedUser(t *testing.T) []string {
	t.Helper()
	manual, err := os.ReadFile("../../../../docs/tasks/external-redis.md")
	if err != nil {
		t.Fatal(err)
	}
	rules := regexp.MustCompile("ACL SETUSER (signalbox [^`\n]+)").FindSubmatch(manual)
	if rules == nil {
		t.Fatal("docs/tasks/external-redis.md has no ACL SETUSER")
	}
	return strings.Fields("--user " + strings.NewReplacer("~signalbox:", "~test:", "PASSWORD", "s3cret").Replace(string(rules[1])))
}

func address(server *testservers.Server) string {
	return fmt.Sprintf(`{"addresses":[%q]}`, server.Address())
}

func wantProblem(t *testing.T, s *kv.Store, reason string) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		if problems := s.Problems(); !strings.Contains(fmt.Sprint(problems), reason) {
			return fmt.Errorf("problems are %v, want %q", problems, reason)
		}
		return nil
	})
}

// A server that responds to PING but rejects commands is reported, with or without traffic,
// until it accepts them again.
func TestServerThatRejectsWrites(t *testing.T) {
	t.Parallel()
	for code, tc := range map[string]struct {
		fault, repair string
		reads         bool
	}{
		"READONLY":   {"REPLICAOF 127.0.0.1 CLOSED", "REPLICAOF NO ONE", true},
		"NOREPLICAS": {"CONFIG SET min-replicas-to-write 1", "CONFIG SET min-replicas-to-write 0", true},
		"NOPERM":     {"ACL SETUSER default resetkeys", "ACL SETUSER default allkeys", false},
	} {
		t.Run(code, func(t *testing.T) {
			t.Parallel()
			server, s, idle := testservers.Redis(t), store(t, "test", nil), store(t, "test", nil)
			use(t, s, address(server))
			ops := operationsOf(s)
			ops.want(t, "kv.set", `{"key":"n","value":1}`, "true")
			server.Say(strings.Replace(tc.fault, "CLOSED", fmt.Sprint(testkit.Port(t)), 1))
			ops.want(t, "kv.increment", `{"key":"n"}`, "kv.away")
			if code != "NOREPLICAS" { // which Redis 6.2 does not apply to scripts
				ops.want(t, "kv.increment", `{"key":"n","expires":"1h"}`, "kv.away")
			}
			if _, err := s.Do(t.Context(), kv.Command{Name: "GET", Key: "a"}, kv.Command{Name: "INCR", Key: "a"}); !errors.Is(err, kv.ErrUnavailable) {
				t.Errorf("a read and a rejected write returned %v", err)
			}
			if tc.reads {
				ops.want(t, "kv.get", `{"key":"n"}`, `{"found":true,"value":1}`)
			}
			wantProblem(t, s, code)
			apply(t, idle, address(server))
			wantProblem(t, idle, code)
			if idle.State().Err == nil {
				t.Error("the state is up")
			}
			server.Say(tc.repair)
			awaitUp(t, s)
			ops.want(t, "kv.increment", `{"key":"n"}`, "2")
		})
	}
}

func TestServerThatForbidsClient(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{{"--rename-command", "CLIENT", ""}, {"--user", "default", "on", "nopass", "~*", "+@all", "-client"}} {
		use(t, store(t, "test", nil), address(testservers.Redis(t, args...)))
	}
}

// A timeout of Redis is kv.away; only the caller's own deadline is a timeout.
func TestSilentServer(t *testing.T) {
	t.Parallel()
	server, s := testservers.Redis(t), store(t, "test", nil)
	server.Freeze()
	apply(t, s, address(server))
	ops := operationsOf(s)
	short, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	<-short.Done()
	ops.want(t, "kv.get", `{"key":"a"}`, "kv.away")
	_, err := s.Do(t.Context(), kv.Command{Name: "GET", Key: "a"})
	if !errors.Is(err, kv.ErrUnavailable) || errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a later call returned %v", err)
	}
	if got := ops.outcome(short, "kv.get", `{"key":"a"}`); got != "timeout" {
		t.Errorf("a call after its deadline returned %s", got)
	}
}

func TestInvalidCursor(t *testing.T) {
	t.Parallel()
	s := store(t, "test", nil)
	use(t, s, address(testservers.Redis(t)))
	for _, after := range []string{"last key", "1,%"} {
		operationsOf(s).want(t, "kv.keys", fmt.Sprintf(`{"after":%q}`, after), "invalid_arguments")
	}
}
