package odb

import (
	"net/url"
	"strconv"
	"strings"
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
		f.Add("/url", "must be a URL such as wss://feed.partner.example/prices, without parameters in braces")
	case u.User != nil:
		f.Add("/url", "must not contain credentials; put them in a security definition and reference it in the security field")
	case u.Scheme == "ws" && s.Proxy.URL != "":
		f.Add("/proxy/url", "requires a wss URL")
	}
	for _, name := range sortedKeys(s.Headers) {
		if !validHeader(name, s.Headers[name]) {
			f.Add("/headers/"+escapePointer(name), "is not a valid header")
		}
	}
	if (s.TLS.Cert == "") != s.TLS.Key.IsZero() {
		f.Add("/tls/key", "a client certificate and its key must be set together")
	}
	s.TLS.rejectMode(f, "the scheme of the URL decides whether TLS is used")
	if s.Timeout == 0 {
		f.Add("/timeout", "must be greater than 0")
	}
	if s.WebSocket.MaxMessage == 0 {
		f.Add("/websocket/max_message", "must be greater than 0")
	}
	checkSubprotocols(f, "/websocket/subprotocols/", s.WebSocket.Subprotocols)
}

func checkSubprotocols(f *Faults, pointer string, names []string) {
	for i, name := range names {
		if !validHeader(name, "") {
			f.Add(pointer+strconv.Itoa(i), "must be one word such as ocpp1.6, got %q", name)
		}
	}
}
