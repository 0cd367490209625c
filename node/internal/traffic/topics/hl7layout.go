package topics

import (
	"bytes"
	"context"
	"regexp"
	"sync/atomic"

	"signalbox.internal/node/internal/storage/feature"
	"signalbox.internal/node/library/hl7"
	"signalbox.internal/odb"
)

const layoutMember = `"layout":"` + hl7.LayoutPrefix

var layoutMembers = regexp.MustCompile(`,` + layoutMember + `[\w-]+"|` + layoutMember + `[\w-]+",`)

func (m *Manager) requireLayouts(ctx context.Context) error {
	if m.cfg.Features == nil {
		return nil
	}
	return m.cfg.Features().Require(ctx, feature.HL7Layout, "the message")
}

// layoutGate removes the layout of parsed HL7 messages while a member runs a release that rejects it.
type layoutGate struct{ open atomic.Bool }

func (g *layoutGate) admit(ctx context.Context, require func(context.Context) error, body []byte) ([]byte, error) {
	if g.open.Load() || !bytes.Contains(body, []byte(layoutMember)) {
		return body, nil
	}
	switch err := require(ctx); {
	case err == nil:
		g.open.Store(true)
		return body, nil
	case odb.KindOf(err) == odb.Invalid:
		return layoutMembers.ReplaceAll(body, nil), nil
	default:
		return nil, unavailableError(err)
	}
}
