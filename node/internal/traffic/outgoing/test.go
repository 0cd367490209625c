package outgoing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/odb"
)

// Test opens, pings and closes a connection whose definition need not be saved. The same network restrictions
// apply as to a saved connection. It does not affect the health or metrics of a saved connection with that
// name.
func (m *Manager) Test(ctx context.Context, name string, spec *odb.OutgoingSpec) connectionapi.ConnectionTest {
	start := time.Now()
	limit := min(maxPing, cmp.Or(spec.Timeout.Std(), maxPing))
	ctx, done := m.bind(ctx)
	defer done()
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	note, err := m.test(ctx, name, spec)
	out := connectionapi.ConnectionTest{OK: err == nil, Node: m.cfg.Node, TookMS: float64(time.Since(start).Microseconds()) / 1000}
	if err == nil {
		out.Note = note
		return out
	}
	out.Step, out.Cause = cmp.Or(string(connector.StepOf(err)), stepPing), connector.Classify(err)
	if known, ok := errors.AsType[failure.Diagnoser](err); ok && out.Cause == nil { // a setting's error has a cause only if it names one
		out.Cause = failure.Classify(known)
	}
	out.Error = strings.TrimPrefix(strings.TrimPrefix(shown(err), name+": "), out.Step+" failed: ")
	if errors.Is(ctx.Err(), context.DeadlineExceeded) && out.Step == stepPing {
		out.Error = fmt.Sprintf("the server did not respond within %s", limit)
		out.Cause = base.NewCause(base.CauseNoResponse)
	}
	return out
}

// test performs the check for [Manager.Test], using the connector's own test if it has one, and otherwise a
// ping.
func (m *Manager) test(ctx context.Context, name string, spec *odb.OutgoingSpec) (note string, err error) {
	if err := m.snap.Load().CheckResumed("outgoing", name); err != nil {
		return "", connector.AtStep(connector.StepSettings, err)
	}
	if node := m.otherNode(spec); node != "" {
		return "", connector.AtStep(connector.StepSettings, m.otherNodeError(name, node))
	}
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

// stepPing is the step that a connection test reports when the connector does not attribute the failure to a
// specific step.
const stepPing = "ping"
