package specwarnings

import (
	"encoding/json"
	"slices"

	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var signedSocket = message.Template{
	Code: "websocket_with_hmac",
	Text: "channel {name}: the security definition {security} has type hmac, which cannot authenticate a WebSocket connection, so its clients will get 401; use another type",
}

// socketWarnings reports the hmac definitions that a WebSocket channel lists.
func socketWarnings(name string, spec json.RawMessage, after configuration) (all []*message.Notice) {
	for _, security := range socketSecurity(spec) {
		if isHMAC(after.spec("security", security)) {
			all = append(all, signedSocket.New("name", name, "security", security))
		}
	}
	return all
}

// signatureWarnings reports the WebSocket channels outside the change that list an hmac definition.
func signatureWarnings(name string, spec json.RawMessage, after configuration) (all []*message.Notice) {
	if after.snap == nil || !isHMAC(spec) {
		return nil
	}
	for _, d := range after.snap.Referrers("security", name) {
		if _, changed := after.given[d.Kind][d.Name]; !changed && slices.Contains(socketSecurity(d.Plain()), name) {
			all = append(all, signedSocket.New("name", d.Name, "security", name))
		}
	}
	return all
}

// socketSecurity returns the security definitions of a WebSocket channel, or nil for any other spec.
func socketSecurity(spec json.RawMessage) []string {
	var channel struct {
		Upgrade  string
		Security []string
	}
	if json.Unmarshal(spec, &channel) != nil || channel.Upgrade != odb.UpgradeWebSocket {
		return nil
	}
	return channel.Security
}

func isHMAC(spec json.RawMessage) bool {
	var security struct{ Type string }
	return json.Unmarshal(spec, &security) == nil && security.Type == "hmac"
}
