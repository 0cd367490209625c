package state_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/sdk"
)

func TestValues(t *testing.T) {
	t.Parallel()
	r := newRig(t, "")
	r.do(func(c *sdk.Ctx) {
		kv := c.KV()
		const long = `{"n":12345678901234567890.120,"s":"Zażółć <b>&\u2028","none":null}`
		if err := kv.Set("k/ż 1", json.RawMessage(long), 0); err != nil {
			t.Error(err)
		}
		var raw json.RawMessage
		if there := good(kv.Get("k/ż 1", &raw))(t); !there || !strings.Contains(string(raw), "12345678901234567890.120") || !strings.Contains(string(raw), "Zażółć") {
			t.Errorf("the value is %s", raw)
		}
		if good(kv.Get("none", &raw))(t) {
			t.Errorf("there is %s", raw)
		}
		if err := kv.Set("null", nil, 0); err != nil || !good(kv.Get("null", &raw))(t) {
			t.Errorf("null is no value: %v", err)
		}
		if good(kv.SetNew("null", 1, 0))(t) || !good(kv.SetNew("new", 1, 0))(t) {
			t.Error("only what is not there is new")
		}
		was := json.RawMessage(`{ "none": null, "s": "Zażółć <b>&\u2028", "n": 1234567890123456789012e-2 }`)
		if good(kv.Swap("k/ż 1", json.RawMessage(`{}`), 1, 0))(t) || !good(kv.Swap("k/ż 1", was, "next", 0))(t) {
			t.Error("a value is swapped for another, or is not when it is written in another way")
		}
		if good(kv.Swap("nowhere", 1, 2, 0))(t) {
			t.Error("nothing was swapped")
		}
		if !good(kv.Delete("null"))(t) || good(kv.Delete("null"))(t) {
			t.Error("deleting does not tell whether the key was there")
		}
	})
}

func TestCountAndExpire(t *testing.T) {
	t.Parallel()
	r := newRig(t, "")
	r.do(func(c *sdk.Ctx) {
		kv := c.KV()
		if n := good(kv.Increment("n", 9007199254740993, 0))(t); n != 9007199254740993 {
			t.Errorf("counted %d", n)
		}
		if n := good(kv.Increment("n", -1, 0))(t); n != 9007199254740992 {
			t.Errorf("counted %d", n)
		}
		short, attempt := "", 0
		testkit.Eventually(t, "a number is incremented again before it expires", func() bool {
			attempt++
			short = fmt.Sprint("short", attempt)
			return good(kv.Increment(short, 1, 30*time.Millisecond))(t)+good(kv.Increment(short, 1, time.Hour))(t) == 3
		})
		var n int
		testkit.Eventually(t, "the number ends by its first time", func() bool { return !good(kv.Get(short, &n))(t) })
		if err := kv.Set("text", "five", time.Hour); err != nil {
			t.Error(err)
		}
		if _, err := kv.Increment("text", 1, 0); code(err) != "kv.number" {
			t.Errorf("counting up a text: %v", err)
		}
		if !good(kv.Expire("text", 0))(t) || good(kv.Expire("nowhere", time.Hour))(t) {
			t.Error("expire does not tell whether the key is there")
		}
		if _, _, err := kv.Keys("", "", 1001); code(err) != "invalid_arguments" {
			t.Errorf("too large a page: %v", err)
		}
	})
}

func TestListsAndHashes(t *testing.T) {
	t.Parallel()
	r := newRig(t, "")
	r.do(func(c *sdk.Ctx) {
		kv := c.KV()
		if n := good(kv.Push("l", "a", nil, 3))(t); n != 3 {
			t.Errorf("the list has %d values", n)
		}
		var all []any
		if err := kv.Range("l", 0, -1, &all); err != nil || text(all) != `["a",null,3]` {
			t.Errorf("the list is %s, %v", text(all), err)
		}
		var v any
		if !good(kv.Shift("l", &v))(t) || v != "a" || !good(kv.Pop("l", &v))(t) || v != 3.0 || good(kv.Length("l"))(t) != 1 {
			t.Errorf("took %v", v)
		}
		good(kv.Push("l", 1, 2, 3))(t)
		if err := kv.Trim("l", -2, -1); err != nil || good(kv.Length("l"))(t) != 2 {
			t.Errorf("trimmed: %v", err)
		}
		if good(kv.Pop("nowhere", &v))(t) {
			t.Error("took something from nowhere")
		}
		if err := kv.SetFields("h", map[string]any{"a": 1, "b": map[string]any{"x": "ż"}}); err != nil {
			t.Error(err)
		}
		if n := good(kv.IncrementField("h", "a", 4))(t); n != 5 {
			t.Errorf("counted %d", n)
		}
		var h map[string]any
		if err := kv.Fields("h", &h); err != nil || text(h) != `{"a":5,"b":{"x":"ż"}}` {
			t.Errorf("the hash is %s, %v", text(h), err)
		}
		if !good(kv.Field("h", "b", &v))(t) || !good(kv.DeleteField("h", "b"))(t) || good(kv.Field("h", "b", &v))(t) {
			t.Error("the field does not go")
		}
		if _, err := kv.Get("l", &v); code(err) != "kv.type" {
			t.Errorf("a list as a value: %v", err)
		}
	})
}

func TestLimits(t *testing.T) {
	t.Parallel()
	r := newRig(t, "")
	r.do(func(c *sdk.Ctx) {
		kv := c.KV()
		for name, tc := range map[string]struct{ key, value, code string }{
			"no key":     {"", "x", "kv.key"},
			"two dots":   {"..", "x", "kv.key"},
			"long key":   {strings.Repeat("k", 501), "x", "kv.key"},
			"line break": {"a\nb", "x", "kv.key"},
			"long value": {"k", strings.Repeat("x", 1<<20), "too_large"},
			"largest":    {strings.Repeat("k", 500), strings.Repeat("x", 1<<20-2), ""},
		} {
			if err := kv.Set(tc.key, tc.value, 0); code(err) != tc.code {
				t.Errorf("%s: %.200v", name, err)
			}
		}
	})
}

// What is too much to be handed over at once is refused, and a part of it is not. It takes
// long where races are looked for.
func TestReadTooMuch(t *testing.T) {
	t.Parallel()
	testkit.Needs(t, testkit.Chaos)
	r := newRig(t, "")
	r.do(func(c *sdk.Ctx) {
		kv := c.KV()
		large := strings.Repeat("x", 1<<20-2)
		for range 17 {
			good(kv.Push("large", large))(t)
		}
		var all []string
		if err := kv.Range("large", 0, -1, &all); code(err) != "too_large" {
			t.Errorf("17 MiB at once: %.200v", err)
		}
		if err := kv.Range("large", -1, -1, &all); err != nil || len(all) != 1 {
			t.Errorf("a part of it: %v", err)
		}
	})
}

// Of many who swap the same value at once, each change counts.
func TestSwapByMany(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	r := newRig(t, "")
	const callers, each = 8, 20
	var wg sync.WaitGroup
	for range callers {
		wg.Go(func() {
			r.do(func(c *sdk.Ctx) {
				for range each {
					for done := false; !done; {
						var n int
						if !good(c.KV().Get("n", &n))(t) {
							done = good(c.KV().SetNew("n", 1, 0))(t)
							continue
						}
						done = good(c.KV().Swap("n", n, n+1, 0))(t)
					}
				}
			})
		})
	}
	wg.Wait()
	r.do(func(c *sdk.Ctx) {
		var n int
		if good(c.KV().Get("n", &n))(t); n != callers*each {
			t.Errorf("%d changes are left of %d", n, callers*each)
		}
	})
}
