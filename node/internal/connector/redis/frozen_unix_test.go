//go:build unix

package redis_test

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
)

func TestFrozenServer(t *testing.T) {
	t.Parallel()
	s := testservers.Redis(t)
	b := open(t, s.Port, plain+`,"timeout":"300ms"`)
	works := func() bool {
		reply, _ := b.Do(t.Context(), "redis.command", command("ECHO", `"new"`))
		return reply == `"new"`
	}
	testkit.Eventually(t, "a call succeeds", works)
	s.Freeze()
	b.Refused("redis.command", command("ECHO", `"old"`), service.CodeOutgoing, "")
	b.Refused("redis.command", command("ECHO", `"old"`), service.CodeOutgoing, "did not respond")
	b.Becomes("r", outgoing.Down)
	if _, err := b.Ping(t.Context(), "r"); err == nil {
		t.Error("the ping of a frozen server succeeded")
	}
	s.Thaw()
	testkit.Eventually(t, "a call succeeds again", works)
}
