package outgoing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Test opens, pings and closes a connection that need not be saved, through the same address guard
// as a saved one. It does not affect the health or metrics of a connection with that name.
func (m *Manager) Test(ctx context.Context, name string, spec *odb.OutgoingSpec) api.ConnectionTest {
	start := time.Now()
	limit := min(maxPing, cmp.Or(spec.Timeout.Std(), maxPing))
	ctx, done := m.bind(ctx)
	defer done()
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	note, err := m.test(ctx, name, spec)
	out := api.ConnectionTest{OK: err == nil, Node: m.cfg.Node, TookMS: float64(time.Since(start).Microseconds()) / 1000}
	if err == nil {
		out.Note = note
		return out
	}
	out.Step = stepOf(err)
	out.Error = strings.TrimPrefix(strings.TrimPrefix(shown(err), name+": "), out.Step+" failed: ")
	if errors.Is(ctx.Err(), context.DeadlineExceeded) && out.Step == stepPing {
		out.Error = fmt.Sprintf("the server did not respond within %s", limit)
	}
	return out
}

func (m *Manager) test(ctx context.Context, name string, spec *odb.OutgoingSpec) (note string, err error) {
	protocol, ok := m.connectors[spec.Type]
	if !ok {
		return "", connector.AtStep(connector.StepSettings, fmt.Errorf("unknown type %q", spec.Type))
	}
	h, err := m.hostOf(&connection{name: name, tracker: newTracker(name, slog.New(slog.DiscardHandler), m.cfg.Now)}, spec)
	if err != nil {
		return "", connector.AtStep(connector.StepSettings, err)
	}
	if tester, ok := protocol.(connector.Tester); ok {
		return tester.Test(ctx, spec, h)
	}
	link, err := protocol.Open(spec, h)
	if err != nil {
		return "", connector.AtStep(connector.StepSettings, err)
	}
	return "", errors.Join(link.Ping(ctx), link.Close())
}

// stepPing stands for any failure that a connector does not attribute to a step.
const stepPing = "ping"

func stepOf(err error) string {
	if failed, ok := errors.AsType[*connector.StepError](err); ok {
		return string(failed.Step)
	}
	if e, ok := errors.AsType[*service.Error](err); ok {
		details, _ := e.Details.(map[string]any)
		if step, ok := details["step"].(string); ok {
			return step
		}
		if e.Code == service.CodeNotAllow {
			return string(connector.StepTCP)
		}
	}
	return stepPing
}
