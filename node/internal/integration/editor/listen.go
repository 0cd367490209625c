package editor

import (
	"slices"
	"strconv"

	"signalbox.internal/odb"
)

// hl7Port is the registered port of HL7.
const hl7Port = 2575

// FreeAddress returns the first address from the port of HL7 on that no channel has. Disabled channels count,
// because they can be enabled again.
func FreeAddress(snap *odb.Snapshot) string {
	var used []string
	for _, channel := range odb.Each[*odb.ChannelSpec](snap) {
		spec := *channel.S // it is shared
		spec.Enabled = true
		used = append(used, odb.ListenAddress(&spec))
	}
	for port := hl7Port; ; port++ {
		anyHost := ":" + strconv.Itoa(port) // users often change the host
		if !slices.ContainsFunc(used, func(address string) bool { return odb.AddressesOverlap(address, anyHost) }) {
			return "127.0.0.1" + anyHost
		}
	}
}
