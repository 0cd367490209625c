package nodetest_test

import (
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
)

// redisAt waits until boxes agree on which one has the data of Redis, and returns it.
func redisAt(t *testing.T, boxes []*nodetest.Box) (holder *nodetest.Box) {
	t.Helper()
	testkit.Eventually(t, "the nodes agree on who has the data of Redis", func() bool {
		at := ""
		for _, b := range boxes {
			s, err := b.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
			if err != nil || s.Redis == nil || s.Redis.State != "up" || at != "" && s.Redis.Where != at {
				return false
			}
			at = s.Redis.Where
		}
		for _, b := range boxes {
			if b.Name == at {
				holder = b
				return true
			}
		}
		return false
	})
	return holder
}

// Whoever has the data of Redis stops, and the next one is killed.
func TestRedisGoesOn(t *testing.T) {
	t.Parallel()
	testkit.Needs(t, testkit.Chaos)
	d := newDrill(t, nodetest.FleetConfig{Nodes: 3})
	first := redisAt(t, d.Boxes)
	began := time.Now()
	if err := first.Stop(); err != nil {
		t.Error(err)
	}
	stopped := time.Since(began)
	second := redisAt(t, d.others(first))
	t.Logf("%s stopped in %s; %s had the data after %s", first.Name, stopped, second.Name, time.Since(began))
	first.Start()
	began = time.Now()
	second.Kill()
	third := redisAt(t, d.others(second))
	t.Logf("%s had the data %s after the kill", third.Name, time.Since(began))
	second.Start()
	d.end()
}
