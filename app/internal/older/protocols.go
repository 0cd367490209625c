package older

import (
	"reflect"

	"signalbox.internal/odb"
	"signalbox.internal/odb/protocol"
)

// Protocols returns the protocols of 3e6959c whose settings are declared by their connectors, which
// the app cannot import. A test compares them. Later fields are absent, as on an older cluster.
func Protocols() []protocol.Protocol {
	return []protocol.Protocol{
		{
			Type: "modbus", Title: "Modbus", Transport: "modbus", Connection: settings[modbusConnection](), Source: settings[modbusChannel](),
			Shared: []string{"host", "port", "allow", "timeout", "connect_timeout"},
		},
		{
			Type: "opcua", Title: "OPC UA", Transport: "opcua", Connection: settings[opcuaConnection](), Source: settings[opcuaChannel](),
			Shared: []string{"host", "port", "username", "password", "allow", "timeout", "connect_timeout"},
		},
		{
			Type: "smb", Title: "SMB", Transport: "file", Connection: settings[smbConnection](),
			Shared: []string{"host", "port", "username", "password", "allow", "timeout", "connect_timeout", "upload"},
		},
		{
			Type: "tcp", Title: "TCP", Transport: "tcp", Listens: true, Connection: settings[tcpConnection](), Source: settings[tcpChannel](),
			Shared: []string{"host", "port", "allow", "tls", "timeout", "connect_timeout"},
		},
	}
}

func settings[T any]() protocol.Settings { return protocol.Settings{Struct: reflect.TypeFor[T]()} }

type modbusConnection struct {
	Unit         int    `json:"unit" default:"1" min:"0" max:"255" class:"site"`
	Order        string `json:"order" enum:"abcd,cdab,badc,dcba" default:"abcd" class:"site"`
	Writable     bool   `json:"writable" class:"site"`
	PingRegister string `json:"ping_register" default:"holding:0" class:"site"`
	MaxOpen      int    `json:"max_open" default:"1" min:"1" max:"100" class:"portable"`
}

type modbusChannel struct {
	Registers   map[string]string `json:"registers" required:"true" class:"portable"`
	Every       odb.Duration      `json:"every" default:"1s" class:"portable"`
	ChangesOnly bool              `json:"changes_only" class:"portable"`
	Unit        int               `json:"unit" min:"0" max:"255" class:"site"`
}

type opcuaConnection struct {
	Path        string     `json:"path" class:"site"`
	Policy      string     `json:"policy" enum:"basic256sha256,aes128_sha256_rsaoaep,aes256_sha256_rsapss,none" default:"basic256sha256" class:"site"`
	SignOnly    bool       `json:"sign_only" class:"site"`
	Fingerprint string     `json:"fingerprint" class:"site"`
	Certificate string     `json:"certificate" multiline:"true" class:"site"`
	Key         odb.Secret `json:"key" class:"site" with:"certificate"`
	Writable    bool       `json:"writable" class:"site"`
	MaxOpen     int        `json:"max_open" default:"1" min:"1" max:"100" class:"portable"`
}

type opcuaChannel struct {
	Nodes map[string]string `json:"nodes" required:"true" class:"portable"`
	Every odb.Duration      `json:"every" default:"1s" class:"portable"`
}

type smbConnection struct {
	Share      string `json:"share" required:"true" class:"site"`
	Folder     string `json:"folder" class:"site"`
	Domain     string `json:"domain" class:"site"`
	Protection string `json:"protection" enum:"signing,encryption,none" default:"signing" class:"site"`
}

type tcpConnection struct {
	Framing     string   `json:"framing" enum:"mllp,line,length" default:"mllp" class:"portable"`
	LengthBytes int      `json:"length_bytes" when:"framing=length" default:"4" min:"1" max:"4" class:"portable"`
	Charset     string   `json:"charset" class:"portable"`
	AckMode     string   `json:"ack_mode" enum:"auto,original" default:"auto" class:"portable"`
	MaxOpen     int      `json:"max_open" default:"1" min:"1" max:"1000" class:"portable"`
	MaxReply    odb.Size `json:"max_reply" default:"1MiB" class:"portable"`
}

type tcpChannel struct {
	Listen         string       `json:"listen" required:"true" class:"site"`
	Framing        string       `json:"framing" enum:"mllp,line,length" default:"mllp" class:"portable"`
	LengthBytes    int          `json:"length_bytes" when:"framing=length" default:"4" min:"1" max:"4" class:"portable"`
	TLS            bool         `json:"tls" class:"site"`
	ClientCA       string       `json:"client_ca" multiline:"true" class:"site"`
	Charset        string       `json:"charset" class:"portable"`
	AckMode        string       `json:"ack_mode" enum:"auto,original" default:"auto" class:"portable"`
	Ack            string       `json:"ack" class:"portable"`
	Nack           string       `json:"nack" class:"portable"`
	MaxConnections int          `json:"max_connections" default:"100" min:"1" max:"1000" class:"portable"`
	IdleTimeout    odb.Duration `json:"idle_timeout" default:"1h" class:"portable"`
	FrameTimeout   odb.Duration `json:"frame_timeout" default:"30s" class:"portable"`
}
