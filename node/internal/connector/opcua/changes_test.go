package opcua

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/gopcua/opcua/ua"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/odb"
)

func TestWrongSourceClock(t *testing.T) {
	t.Parallel()
	channel := connector.Subscription{Named: odb.Named[*odb.ChannelSpec]{S: new(odb.ChannelSpec)}}
	q := readings.Start(t.Context(), channel, slog.New(slog.DiscardHandler), func(ctx context.Context, _ *readings.Queue) { <-ctx.Done() })
	defer q.Close()
	s := &subscriber{queue: q, now: time.Now, variables: []variable{{name: "level"}}}
	for i, step := range []struct {
		offset time.Duration
		wrong  bool
	}{{-time.Hour, false}, {-time.Hour, true}, {-time.Minute, false}, {time.Hour, true}} {
		s.deliver(0, &ua.DataValue{SourceTimestamp: time.Now().Add(step.offset)}, "")
		s.reportProblem()
		d, err := q.Next(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		problem := fmt.Sprint(q.Inspect(t.Context()))
		if strings.Contains(problem, "clock") != step.wrong || strings.Contains(string(d.Body), `"received"`) != (step.wrong || i == 0) {
			t.Errorf("step %d: got %s with the problem %s", i, d.Body, problem)
		}
		d.Settle(t.Context(), connector.Done, nil)
	}
}
