package specwarnings

import (
	"encoding/json"
	"fmt"
	"slices"

	"signalbox.internal/odb"
)

const signedSocketWarning = "channel %s: the security definition %s has type hmac, which cannot authenticate a WebSocket connection, so its clients will get 401; use another type"

// socketWarnings reports the hmac definitions that a WebSocket channel lists.
func socketWarnings(name string, spec json.RawMessage, after configuration) (all []string) {
	for _, security := range socketSecurity(spec) {
		if isHMAC(after.spec("security", security)) {
			all = append(all, fmt.Sprintf(signedSocketWarning, name, security))
		}
	}
	return all
}

// signatureWarnings reports the WebSocket channels outside the change that list an hmac definition.
func signatureWarnings(name string, spec json.RawMessage, after configuration) (all []string) {
	if after.snap == nil || !isHMAC(spec) {
		return nil
	}
	for _, d := range after.snap.Referrers("security", name) {
		if _, changed := after.given[d.Kind][d.Name]; !changed && slices.Contains(socketSecurity(d.Plain()), name) {
			all = append(all, fmt.Sprintf(signedSocketWarning, d.Name, name))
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
