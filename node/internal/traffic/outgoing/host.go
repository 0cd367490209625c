package outgoing

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"time"

	"signalbox.internal/node/internal/platform/netguard"
	"signalbox.internal/node/internal/platform/tlsclient"
	"signalbox.internal/odb"
)

// host is what a connector may use of the node for one definition.
type host struct {
	m      *Manager
	conn   *connection
	name   string
	spec   *odb.OutgoingSpec
	dialer net.Dialer
}

// hostOf reads what the definition allows.
func (m *Manager) hostOf(c *connection, spec *odb.OutgoingSpec) (*host, error) {
	var allow []netip.Prefix
	for _, text := range spec.Allow {
		p, err := odb.ParsePrefix(text)
		if err != nil {
			return nil, fmt.Errorf("read the allowed networks: %w", err)
		}
		allow = append(allow, p)
	}
	return &host{m: m, conn: c, name: c.name, spec: spec, dialer: net.Dialer{
		Timeout: spec.ConnectTimeout.Std(), KeepAlive: 30 * time.Second, Control: netguard.Control(allow),
	}}, nil
}

// Name implements [connector.Host], as the other methods do.
func (h *host) Name() string { return h.name }

func (h *host) Node() string { return h.m.cfg.Node }

func (h *host) Token(context.Context, string) (string, error) {
	return "", fmt.Errorf("the security definition %q is not of type oauth2", h.spec.Security)
}

func (h *host) Log() *slog.Logger { return h.m.log.With("outgoing", h.name) }

func (h *host) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return h.dialer.DialContext(ctx, network, address)
}

func (h *host) Secret(pointer string, secret odb.Secret) (string, error) {
	return h.m.cfg.Secrets.Open("outgoing", h.name, pointer, secret)
}

func (h *host) Present() (func(*http.Request) error, error) {
	if h.spec.Security == "" {
		return nil, nil
	}
	present, err := h.m.cfg.Credentials.Present(h.spec.Security)
	if err != nil {
		return nil, fmt.Errorf("present the security definition %s: %w", h.spec.Security, err)
	}
	return present, nil
}

func (h *host) TLS(rules odb.TLSRules) (*tls.Config, error) {
	return tlsclient.Config(rules, h.m.cfg.Now, func(key odb.Secret) (string, error) { return h.Secret("/tls/key", key) })
}
