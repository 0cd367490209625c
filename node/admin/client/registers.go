package client

import (
	"context"

	"signalbox.internal/node/api"
)

// Register is an alias for [api.Register].
type Register = api.Register

// RegisterQuery is an alias for [api.RegisterQuery].
type RegisterQuery = api.RegisterQuery

// RegisterValues is an alias for [api.RegisterValues].
type RegisterValues = api.RegisterValues

// RegisterValue is an alias for [api.RegisterValue].
type RegisterValue = api.RegisterValue

// RegisterImport is an alias for [api.RegisterImport].
type RegisterImport = api.RegisterImport

// RegisterList is an alias for [api.RegisterList].
type RegisterList = api.RegisterList

// RegisterOption is an alias for [api.RegisterOption].
type RegisterOption = api.RegisterOption

// RegisterRow is an alias for [api.RegisterRow].
type RegisterRow = api.RegisterRow

// ReadRegisters reads registers once through a saved Modbus connection.
func (c *Client) ReadRegisters(ctx context.Context, connection string, q RegisterQuery) (RegisterValues, error) {
	var values RegisterValues
	err := c.post(ctx, path("connections", connection, "registers"), q, &values)
	return values, err
}

// ParseRegisterList converts a vendor's register list. It changes nothing.
func (c *Client) ParseRegisterList(ctx context.Context, in RegisterImport) (RegisterList, error) {
	var list RegisterList
	err := c.post(ctx, path("channels", "register-list"), in, &list)
	return list, err
}

// SerialPorts lists the serial ports of a node's host.
func (c *Client) SerialPorts(ctx context.Context, node string) ([]string, error) {
	var ports api.List[string]
	err := c.get(ctx, path("nodes", node, "serial-ports"), nil, &ports)
	return ports.Items, err
}
