package modbus

import (
	"cmp"
	"net"
	"regexp"
	"strconv"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var (
	modbusPingRegister    = message.Template{Code: "modbus_ping_register", Text: "must be TABLE:ADDRESS, without a bit or string"}
	modbusResponseTimeout = message.Template{Code: "modbus_response_timeout", Text: "must not exceed timeout, which is {limit}"}
	modbusPause           = message.Template{Code: "modbus_pause", Text: "must be less than timeout, which is {limit}"}
	modbusOverlap         = message.Template{Code: "modbus_overlap", Text: "must be 1 with framing=rtu or a pause, because requests cannot overlap"}
	modbusBroadcast       = message.Template{
		Code: "modbus_broadcast",
		Text: "must not be 0 with framing=rtu: that is a broadcast, which every unit executes and none confirms",
	}
	modbusSerialNode   = message.Template{Code: "modbus_serial_node", Text: "must be the name of the node to which the line is attached; signalbox nodes lists them"}
	modbusSerialDevice = message.Template{Code: "modbus_serial_device", Text: "must be an absolute path such as /dev/ttyUSB0, or a name such as COM3"}
	modbusSerialHost   = message.Template{Code: "modbus_serial_host", Text: "host and port must be empty if modbus.serial.device is set"}
)

const (
	framingRTU         = "rtu"
	rtuResponseTimeout = time.Second // unless response_timeout is set
)

type connectionSettings struct {
	Framing         string         `json:"framing" title:"Modbus variant" help:"tcp: Modbus TCP; rtu: Modbus RTU, on a serial port or through a converter at host and port." enum:"tcp,rtu" default:"tcp" class:"site"`
	Serial          serialSettings `json:"serial" title:"Serial line" help:"Where the line is attached." when:"framing=rtu"`
	Unit            int            `json:"unit" title:"Unit ID" help:"Address of the device behind a gateway. Other devices usually expect 1 or 255." default:"1" min:"0" max:"255" class:"site"`
	Order           string         `json:"order" title:"Byte order" help:"How the device stores a value whose most significant byte is A. abcd: big-endian; cdab: with the registers in reverse order; badc: with the bytes of each register swapped; dcba: little-endian." enum:"abcd,cdab,badc,dcba" default:"abcd" class:"site"`
	Writable        bool           `json:"writable" title:"Allow writes" help:"Allow services to write to the device. Otherwise the connection is read-only." class:"site"`
	PingRegister    string         `json:"ping_register" title:"Ping register" help:"The register that the health check reads, as TABLE:ADDRESS. An exception from the device also counts as a response." default:"holding:0" advanced:"true" class:"site"`
	MaxOpen         int            `json:"max_open" title:"Max connections" help:"Connections per node. Each carries one request at a time, and further requests wait." default:"1" min:"1" max:"100" advanced:"true" class:"portable"`
	ResponseTimeout odb.Duration   `json:"response_timeout" title:"Response timeout" help:"How long a unit has to respond once a request is sent. Set it if several units share the connection. 0 means 1s with RTU, and otherwise the connection's timeout." example:"1s" class:"site"`
	Pause           odb.Duration   `json:"pause" title:"Pause between requests" help:"Minimum time between a response and the next request, for slow devices." advanced:"true" class:"site"`
	MaxRegisters    int            `json:"max_registers" title:"Max registers per request" help:"Polls are split into requests of at most this many registers, or 16 times as many bits. A number is never split." default:"125" min:"1" max:"125" advanced:"true" class:"site"`
}

type serialSettings struct {
	Node     string `json:"node" title:"Node" help:"The only node that uses the line. Required with a serial port, and recommended with a converter." example:"edge-1" class:"site"`
	Device   string `json:"device" title:"Serial port" help:"Such as /dev/ttyUSB0 or COM3, instead of host and port. A name in /dev/serial/by-id does not change when the adapter is plugged in again." example:"/dev/ttyUSB0" class:"site"`
	Baud     int    `json:"baud" title:"Baud rate" help:"Speed of the line in bits per second. With a converter, it only determines how long a frame may take." default:"9600" min:"300" max:"4000000" class:"site"`
	Parity   string `json:"parity" title:"Parity" help:"Parity of the serial port. Characters have 8 data bits." enum:"even,odd,none" default:"even" class:"site"`
	StopBits int    `json:"stop_bits" title:"Stop bits" help:"Stop bits of the serial port." default:"1" min:"1" max:"2" class:"site"`
}

// BoundNode implements [connector.NodeBound].
func (s *connectionSettings) BoundNode() string { return s.Serial.Node }

// UsesLocalDevice tells package odb that the connection needs no host.
func (s *connectionSettings) UsesLocalDevice() bool { return s.Serial.Device != "" }

// transmission returns how long so many characters take on the line, at 11 bits each.
func (s serialSettings) transmission(characters int) time.Duration {
	return time.Duration(int64(characters) * 11 * int64(time.Second) / int64(s.Baud))
}

// deviceSyntax accepts the names of all platforms, because every node validates a definition.
var deviceSyntax = regexp.MustCompile(`^(/.+|(?i:COM)[1-9]\d{0,2})$`)

func validateConnection(spec *odb.OutgoingSpec) (f odb.Faults) {
	s := connector.SettingsOf[connectionSettings](spec.Settings)
	if r, err := parseRegister(s.PingRegister); err != nil {
		f.Report("/modbus/ping_register", message.Of(err))
	} else if r.text || r.mask != 0 {
		f.Report("/modbus/ping_register", modbusPingRegister.New())
	}
	if s.ResponseTimeout > spec.Timeout {
		f.Report("/modbus/response_timeout", modbusResponseTimeout.New("limit", spec.Timeout.Std().String()))
	}
	if s.Pause > 0 && s.Pause >= spec.Timeout {
		f.Report("/modbus/pause", modbusPause.New("limit", spec.Timeout.Std().String()))
	}
	if s.MaxOpen > 1 && (s.Pause > 0 || s.Framing == framingRTU) {
		f.Report("/modbus/max_open", modbusOverlap.New())
	}
	if s.Framing == framingRTU && s.Unit == 0 {
		f.Report("/modbus/unit", modbusBroadcast.New())
	}
	if node := s.Serial.Node; node == "all" || node == "one" || node == "" && s.UsesLocalDevice() {
		f.Report("/modbus/serial/node", modbusSerialNode.New())
	}
	if !s.UsesLocalDevice() {
		return f
	}
	if !deviceSyntax.MatchString(s.Serial.Device) {
		f.Report("/modbus/serial/device", modbusSerialDevice.New())
	}
	if spec.Host != "" || spec.Port != 0 {
		f.Report("/host", modbusSerialHost.New())
	}
	return f
}

func target(spec *odb.OutgoingSpec) string {
	if spec.Port != 0 {
		return net.JoinHostPort(spec.Host, strconv.Itoa(spec.Port))
	}
	return cmp.Or(spec.Host, connector.SettingsOf[connectionSettings](spec.Settings).Serial.Device)
}
