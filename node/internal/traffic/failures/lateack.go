package failures

import (
	"context"
	"fmt"

	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

// hl7Resender is the [Invoker] for an HL7 message that its receiver has rejected late. It sends only that message,
// because the service has succeeded and would repeat its other effects.
type hl7Resender struct {
	connection string
	with       func(*service.Registry) *service.Invoker
}

// Invoke implements [Invoker].
func (h hl7Resender) Invoke(ctx context.Context, c *service.Call) ([]byte, error) {
	services, err := h.registry(c.Service) //nolint:contextcheck // the service uses the context of its call
	if err != nil {
		return nil, fmt.Errorf("prepare the resend to %s: %w", h.connection, err)
	}
	defer services.Close()
	return h.with(services).Invoke(ctx, c)
}

// registry has one service, which stands in for the one with that name.
func (h hl7Resender) registry(name string) (*service.Registry, error) {
	send, err := sdk.Func(name, func(c *sdk.Ctx, m *hl7.Message) (*struct{}, error) {
		_, err := c.TCPHl7(h.connection, sdk.TCPHl7Args{Message: m})
		return nil, err
	})
	module, err := sdk.NewModule("resend", []service.Service{send}, err)
	if err != nil {
		return nil, err
	}
	prepared, err := service.Prepare(module)
	if err != nil {
		return nil, err
	}
	defer prepared.Release()
	services := service.NewRegistry()
	return services, services.Switch([]service.Binding{{Name: name, From: prepared}})
}
