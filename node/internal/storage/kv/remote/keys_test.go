package remote

import (
	"context"
	"slices"
	"strconv"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// A server may return more keys than COUNT asks for, also in its last batch.
func TestPagesOfLargeBuckets(t *testing.T) {
	t.Parallel()
	buckets := [][]string{{"k", "k,a", "k b", "kc", "kd"}, nil, {"ke"}, {"kf", "kg", "kh", "ki", "kj"}}
	scan := func(position string, _ int) ([]string, string, error) {
		at, _ := strconv.Atoi(position)
		if at == len(buckets)-1 {
			return buckets[at], "", nil
		}
		return buckets[at], strconv.Itoa(at + 1), nil
	}
	want := slices.Sorted(slices.Values(slices.Concat(buckets...)))
	for limit := 1; limit <= len(want); limit++ {
		var all []string
		for after, more := "", true; more; more = after != "" {
			keys, next, err := fillPage(t.Context(), scan, "k", after, limit)
			if err != nil || len(keys) > limit || len(keys) < limit && next != "" {
				t.Fatalf("limit %d after %q: %q, %v", limit, after, keys, err)
			}
			all, after = append(all, keys...), next
		}
		if slices.Sort(all); !slices.Equal(all, want) {
			t.Errorf("limit %d lists %q", limit, all)
		}
	}
}

func TestLongScanReturnsBeforeTheDeadline(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		_, next, err := fillPage(ctx, func(string, int) ([]string, string, error) {
			time.Sleep(time.Second)
			return nil, "7", ctx.Err()
		}, "k", "", 10)
		if next != "7" || err != nil {
			t.Errorf("got %q, %v", next, err)
		}
	})
}
