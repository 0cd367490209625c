package embedded

import (
	"context"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

func TestKeysRetainTheirTTLWhenTheClockJumps(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		var offset atomic.Int64
		cfg := Config{
			File: filepath.Join(t.TempDir(), "redis.log"), RetainsTTL: func() bool { return true },
			Now: func() time.Time { return time.Now().Add(time.Duration(offset.Load())) },
		}
		expiry := map[string]time.Time{}
		for _, jump := range []time.Duration{48 * time.Hour, -48 * time.Hour, -time.Hour, 0} {
			d, err := Open(cfg)
			if err != nil {
				t.Fatal(err)
			}
			ctx, stop := context.WithCancel(t.Context())
			done := make(chan error)
			go func() { done <- d.Run(ctx) }()
			for _, step := range []time.Duration{0, jump, 0} {
				offset.Add(int64(step))
				key := time.Now().String()
				d.Do("SET", key, "v", "EX", "3600")
				expiry[key] = time.Now().Add(time.Hour)
				for key, at := range expiry {
					if ttl, _ := d.Do("PTTL", key).(int64); (time.Duration(ttl)*time.Millisecond - time.Until(at)).Abs() > 10*time.Millisecond {
						t.Errorf("jump of %s: the TTL is %d ms, want %s", jump, ttl, time.Until(at))
					}
				}
				<-time.After(2100 * time.Millisecond) // on the simulated clock
			}
			stop()
			if err := <-done; err != nil {
				t.Fatal(err)
			}
		}
	})
}
