package outgoing

import (
	"context"
	"fmt"
	"net/http"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Receive opens the source of a channel on the connection that the channel names, or its listener. The caller
// calls release after closing the source. Until then the connection stays open, even if its
// definition changes.
func (m *Manager) Receive(ctx context.Context, channel connector.Subscription) (source connector.Source, release func(), err error) {
	name, transport := channel.S.Connection, channel.S.Transport
	if listener, ok := m.connectors[transport].(connector.Listener); ok {
		source, err = listener.Listen(ctx, channel)
		return source, func() {}, err
	}
	c, err := m.acquire(name, nil)
	if err != nil {
		return nil, nil, err
	}
	defer func() {
		if release == nil { // also after a panic
			c.release()
		}
	}()
	link, ok := c.link.(connector.Receiver)
	if !ok || m.connectors[c.typ].Transport() != transport {
		return nil, nil, service.Errorf(http.StatusInternalServerError, service.CodeNoOut,
			"the outgoing connection %q has type %s, which does not support channels with the transport %s", name, c.typ, transport)
	}
	if err = c.logins.checkDelay(); err == nil {
		source, err = link.Receive(ctx, channel)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("receive messages from %s: %w", name, err)
	}
	m.poke() // a source can make the connection monitored
	return source, c.release, nil
}

// SingleConsumer implements [connector.Singleton]: it reports whether the channel's connection lets only
// one node at a time consume. It is false while that connection is not active.
func (m *Manager) SingleConsumer(channel *odb.ChannelSpec) bool {
	c, err := m.acquire(channel.Connection, nil)
	if err != nil {
		return false
	}
	defer c.release()
	link, ok := c.link.(connector.Singleton)
	return ok && link.SingleConsumer(channel)
}

// UseMount calls use if a connection is [connector.Mounted]. It fails if the connection is not active.
func (m *Manager) UseMount(connection string, use func(connector.Mount) error) error {
	c, err := m.acquire(connection, nil)
	if err != nil {
		return err
	}
	defer c.release()
	if link, ok := c.link.(connector.Mounted); ok {
		return use(link.Mount())
	}
	return nil
}

// Input returns the function that converts the messages of a transport into service input, or nil if the
// transport has none.
func (m *Manager) Input(transport string) connector.InputFunc {
	return connector.DescriptorOf(m.connectors[transport]).Input
}
