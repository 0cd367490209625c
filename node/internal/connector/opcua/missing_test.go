package opcua

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/gopcua/opcua/ua"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/odb"
)

func TestMarkersBecomeNull(t *testing.T) {
	t.Parallel()
	channel := connector.Subscription{Named: odb.Named[*odb.ChannelSpec]{S: new(odb.ChannelSpec)}}
	q := readings.Start(t.Context(), channel, slog.New(slog.DiscardHandler), func(ctx context.Context, _ *readings.Queue) { <-ctx.Done() })
	defer q.Close()
	values := readings.Values{"v": {Scale: 0.1, Deadband: 1, Missing: `["0x8000","0xFFFFFFFFFFFFFFFF",-999.9]`}}
	s := &subscriber{queue: q, now: time.Now, values: values, markers: values.Markers(), variables: []variable{{name: "v"}}}
	for _, step := range []struct {
		raw  any
		want string
	}{
		{int16(math.MinInt16), "<nil> BadNoData the device has no value: it sent the marker 0x8000"},
		{int16(215), "21.5 Good"},
		{uint64(math.MaxUint64), "<nil> BadNoData"},
		{int32(math.MinInt16), "-3276.8 Good"},
		{float32(-999.9), "<nil> BadNoData"},
		{[]int16{10, math.MinInt16}, "[1 <nil>] UncertainSubNormal the device has no value"},
		{"0x8000", "0x8000 Good"},
	} {
		s.deliver(0, &ua.DataValue{Value: ua.MustVariant(step.raw)}, "")
		s.reportProblem()
		d, err := q.Next(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var c Change
		err = json.Unmarshal(d.Body, &c)
		problem := fmt.Sprint(q.Inspect(t.Context()))
		if got := fmt.Sprintln(c.Value, c.Status, c.Error); err != nil || !strings.HasPrefix(got, step.want) || strings.Contains(problem, "cannot read") {
			t.Errorf("%v: got %s with the problem %s, want %s: %v", step.raw, got, problem, step.want, err)
		}
		d.Settle(t.Context(), connector.Done, nil)
	}
}
