package embedded_test

import (
	"fmt"
	"log/slog"
	"math"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/node/internal/storage/kv/embedded"
)

// clock is a fake clock that tests advance.
type clock struct {
	mu  sync.Mutex
	now time.Time
}

func (c *clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

func (c *clock) add(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(d)
}

func open(t *testing.T, c embedded.Config) (*embedded.Data, *clock) {
	t.Helper()
	return openAt(t, c, &clock{now: time.UnixMilli(1_700_000_000_000)})
}

func openAt(t *testing.T, c embedded.Config, at *clock) (*embedded.Data, *clock) {
	t.Helper()
	c.Now, c.Log = at.Now, slog.New(slog.DiscardHandler)
	d, err := embedded.Open(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.CloseLog)
	return d, at
}

// expect takes pairs of a space-separated command and its expected reply.
func expect(t *testing.T, d *embedded.Data, pairs ...any) {
	t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if got := d.Do(strings.Fields(pairs[i].(string))...); !reflect.DeepEqual(got, pairs[i+1]) {
			t.Errorf("%s: got %#v, want %#v", pairs[i], got, pairs[i+1])
		}
	}
}

func TestCommands(t *testing.T) {
	t.Parallel()
	d, _ := open(t, embedded.Config{})
	expect(t, d,
		"SET a 1", "OK", "INCR a", int64(2), "GET a", "2", "GET none", nil, "SET a 3 NX", nil,
		"RPUSH l x y z", int64(3), "LRANGE l 0 -1", []any{"x", "y", "z"}, "LPOP l", "x",
		"HSET h f 1 g 2", int64(2), "HGET h f", "1", "HMGET h f no", []any{"1", nil}, "TYPE h", "hash",
		"ZADD z 1.5 m", int64(1), "ZSCORE z m", "1.5", "SADD s a", int64(1), "SISMEMBER s a", int64(1),
		"GET l", embedded.Error("WRONGTYPE Operation against a key holding the wrong kind of value"),
		"DEL a", int64(1), "EXISTS a", int64(0),
	)
	for _, refused := range []string{"FLUSHALL x", "DEL l h", "BLPOP l 0", "SPOP s", "MSET a 1"} {
		if _, is := d.Do(strings.Fields(refused)...).(embedded.Error); !is {
			t.Errorf("%s is not refused", refused)
		}
	}
	expect(t, d, "LLEN l", int64(2), "HLEN h", int64(2), "SCARD s", int64(1))
}

func TestExpiry(t *testing.T) {
	t.Parallel()
	d, at := open(t, embedded.Config{})
	expect(t, d,
		"SET a 1 PX 1500", "OK", "INCR a", int64(2), "SET b 1 EX 10", "OK", "SET b 2", "OK", "SET c 1 EX 10", "OK", "PERSIST c", int64(1),
		"SET now 1 PXAT 1700000000000", "OK", "EXISTS now", int64(0), "HSET now f 1", int64(1), "PTTL now", int64(-1),
	)
	at.add(1499 * time.Millisecond)
	expect(t, d, "PTTL a", int64(1), "GET a", "2", "SET a 5 KEEPTTL", "OK")
	if got := d.Keys("", "", 9); len(got) != 4 {
		t.Errorf("before a expires there are %v", got)
	}
	at.add(time.Millisecond)
	if got := d.Keys("", "", 9); !reflect.DeepEqual(got, []string{"b", "c", "now"}) {
		t.Errorf("after a has expired there are %v", got)
	}
	expect(t, d, "GET a", nil, "INCR a", int64(1), "PTTL a", int64(-1))
	at.add(time.Hour)
	expect(t, d, "GET b", "2", "GET c", "1", "GET a", "1")
}

func TestKeysInPages(t *testing.T) {
	t.Parallel()
	d, _ := open(t, embedded.Config{})
	var want, got []string
	for i := range 100 {
		key := fmt.Sprintf("page:%02d", i)
		want = append(want, key)
		expect(t, d, "SET "+key+" x", "OK", fmt.Sprintf("SET other:%d x", i), "OK")
	}
	for after := ""; ; {
		page := d.Keys("page:", after, 7)
		got = append(got, page...)
		if len(page) < 7 {
			break
		}
		after = page[6]
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v", got)
	}
}

func TestScript(t *testing.T) {
	t.Parallel()
	d, _ := open(t, embedded.Config{})
	const swap = `if redis.call("GET", KEYS[1]) == ARGV[1] then redis.call("SET", KEYS[1], ARGV[2]) return 1 end return 0`
	expect(t, d, "SET a 1", "OK")
	if got := d.Eval(swap, "a", "1", "2"); got != int64(1) {
		t.Errorf("the first swap returned %v", got)
	}
	if got := d.Eval(swap, "a", "1", "3"); got != int64(0) {
		t.Errorf("the second swap returned %v", got)
	}
	for _, script := range []string{`return redis.call("SET", "b", "1")`, `return redis.call("FLUSHALL")`, `return redis.call("KEYS", "*")`, `oh dear`} {
		if got, is := d.Eval(script, "a").(embedded.Error); !is {
			t.Errorf("%s returned %v", script, got)
		}
	}
	expect(t, d, "GET a", "2", "EXISTS b", int64(0))
}

func TestMemoryIsBounded(t *testing.T) {
	t.Parallel()
	d, at := open(t, embedded.Config{Memory: 1 << 20})
	value, refused := strings.Repeat("x", 1000), 0
	for i := range 2000 {
		if got := d.Do("SET", fmt.Sprint("k", i), value, "EX", "10"); got != "OK" {
			refused++
			if !strings.HasPrefix(fmt.Sprint(got), "OOM ") {
				t.Fatalf("refused by %v", got)
			}
		}
	}
	size := d.Size()
	if refused == 0 || size.Bytes > 1<<20 || size.Rejected != int64(refused) || size.Keys != 2000-refused {
		t.Errorf("%d refused, and there are %+v", refused, size)
	}
	expect(t, d, "DEL k1", int64(1), "GET k2", value)
	at.add(time.Minute)
	for i := range 2000 {
		d.Do("GET", fmt.Sprint("k", i))
	}
	if size := d.Size(); size.Keys != 0 || size.Bytes != 0 {
		t.Errorf("after all has expired there are %+v", size)
	}
	expect(t, d, "SET k "+value, "OK")
}

// As in Redis, full memory stops only a script whose first write needs more.
func TestScriptsWhenFull(t *testing.T) {
	t.Parallel()
	d, _ := open(t, embedded.Config{Memory: 100})
	expect(t, d, "RPUSH l a b", int64(2))
	if got := d.Eval(`return redis.call("LRANGE", KEYS[1], 0, -1)`, "l"); !reflect.DeepEqual(got, []any{"a", "b"}) {
		t.Errorf("reading returned %v", got)
	}
	if got := d.Eval(`return redis.call("RPUSH", KEYS[1], "c")`, "l"); !strings.HasPrefix(fmt.Sprint(got), "OOM ") {
		t.Errorf("growing returned %v", got)
	}
	if got := d.Eval(`return redis.call("RPUSH", KEYS[1], redis.call("LPOP", KEYS[1]))`, "l"); got != int64(2) {
		t.Errorf("rotating returned %v", got)
	}
	expect(t, d, "LRANGE l 0 -1", []any{"b", "a"})
	if got := d.Size().Rejected; got != 1 {
		t.Errorf("%d rejections are counted", got)
	}
}

func TestHashIncrementOverflow(t *testing.T) {
	t.Parallel()
	d, _ := open(t, embedded.Config{})
	const overflow = embedded.Error("ERR increment or decrement would overflow")
	most, least := fmt.Sprint(math.MaxInt), fmt.Sprint(math.MinInt)
	expect(t, d,
		"HINCRBY h max "+most, int64(math.MaxInt), "HINCRBY h max 1", overflow,
		"HINCRBY h min "+least, int64(math.MinInt), "HINCRBY h min -1", overflow,
	)
	if got := d.Eval(`return redis.call("HINCRBY", KEYS[1], "max", 1)`, "h"); !strings.Contains(fmt.Sprint(got), "would overflow") {
		t.Errorf("the script returned %v", got)
	}
	expect(t, d, "HMGET h max min", []any{most, least}, "HINCRBY h max -1", int64(math.MaxInt-1))
}
