package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/deviceapi"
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
	return Call(ctx, c, deviceapi.ReadRegisters, wire.NameAndBody[RegisterQuery]{Name: connection, Body: q})
}

// ParseRegisterList converts a vendor's register list. It changes nothing.
func (c *Client) ParseRegisterList(ctx context.Context, in RegisterImport) (RegisterList, error) {
	return Call(ctx, c, deviceapi.ParseRegisterList, wire.Body[RegisterImport]{Body: in})
}

// SerialPorts lists the serial ports of a node's host.
func (c *Client) SerialPorts(ctx context.Context, node string) ([]string, error) {
	return items(Call(ctx, c, deviceapi.ListSerialPorts, wire.Name{Name: node}))
}
