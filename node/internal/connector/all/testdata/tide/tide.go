// Package tide is a dummy protocol. It shows that a protocol needs only its folder and an
// entry in package all.
package tide

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Connector reads tide gauges.
type Connector struct{}

// Type implements [connector.Connector].
func (Connector) Type() string { return "tide" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "tide" }

// Open implements [connector.Connector].
func (Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	s := connector.SettingsOf[settings](spec.Settings)
	key, err := h.Secret("/tide/key", s.Key)
	if err != nil {
		return nil, err
	}
	return &gauge{settings: s, key: key, log: h.Log()}, nil
}

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{"tide.level": connector.Do("tide.level", effect.Reads, "Reads the gauge.", level)}
}

type gauge struct {
	*settings
	log *slog.Logger
	key string
	dry atomic.Bool
}

// Ping implements [connector.Link].
func (g *gauge) Ping(context.Context) error {
	if g.dry.Load() {
		return errors.New("the harbour is dry")
	}
	return nil
}

// Close implements [connector.Link].
func (*gauge) Close() error { return nil }

type levelArgs struct {
	connector.On
	HoursAhead int `json:"hours_ahead,omitempty" help:"How far to look into the future; the harbour falls dry after a day."`
}

type levelResult struct {
	Harbour    string `json:"harbour" help:"Where it was measured."`
	AboveFloor int    `json:"above_floor" help:"In metres."`
}

func level(_ context.Context, g *gauge, _ *service.Call, a *levelArgs) (levelResult, error) {
	if a.HoursAhead > 24 || !strings.HasPrefix(g.key, "k") {
		g.dry.Store(true)
		return levelResult{}, &connector.Seen{Down: true, Err: service.Errorf(http.StatusBadGateway, service.CodeOutgoing, "no water")}
	}
	return levelResult{g.Harbour, g.Depth + a.HoursAhead%12}, nil
}
