package payload

import (
	"slices"

	"signalbox.internal/odb"
)

// MergesParams reports whether the path and query parameters of an HTTP channel become fields of its input.
// With params=auto, they do not if snap gives any of its security definitions the type hmac, because no
// signature covers the URL.
func MergesParams(snap *odb.Snapshot, channel *odb.ChannelSpec) bool {
	switch channel.Params {
	case "merge":
		return true
	case "separate":
		return false
	}
	return !slices.ContainsFunc(channel.Security, func(name string) bool {
		security, found := odb.Find[*odb.SecuritySpec](snap, "security", name)
		return found && security.Type == "hmac"
	})
}
