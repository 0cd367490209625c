//go:build unix

package kv_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/storage/kv"
)

// use applies a server definition and waits until the server responds.
func use(t *testing.T, s *kv.Store, spec string) {
	t.Helper()
	apply(t, s, spec)
	awaitUp(t, s)
}

func awaitUp(t *testing.T, s *kv.Store) {
	t.Helper()
	testkit.Eventually(t, "Redis answers", func() bool {
		_, err := s.Do(t.Context(), kv.Command{Name: "GET", Key: "a"})
		return err == nil && s.State().Err == nil
	})
}

func set(ctx context.Context, s *kv.Store, key, value string) error {
	_, err := s.Do(ctx, kv.Command{Name: "SET", Key: key, Args: []any{value}})
	return err
}

func quote(text string) string {
	b, _ := json.Marshal(text) //nolint:errcheck // a string always marshals
	return string(b)
}

// Two clusters share a server that requires TLS, a client certificate, a user and a password.
func TestServer(t *testing.T) {
	t.Parallel()
	ours := testkit.Issue(t, nil, testkit.Wanted{Subject: "ours", CA: true})
	own := testkit.Issue(t, ours, testkit.Wanted{Subject: "redis", Hosts: []string{"redis.example"}})
	client := testkit.Issue(t, ours, testkit.Wanted{Subject: "node"})
	dir := t.TempDir()
	for name, text := range map[string]string{"ca": ours.Cert, "cert": own.Cert, "key": own.PKCS} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	server := testservers.Redis(t, "--port", "0", "--tls-port", "PORT", "--tls-ca-cert-file", filepath.Join(dir, "ca"), "--tls-cert-file", filepath.Join(dir, "cert"),
		"--tls-key-file", filepath.Join(dir, "key"), "--user", "default", "off", "--user", "signalbox", "on", ">s3cret", "~one:*", "~two:*", "+@read", "+@write", "+@connection", "+@scripting", "+select")
	known := secrets{"PASSWORD": "s3cret", "WRONG": "guess", "KEY": client.PKCS}
	spec := func(password string) string {
		return fmt.Sprintf(`{"addresses":[%q],"user":"signalbox","password":{"ref":"env:%s"},"database":3,"encryption":"tls","tls":{"ca":%s,"cert":%s,"key":{"ref":"env:KEY"},"server_name":"redis.example"}}`,
			server.Address(), password, quote(ours.Cert), quote(client.Cert))
	}
	first, second := store(t, "one", known), store(t, "two", known)
	use(t, first, spec("PASSWORD"))
	use(t, second, spec("PASSWORD"))
	for _, s := range []*kv.Store{first, second} {
		if got, err := s.Do(t.Context(), kv.Command{Name: "INCR", Key: "n"}, kv.Command{Name: "LLEN", Key: "n"}); err != nil || got[0] != int64(1) || !strings.HasPrefix(fmt.Sprint(got[1]), "WRONGTYPE ") {
			t.Errorf("got %v, %v", got, err)
		}
		if got, err := s.Eval(t.Context(), `return redis.call("GET", KEYS[1]) .. ARGV[1]`, "n", 2); err != nil || got != "12" {
			t.Errorf("the script returned %v, %v", got, err)
		}
		if keys, next, err := s.Keys(t.Context(), "n", "", 100); err != nil || !slices.Equal(keys, []string{"n"}) || next != "" {
			t.Errorf("keys %v, next %q, %v", keys, next, err)
		}
	}
	// Other configuration changes apply the same definition again, which must not reconnect.
	since := first.State().Since
	apply(t, first, strings.Replace(spec("PASSWORD"), "{", `{"description":"changed",`, 1))
	if now := first.State().Since; !now.Equal(since) {
		t.Errorf("the connections were replaced at %s", now)
	}
	apply(t, first, spec("WRONG"))
	testkit.Eventually(t, "the wrong password is reported", func() bool {
		problems := first.Problems()
		return len(problems) == 1 && problems[0].Kind == "redis" && strings.Contains(problems[0].Reason, "WRONGPASS")
	})
	if err := set(t.Context(), first, "n", "2"); !errors.Is(err, kv.ErrUnavailable) || strings.Contains(err.Error(), "guess") {
		t.Errorf("a call with the wrong password ends with %v", err)
	}
}

// Existing keys move to a newly configured server with their TTLs.
func TestMoveToServer(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	s := store(t, "test", nil)
	list := kv.Command{Name: "RPUSH", Key: "list"}
	for i := range 2500 {
		list.Args = append(list.Args, i)
	}
	before := []kv.Command{
		{Name: "SET", Key: "text", Args: []any{"1", "EX", 1000}},
		list,
		{Name: "HSET", Key: "hash", Args: []any{"f", "v"}},
		{Name: "ZADD", Key: "zset", Args: []any{1.5, "m"}},
		{Name: "SET", Key: "there", Args: []any{"old"}},
		// Keys move in order, each deleted after it is copied. When this one is on the server,
		// all others are deleted.
		{Name: "SET", Key: "zz", Args: []any{"last"}},
	}
	if _, err := s.Do(t.Context(), before...); err != nil {
		t.Fatal(err)
	}
	server := testservers.Redis(t)
	server.Say("SET test:there new")
	use(t, s, fmt.Sprintf(`{"addresses":[%q]}`, server.Address()))
	look := []kv.Command{{Name: "GET", Key: "text"}, {Name: "LINDEX", Key: "list", Args: []any{2499}}, {Name: "HGET", Key: "hash", Args: []any{"f"}}, {Name: "ZSCORE", Key: "zset", Args: []any{"m"}}, {Name: "GET", Key: "there"}, {Name: "GET", Key: "zz"}}
	var got []any
	testkit.Eventually(t, "all is on the server", func() bool {
		got, _ = s.Do(t.Context(), look...)
		return fmt.Sprint(got) == "[1 2499 v 1.5 new last]"
	})
	if ttl, err := s.Do(t.Context(), kv.Command{Name: "TTL", Key: "text"}); err != nil || ttl[0].(int64) < 900 {
		t.Errorf("text expires in %v, %v", ttl, err)
	}
	apply(t, s, "")
	testkit.Eventually(t, "the moved keys are gone from the embedded one", func() bool {
		keys, _, err := s.Keys(t.Context(), "", "", 10)
		return err == nil && (len(keys) == 0 || slices.Equal(keys, []string{"zz"}))
	})
}

// At startup, the definition is applied before Run.
func TestServerKnownAtTheStart(t *testing.T) {
	t.Parallel()
	s := open(t, filepath.Join(t.TempDir(), "redis.log"), "test", nil)
	apply(t, s, fmt.Sprintf(`{"addresses":[%q]}`, testservers.Redis(t).Address()))
	run(t, s)
	awaitUp(t, s)
	for i := range 500 { // the client must not be restarted
		if err := set(t.Context(), s, "n", fmt.Sprint(i)); err != nil {
			t.Fatalf("after %d commands: %v", i, err)
		}
	}
}

// Only the first calls to an unresponsive server wait for a timeout.
func TestServerThatIsFrozenOrKilled(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	server := testservers.Redis(t)
	s := store(t, "test", nil)
	use(t, s, fmt.Sprintf(`{"addresses":[%q]}`, server.Address()))
	testkit.Succeeds(t, func() error {
		server.Freeze()
		err := set(t.Context(), s, "a", "1")
		if errors.Is(err, kv.ErrUnknown) {
			return nil
		}
		// A connection that was idle for a second is pinged first, and then the write is never sent.
		server.Thaw()
		awaitUp(t, s)
		return fmt.Errorf("a write to a frozen server ends with %w", err)
	})
	began := time.Now()
	for range 1000 {
		if err := set(t.Context(), s, "a", "2"); !errors.Is(err, kv.ErrUnavailable) {
			t.Fatalf("a later one ends with %v", err)
		}
		if time.Since(began) > testkit.Patience {
			t.Fatal("later writes wait for the frozen server")
		}
	}
	testkit.Within(t, "1000 writes to a frozen server", time.Since(began), time.Second)
	server.Thaw()
	awaitUp(t, s)
	server.Kill()
	if err := set(t.Context(), s, "a", "3"); err == nil {
		t.Error("a write to a server that is not there is answered")
	}
	server.Start()
	awaitUp(t, s)
}

// The store follows a Sentinel failover after the master dies.
func TestSentinel(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	master, replica, sentinel := replicated(t)
	s := store(t, "test", nil)
	use(t, s, fmt.Sprintf(`{"type":"sentinel","master":"mymaster","addresses":[%q,%q]}`, testkit.Address(t), sentinel.Address()))
	if err := set(t.Context(), s, "k", "1"); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the replica has the write", func() bool { return replica.Say("GET test:k") == "1" })
	began := time.Now()
	master.Kill()
	testkit.Eventually(t, "the replica takes writes", func() bool { return set(t.Context(), s, "l", "1") == nil })
	t.Logf("writes went on after %s", time.Since(began))
	if got, err := s.Do(t.Context(), kv.Command{Name: "GET", Key: "k"}); err != nil || got[0] != "1" {
		t.Errorf("after the fail-over k is %v, %v", got, err)
	}
}

func TestRedisCluster(t *testing.T) {
	t.Parallel()
	servers := testservers.RedisCluster(t)
	s := store(t, "test", nil)
	use(t, s, fmt.Sprintf(`{"type":"cluster","addresses":[%q,%q]}`, testkit.Address(t), servers[1].Address()))
	var commands []kv.Command
	for i := range 200 {
		commands = append(commands, kv.Command{Name: "SET", Key: fmt.Sprint("k", i), Args: []any{i}})
	}
	if _, err := s.Do(t.Context(), commands...); err != nil {
		t.Fatal(err)
	}
	found := map[string]bool{}
	for after, pages := "", 0; ; pages++ {
		keys, next, err := s.Keys(t.Context(), "k", after, 20)
		if err != nil {
			t.Fatal(err)
		}
		for _, k := range keys {
			found[k] = true
		}
		after = next
		if next == "" {
			break
		}
	}
	if len(found) != 200 {
		t.Errorf("%d of 200 keys are listed", len(found))
	}
	if got, err := s.Eval(t.Context(), `return redis.call("INCR", KEYS[1])`, "k7"); err != nil || got != int64(8) {
		t.Errorf("the script returned %v, %v", got, err)
	}
	for _, server := range servers {
		wrong := store(t, "test", nil)
		apply(t, wrong, address(server))
		wantProblem(t, wrong, "set type=cluster")
	}
	// One shard that rejects writes is reported without traffic.
	servers[2].Say("CONFIG SET min-replicas-to-write 1")
	idle := store(t, "test", nil)
	apply(t, idle, fmt.Sprintf(`{"type":"cluster","addresses":[%q]}`, servers[0].Address()))
	wantProblem(t, idle, "NOREPLICAS")
}
