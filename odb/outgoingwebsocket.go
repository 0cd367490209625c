package odb

import (
	"net/url"
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	websocketURL  = message.Template{Code: "websocket_url", Text: "must be a URL such as wss://feed.partner.example/prices, without parameters in braces"}
	proxyNeedsWss = message.Template{Code: "proxy_needs_wss", Text: "requires a wss URL"}
)

// WebSocketConnection holds the settings of an outgoing connection of type websocket.
type WebSocketConnection struct {
	Subprotocols []string `json:"subprotocols" title:"Subprotocols" help:"Subprotocols to offer, in order of preference. The server must select one of them." example:"ocpp1.6" class:"portable"`
	Login        Secret   `json:"login" title:"Login message" help:"A text message that is sent first on every connection, for servers that authenticate after the handshake." advanced:"true" class:"site"`
	MaxMessage   Size     `json:"max_message" title:"Max message size" help:"Size limit of the messages that services send, and of the responses to their requests." default:"1MiB" advanced:"true" class:"portable"`
	MaxOpen      int      `json:"max_open" title:"Max concurrent requests" help:"How many requests one node runs at a time. Each uses a connection of its own." default:"4" min:"1" max:"1000" advanced:"true" class:"portable"`
}

func (s *OutgoingSpec) validateWebSocket(f *Faults) {
	switch u, err := url.Parse(s.URL); {
	case err != nil || u.Scheme != "ws" && u.Scheme != "wss" || u.Hostname() == "" || strings.ContainsAny(s.URL, "{}#"):
		f.Report("/url", websocketURL.New())
	case u.User != nil:
		f.Report("/url", invalid.URLCredentials.New())
	case u.Scheme == "ws" && s.Proxy.URL != "":
		f.Report("/proxy/url", proxyNeedsWss.New())
	}
	for _, name := range sortedKeys(s.Headers) {
		if !validHeader(name, s.Headers[name]) {
			f.Report("/headers/"+escapePointer(name), invalid.Header.New())
		}
	}
	if (s.TLS.Cert == "") != s.TLS.Key.IsZero() {
		f.Report("/tls/key", invalid.ClientKeyPair.New())
	}
	s.TLS.rejectMode(f, "the scheme of the URL decides whether TLS is used")
	if s.Timeout == 0 {
		f.Report("/timeout", invalid.Positive.New())
	}
	if s.WebSocket.MaxMessage == 0 {
		f.Report("/websocket/max_message", invalid.Positive.New())
	}
	checkSubprotocols(f, "/websocket/subprotocols/", s.WebSocket.Subprotocols)
}

func checkSubprotocols(f *Faults, pointer string, names []string) {
	for i, name := range names {
		if !validHeader(name, "") {
			f.Report(pointer+strconv.Itoa(i), invalid.Syntax.New("subject", "one word", "example", "ocpp1.6").Extended(", got %q", name))
		}
	}
}
