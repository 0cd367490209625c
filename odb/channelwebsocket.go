package odb

import (
	"net/http"
	"net/url"
	"strconv"
	"time"

	"signalbox.internal/odb/invalid"
)

// UpgradeWebSocket is the [ChannelSpec.Upgrade] of an HTTP channel that accepts WebSocket connections.
const UpgradeWebSocket = "websocket"

// WebSocketSource holds the settings of a channel with the transport websocket.
type WebSocketSource struct {
	Subscribe      string   `json:"subscribe" title:"Subscribe message" help:"A text message that is sent each time the channel connects." multiline:"true" class:"portable"`
	Heartbeat      string   `json:"heartbeat" title:"Heartbeat message" help:"A text message that is sent periodically, for servers that disconnect silent clients." advanced:"true" class:"portable"`
	HeartbeatEvery Duration `json:"heartbeat_every" title:"Heartbeat interval" help:"How often the heartbeat message is sent." default:"20s" advanced:"true" class:"portable"`
	HeartbeatReply string   `json:"heartbeat_reply" title:"Heartbeat reply" help:"The server's reply to a heartbeat. Messages with exactly this text are not delivered to the service." advanced:"true" class:"portable"`
}

// SocketRules hold the settings of an HTTP channel with upgrade=websocket.
type SocketRules struct {
	Origins        []string `json:"origins" title:"Origins" help:"Origins whose web pages may connect, or * for any. Pages from the channel's own host and clients that send no Origin header can always connect." example:"https://shop.example" class:"site"`
	Subprotocols   []string `json:"subprotocols" title:"Subprotocols" help:"Accepted subprotocols, in order of preference. If any are listed, a client must offer one of them." example:"ocpp1.6" class:"portable"`
	PingEvery      Duration `json:"ping_every" title:"Ping interval" help:"How often a client is pinged and its credentials are checked again. It is disconnected if it does not respond within another interval." default:"30s" class:"portable"`
	MaxConnections int      `json:"max_connections" title:"Max connections" help:"How many clients can be connected to one node. Others receive 503." default:"1000" min:"1" max:"1000000" class:"portable"`
}

func (s *ChannelSpec) validateWebSocket(f *Faults) {
	if w := &s.WebSocket; w.Heartbeat != "" && w.HeartbeatEvery.Std() < 100*time.Millisecond {
		f.Report("/websocket/heartbeat_every", invalid.AtLeast.New("min", "100ms"))
	}
}

func (s *ChannelSpec) validateUpgrade(f *Faults) {
	if s.Upgrade != UpgradeWebSocket {
		return
	}
	conflict := func(field string, set bool, why string) {
		if set {
			f.Report(field, invalid.Combined.New("other", "upgrade=websocket").Extended(": %s", why))
		}
	}
	conflict("/method", s.Method != http.MethodGet, "the handshake is a GET request")
	conflict("/async", s.Async, "call ctx.publish in the service instead")
	conflict("/body", s.Body == "none" || s.Body == BodySOAP, "choose the format of the messages")
	conflict("/multipart", s.Multipart, "messages have no parts")
	conflict("/compress", s.Compress, "messages are not compressed")
	if s.Socket.PingEvery.Std() < 100*time.Millisecond {
		f.Report("/socket/ping_every", invalid.AtLeast.New("min", "100ms"))
	}
	for i, origin := range s.Socket.Origins {
		if u, err := url.Parse(origin); origin != "*" && (err != nil || u.Host == "" || origin != u.Scheme+"://"+u.Host) {
			f.Report("/socket/origins/"+strconv.Itoa(i), originSyntax.New().Extended(", got %q", origin))
		}
	}
	checkSubprotocols(f, "/socket/subprotocols/", s.Socket.Subprotocols)
}
