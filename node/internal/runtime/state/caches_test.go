package state_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/sdk"
)

const someCaches = `
kind: cache
name: node
spec: {items: 10, item_size: 100B, size: 400B}
---
kind: cache
name: shared
spec: {keep: shared, items: 10, item_size: 100B, size: 400B}
---
kind: cache
name: short
spec: {expires: 20ms}
---
kind: cache
name: short-shared
spec: {keep: shared, expires: 20ms}
`

func TestCaches(t *testing.T) {
	t.Parallel()
	r := newRig(t, someCaches)
	for _, name := range []string{"node", "shared"} {
		t.Run(name, func(t *testing.T) {
			r.do(func(c *sdk.Ctx) {
				cache := c.Cache(name)
				var v any
				if good(cache.Get("a", &v))(t) || !good(cache.Set("a", nil, 0))(t) || !good(cache.Get("a", &v))(t) {
					t.Error("null is no item")
				}
				if good(cache.Set("a", strings.Repeat("x", 99), 0))(t) || good(cache.Get("a", &v))(t) {
					t.Error("a large item is kept, or what it was to replace")
				}
				for i := range 40 {
					good(cache.Set(fmt.Sprint("k", i), i, 0))(t)
					good(cache.Get("k0", &v))(t)
				}
				there := 0
				for i := range 40 {
					if good(cache.Get(fmt.Sprint("k", i), &v))(t) {
						there++
					}
				}
				if there < 5 || there > 10 || !good(cache.Get("k0", &v))(t) || !good(cache.Get("k39", &v))(t) {
					t.Errorf("%d items are left of 40, or not those that were used last", there)
				}
				if err := cache.Delete("k39"); err != nil || good(cache.Get("k39", &v))(t) {
					t.Errorf("a deleted item is there, %v", err)
				}
				if err := cache.Clear(); err != nil || good(cache.Get("k0", &v))(t) {
					t.Errorf("the cache is not empty, %v", err)
				}
			})
		})
	}
}

func TestCacheExpires(t *testing.T) {
	t.Parallel()
	r := newRig(t, someCaches)
	r.do(func(c *sdk.Ctx) {
		var v any
		for _, name := range []string{"short", "short-shared"} {
			good(c.Cache(name).Set("a", 1, time.Hour))(t)
			testkit.Eventually(t, "the item ends with the time of its cache", func() bool { return !good(c.Cache(name).Get("a", &v))(t) })
		}
		_, err := c.Cache("nowhere").Get("a", &v)
		if code(err) != "cache.not_found" || !strings.Contains(err.Error(), "short-shared") {
			t.Errorf("a cache that is not there: %v", err)
		}
	})
}

// A missing item is made by one call at a time; when that fails, another one tries.
func TestFetch(t *testing.T) {
	t.Parallel()
	r := newRig(t, someCaches)
	var made, at atomic.Int64
	var wg sync.WaitGroup
	for i := range 12 {
		wg.Go(func() {
			err := r.call(func(c *sdk.Ctx) error {
				v, err := sdk.Fetch(c.Cache([]string{"node", "shared"}[i%2]), "k", func() (int64, error) {
					if n := at.Add(1); n > 2 {
						t.Errorf("%d calls make it at once", n)
					}
					defer at.Add(-1)
					if made.Add(1) <= 2 {
						return 0, errors.New("not yet")
					}
					return 7, nil
				})
				if err == nil && v != 7 {
					t.Errorf("fetched %d", v)
				}
				return err
			})
			if err != nil && code(err) != "internal" {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	if n := made.Load(); n != 4 {
		t.Errorf("two caches had it made %d times, two of them in vain", n)
	}
}

// What is made while the item changes may be of before that: nobody else gets it.
func TestFetchWhileItChanges(t *testing.T) {
	t.Parallel()
	r := newRig(t, someCaches)
	for _, name := range []string{"node", "shared"} {
		r.do(func(c *sdk.Ctx) {
			v := good(sdk.Fetch(c.Cache(name), "k", func() (string, error) { return "old", c.Cache(name).Delete("k") }))(t)
			var kept string
			if v != "old" || good(c.Cache(name).Get("k", &kept))(t) {
				t.Errorf("%s: made %q, and kept %q", name, v, kept)
			}
			inner := ""
			v = good(sdk.Fetch(c.Cache(name), "k", func() (string, error) {
				var err error
				inner, err = sdk.Fetch(c.Cache(name), "k", func() (string, error) { return "inner", nil })
				return "outer", err
			}))(t)
			if v != "outer" || inner != "inner" || !good(c.Cache(name).Get("k", &kept))(t) || kept != "outer" {
				t.Errorf("%s: a call that waits for itself has %q and %q, kept is %q", name, v, inner, kept)
			}
		})
	}
}

// A call that ends without a word has not made the item.
func TestFetchThatNeverEnds(t *testing.T) {
	t.Parallel()
	r := newRig(t, someCaches)
	r.do(func(c *sdk.Ctx) {
		var begun struct{ Token int64 }
		if err := c.Host("cache.begin", map[string]any{"cache": "node", "key": "k"}, &begun); err != nil || begun.Token == 0 {
			t.Errorf("begun %+v, %v", begun, err)
		}
	})
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience)
	defer cancel()
	r.do(func(c *sdk.Ctx) {
		if v := good(sdk.Fetch(c.Cache("node"), "k", func() (int, error) { return 1, ctx.Err() }))(t); v != 1 {
			t.Errorf("fetched %d", v)
		}
	})
}
