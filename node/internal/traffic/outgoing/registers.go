package outgoing

import (
	"context"
	"fmt"
	"net/http"

	"signalbox.internal/node/internal/connector/modbus"
	"signalbox.internal/node/service"
)

// ReadRegisters reads registers through a Modbus connection; see [modbus.LiveReader].
func (m *Manager) ReadRegisters(ctx context.Context, connection string, unit int, registers []string) ([]modbus.LiveValue, error) {
	c, err := m.acquire(connection, nil)
	if err != nil {
		return nil, err
	}
	defer c.release()
	reader, ok := c.link.(modbus.LiveReader)
	if !ok {
		return nil, notThere(connection, fmt.Sprintf("the outgoing connection %q is of type %s, not modbus", connection, c.typ))
	}
	ctx, done := m.bind(ctx)
	defer done()
	values, err := reader.ReadLive(ctx, unit, registers)
	if err != nil {
		return nil, service.Errorf(http.StatusBadRequest, service.CodeInvalid, "%v", err)
	}
	return values, nil
}
