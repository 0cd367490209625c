// Package modbus is a Modbus TCP client: services read and write a device's registers, and
// channels poll them. It is not a server, and does not support serial lines.
package modbus

import (
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/readings"
	"signalbox.internal/odb"
)

// Connector opens Modbus TCP connections.
type Connector struct{}

// Type implements [connector.Connector].
func (Connector) Type() string { return "modbus" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "modbus" }

// Descriptor implements [connector.Describer].
func (Connector) Descriptor() connector.Descriptor {
	return connector.Descriptor{
		Title: "Modbus", Settings: connectionSettings{}, Validate: validateConnection,
		Shared: []string{"host", "port", "allow", "timeout", "connect_timeout"},
		Source: channelSettings{}, ValidateSource: validateChannel, Readings: true,
	}
}

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{
		readOp:  connector.Do(readOp, "Reads consecutive registers or bits in one request.", read),
		writeOp: connector.Do(writeOp, "Writes consecutive holding registers or coils in one request, which is never repeated.", write),
	}
}

type connectionSettings struct {
	Unit         int    `json:"unit" title:"Unit ID" help:"Address of the device behind a gateway. Other devices usually expect 1 or 255." default:"1" min:"0" max:"255" class:"site"`
	Order        string `json:"order" title:"Byte order" help:"How the device stores a value whose most significant byte is A. abcd: big-endian; cdab: with the registers in reverse order; badc: with the bytes of each register swapped; dcba: little-endian." enum:"abcd,cdab,badc,dcba" default:"abcd" class:"site"`
	Writable     bool   `json:"writable" title:"Allow writes" help:"Allow services to write to the device. Otherwise the connection is read-only." class:"site"`
	PingRegister string `json:"ping_register" title:"Ping register" help:"The register that the health check reads, as TABLE:ADDRESS. An exception from the device also counts as a response." default:"holding:0" advanced:"true" class:"site"`
	MaxOpen      int    `json:"max_open" title:"Max connections" help:"Connections per node. Each carries one request at a time, and further requests wait." default:"1" min:"1" max:"100" advanced:"true" class:"portable"`
}

func validateConnection(spec *odb.OutgoingSpec) (f odb.Faults) {
	if _, err := parseRegister(connector.SettingsOf[connectionSettings](spec.Settings).PingRegister); err != nil {
		f.Add("/modbus/ping_register", "%v", err)
	}
	return f
}

const (
	minInterval  = 10 * time.Millisecond
	maxRegisters = 1000 // names in one channel
)

type channelSettings struct {
	Registers   map[string]string `json:"registers" title:"Registers" help:"Maps names to TABLE:ADDRESS[:TYPE[:ORDER]]. The table is holding, input, coil or discrete, and addresses start at 0. The type is uint16 (default), int16, uint32, int32, uint64, int64, float32 or float64. A count at the end, as in holding:0[10], reads a list." required:"true" example:"temperature=holding:100:float32" class:"portable"`
	Every       odb.Duration      `json:"every" title:"Poll interval" help:"How often the registers are read. At least 10ms." default:"1s" class:"portable"`
	ChangesOnly bool              `json:"changes_only" title:"Changes only" help:"Deliver a reading only if a value or its quality differs from the previous reading." class:"portable"`
	Unit        int               `json:"unit" title:"Unit ID" help:"Address of the device behind a gateway; 0 means that of the connection." min:"0" max:"255" advanced:"true" class:"site"`
}

func validateChannel(spec *odb.ChannelSpec) odb.Faults {
	s := connector.SettingsOf[channelSettings](spec.Settings)
	_, f := plan(s.Registers)
	if len(s.Registers) > maxRegisters {
		f.Add("/modbus/registers", "must have at most %d names", maxRegisters)
	}
	if s.Every.Std() < minInterval {
		f.Add("/modbus/every", "must be at least %s", minInterval)
	}
	readings.ValidateBody(&f, spec)
	return f
}
