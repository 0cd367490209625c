package health

import (
	"testing"
	"time"

	"signalbox.internal/node/wire/statusapi"
)

func TestOnlyEmbeddedRedisGetsTimeToStart(t *testing.T) {
	embedded, external := &statusapi.Part{Kind: "embedded"}, &statusapi.Part{Kind: "redis"}
	if !isStarting(embedded, time.Second) || isStarting(embedded, time.Minute) || isStarting(external, time.Second) {
		t.Error("want a grace period only for the embedded Redis of a node that has just started")
	}
}
