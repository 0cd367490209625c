package outgoing

import (
	"context"
	"errors"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/wire/connectionapi"
)

// maxVerify is the time limit of all checks together.
const maxVerify = time.Minute

// Verify pings a saved connection and then runs the checks of its [connector.Verifier]. Only the
// ping affects the connection's health.
func (m *Manager) Verify(ctx context.Context, name string) connectionapi.Verification {
	start := time.Now()
	out := connectionapi.Verification{Name: name, OK: true, Node: m.cfg.Node}
	report := func(check string, err error) {
		result := connectionapi.VerificationCheck{Name: check, OK: err == nil}
		if err != nil {
			out.OK, result.Error = false, strings.TrimPrefix(shown(err), name+": ")
			result.Cause = connector.Classify(err)
		}
		out.Checks = append(out.Checks, result)
	}
	if err := m.verify(ctx, name, report); err != nil {
		report("connect", err)
	}
	out.TookMS = float64(time.Since(start).Microseconds()) / 1000
	return out
}

// verify returns an error if no check could run.
func (m *Manager) verify(ctx context.Context, name string, report func(string, error)) error {
	if _, err := m.Ping(ctx, name); err != nil {
		return err
	}
	c, err := m.acquire(name, nil)
	if err != nil {
		return err
	}
	defer c.release()
	verifier, ok := c.link.(connector.Verifier)
	if !ok {
		return errors.New("connections of this type cannot be verified")
	}
	report("connect", nil)
	ctx, done := m.bind(ctx)
	defer done()
	ctx, cancel := context.WithTimeout(ctx, maxVerify)
	defer cancel()
	verifier.Verify(ctx, report)
	return nil
}
