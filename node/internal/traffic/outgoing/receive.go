package outgoing

import (
	"context"
	"fmt"
	"net/http"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

// Receive begins to take the messages of a channel from the connection that it names.
// release is called when the source is closed: until then the connection stays open, also
// when its definition has changed.
func (m *Manager) Receive(ctx context.Context, channel connector.Subscription) (source connector.Source, release func(), err error) {
	name, transport := channel.S.Connection, channel.S.Transport
	c, err := m.acquire(name, nil)
	if err != nil {
		return nil, nil, err
	}
	link, ok := c.link.(connector.Receiver)
	if !ok || m.connectors[c.typ].Transport() != transport {
		c.release()
		return nil, nil, service.Errorf(http.StatusInternalServerError, service.CodeNoOut,
			"the outgoing connection %q has type %s, which does not support channels with the transport %s", name, c.typ, transport)
	}
	if source, err = link.Receive(ctx, channel); err != nil {
		c.release()
		return nil, nil, fmt.Errorf("receive messages from %s: %w", name, err)
	}
	return source, c.release, nil
}
