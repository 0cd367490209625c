package outgoing

import (
	"context"
	"encoding/json"
	"strings"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// description is the part of a definition that services can read. It has no secrets.
type description struct {
	Type        string `json:"type"`
	Driver      string `json:"driver,omitempty"`
	URL         string `json:"url,omitempty"` // without its query
	ContentType string `json:"content_type,omitempty"`
}

func describe(spec *odb.OutgoingSpec) description {
	d := description{Type: spec.Type, Driver: spec.Driver}
	d.URL, _, _ = strings.Cut(spec.URL, "?")
	for name, value := range spec.Headers {
		if strings.EqualFold(name, "Content-Type") {
			d.ContentType = value
		}
	}
	return d
}

// opDescribe returns the description of a connection, or null if it does not exist.
func (m *Manager) opDescribe(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
	var on connector.On
	if err := service.DecodeArgs("outgoing.describe", args, &on); err != nil {
		return nil, err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if c := m.conns[on.Connection]; c != nil {
		return c.description, nil
	}
	return nil, nil
}
