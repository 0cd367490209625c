// Package modbus is a Modbus TCP and RTU client: services read and write a device's registers, and
// channels poll them. It is not a server.
package modbus

import (
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/odb"
	"signalbox.internal/odb/invalid"
)

// Connector opens Modbus connections. Those of its zero value do not share RTU lines.
type Connector struct{ lines *lines }

// New returns the connector of a node, whose connections to the same RTU line take turns.
func New() Connector { return Connector{new(lines)} }

// Type implements [connector.Connector].
func (Connector) Type() string { return "modbus" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "modbus" }

// Descriptor implements [connector.Describer].
func (Connector) Descriptor() connector.Descriptor {
	return connector.Descriptor{
		Title: "Modbus", Settings: connectionSettings{}, Validate: validateConnection, Target: target,
		Shared: []string{"host", "port", "allow", "timeout", "connect_timeout"},
		Source: channelSettings{}, ValidateSource: validateChannel, Readings: true, Messages: readings.Messages[Reading]("modbus"),
	}
}

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{
		readOp:  connector.Do(readOp, effect.Reads, "Reads consecutive registers or bits in one request.", read),
		writeOp: connector.Do(writeOp, effect.Writes|effect.Device, "Writes consecutive holding registers or coils in one request, which is never repeated.", write),
	}
}

const (
	minInterval  = 10 * time.Millisecond
	maxRegisters = 1000 // names in one channel
)

type channelSettings struct {
	Registers   map[string]string `json:"registers" title:"Registers" help:"Maps names to TABLE:ADDRESS[:TYPE[:ORDER]]. The table is holding, input, coil or discrete, and addresses start at 0. The type is uint16 (default), int16, uint32, int32, uint64, int64, float32, float64, bit0 to bit15, or string. A count at the end, as in holding:0[10], reads a list; for a string, it is the number of registers." required:"true" example:"temperature=holding:100:float32" class:"portable"`
	Every       odb.Duration      `json:"every" title:"Poll interval" help:"How often the registers are read. At least 10ms." default:"1s" class:"portable"`
	ChangesOnly bool              `json:"changes_only" title:"Changes only" help:"Deliver a reading only if a value or its quality differs from the previous reading." class:"portable"`
	Unit        int               `json:"unit" title:"Unit ID" help:"Address of the device behind a gateway; 0 means that of the connection." min:"0" max:"255" advanced:"true" class:"site"`
}

func validateChannel(spec *odb.ChannelSpec) odb.Faults {
	s := connector.SettingsOf[channelSettings](spec.Settings)
	_, f := plan(s.Registers, 1)
	if len(s.Registers) > maxRegisters {
		f.Add("/modbus/registers", "must have at most %d names", maxRegisters)
	}
	if s.Every.Std() < minInterval {
		f.Report("/modbus/every", invalid.AtLeast.New("min", minInterval.String()))
	}
	readings.ValidateBody(&f, spec)
	readings.ValidateValues(&f, spec, s.Registers)
	validateMarkers(&f, spec.Readings.Values, s.Registers)
	return f
}
