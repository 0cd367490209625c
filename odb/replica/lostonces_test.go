package replica

import (
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// A lost key survives retention, by commands of the first format.
func TestLostOnceNeverExpires(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	const month = 31 * 24 * time.Hour
	var ahead atomic.Int64
	all := newGroup(t, steady, func(c *Config) {
		c.format = 1
		c.Clock = func() time.Time { return time.Now().Round(0).Add(time.Duration(ahead.Load())) }
	})
	ctx, caller := t.Context(), all[1]
	begin := func(key, holder string) odb.Once {
		o, err := caller.BeginOnce(ctx, key, holder, time.Minute, false)
		must(t, err)
		return o
	}
	send := func(name string) {
		_, err := submit[odb.Storage](ctx, caller.Store, name, "", freeing{})
		must(t, err)
	}
	first := begin("payment", "first")
	for name, free := range map[string]func(){
		"retention": func() {
			_, err := caller.Free(ctx, odb.Retention{}, 0)
			must(t, err)
		},
		"stored time ahead of the clock": func() {
			must(t, caller.SetMark(ctx, "m", "1"))
			ahead.Add(-int64(month))
			send("free storage")
			ahead.Add(int64(month))
		},
	} {
		done := begin(name, "first")
		must(t, caller.EndOnce(ctx, done, time.Hour))
		ahead.Add(int64(month))
		free()
		ahead.Add(int64(time.Second))
		if o := begin("payment", "resend"); o.State != odb.OnceLost || o.Attempt != 1 || !o.Begun.Equal(first.Begun) {
			t.Fatalf("%s: the key is %+v, want the lost attempt %+v", name, o, first)
		}
		if err := caller.EndOnce(ctx, done, time.Hour); odb.KindOf(err) != odb.Conflict {
			t.Errorf("%s: the expired result was not deleted: %v", name, err)
		}
		requireSameRows(t, all)
	}

	ahead.Add(int64(month))
	send("free")
	if o := begin("payment", "resend"); o.Holder != "resend" {
		t.Errorf("the bare command retained %+v, which it deletes in stored logs", o)
	}
}
