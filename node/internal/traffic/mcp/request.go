package mcp

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"signalbox.internal/node/library/ordered"
)

const (
	methodCall    = "tools/call"
	versionHeader = "Mcp-Protocol-Version"
	// metaVersion is the first version in which each request carries what initialize used to.
	metaVersion = "2026-07-28"
)

var handshakeVersions = []string{"", "2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05"}

// message is the part of a JSON-RPC message that the node reads itself. Its values are parts of the body.
type message struct {
	jsonrpc, method, tool string
	id, arguments, meta   json.RawMessage
	unusual               bool // it has other members
}

// parseMessage returns false unless body is one JSON object.
func parseMessage(body []byte) (m message, ok bool) {
	var params json.RawMessage
	ok = ordered.Members(body, func(name string, value json.RawMessage) {
		switch name {
		case "jsonrpc":
			m.jsonrpc, _ = ordered.Text(value)
		case "method":
			m.method, _ = ordered.Text(value)
		case "id":
			m.id = value
		case "params":
			params = value
		default:
			m.unusual = true
		}
	})
	if !ok || m.method != methodCall {
		return m, ok
	}
	ordered.Members(params, func(name string, value json.RawMessage) {
		switch name {
		case "name":
			m.tool, _ = ordered.Text(value)
		case "arguments":
			m.arguments = value
		case "_meta":
			m.meta = value
		default:
			m.unusual = true
		}
	})
	return m, true
}

// isOrdinary reports whether the SDK would certainly accept a tool call. The SDK creates a session for each request,
// which costs several times as much as a call, so it sees only the others.
func (m *message) isOrdinary(h http.Header) bool {
	isPlain := !m.unusual && m.jsonrpc == "2.0" && isPlainID(m.id)
	if !isPlain || h["Last-Event-Id"] != nil || len(h[versionHeader]) > 1 {
		return false
	}
	if !is(h, "Content-Type", jsonType) || !acceptsJSON(h) {
		return false
	}
	var version, capabilities, client json.RawMessage
	if m.meta != nil && !ordered.Members(m.meta, func(name string, value json.RawMessage) {
		switch name {
		case sdk.MetaKeyProtocolVersion:
			version = value
		case sdk.MetaKeyClientCapabilities:
			capabilities = value
		case sdk.MetaKeyClientInfo:
			client = value
		}
	}) {
		return false
	}
	if slices.Contains(handshakeVersions, h.Get(versionHeader)) {
		return version == nil
	}
	hasMeta := string(version) == `"`+metaVersion+`"` && isObject(capabilities) && (client == nil || isObject(client))
	return hasMeta && is(h, versionHeader, metaVersion) && is(h, "Mcp-Method", methodCall) && is(h, "Mcp-Name", m.tool)
}

// acceptsJSON reports whether the client can read the responses, which are never an event stream.
func acceptsJSON(h http.Header) bool {
	for _, header := range h["Accept"] {
		for mediaRange := range strings.SplitSeq(header, ",") {
			name, _, _ := strings.Cut(mediaRange, ";")
			switch strings.ToLower(strings.TrimSpace(name)) {
			case jsonType, "application/*", "*/*":
				return true
			}
		}
	}
	return len(h["Accept"]) == 0
}

func is(h http.Header, name, value string) bool { return len(h[name]) == 1 && h[name][0] == value }

// isPlainID reports whether a JSON value is a string or a non-negative integer.
func isPlainID(id json.RawMessage) bool {
	return len(id) > 0 && (id[0] == '"' || !slices.ContainsFunc(id, func(b byte) bool { return b < '0' || b > '9' }))
}
