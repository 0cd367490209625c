package outgoing

import (
	"errors"
	"log/slog"
	"testing"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

func TestPlainPingErrorNamesTheConnectionAndTheStep(t *testing.T) {
	c := &connection{tracker: newTracker("broker", slog.New(slog.DiscardHandler), time.Now)}
	cause := connector.AtStep(connector.StepLogin, errors.New("bad password"))
	got := c.pingError(cause)
	if got.Code != service.CodeOutgoing || got.Fault().Message != "broker: "+cause.Error() || !errors.Is(got, cause) {
		t.Errorf("got %v", got)
	}
}
