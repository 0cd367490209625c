package consumer

import (
	"cmp"
	"fmt"
	"slices"

	"signalbox.internal/odb"
)

// addressConflicts returns, by channel ID, why a channel must not listen on a node: an older one has its address.
// It depends only on the definitions, so the order in which channels start does not matter.
func addressConflicts(channels []odb.Named[*odb.ChannelSpec], node string) map[string]error {
	listeners := slices.DeleteFunc(slices.Clone(channels), func(d odb.Named[*odb.ChannelSpec]) bool {
		return odb.ListenAddress(d.S) == "" || !slices.Contains([]string{"all", "one", node}, d.S.Nodes)
	})
	// An ID starts with the time of its creation.
	slices.SortFunc(listeners, func(a, b odb.Named[*odb.ChannelSpec]) int { return cmp.Compare(a.ID, b.ID) })
	conflicts := map[string]error{}
	for i, d := range listeners {
		address := odb.ListenAddress(d.S)
		for _, older := range listeners[:i] {
			if conflicts[older.ID] == nil && odb.AddressesOverlap(address, odb.ListenAddress(older.S)) {
				conflicts[d.ID] = fmt.Errorf("cannot listen on %s, because the older channel %s uses that port; choose another port, or disable one of the channels", address, older.Name)
				break
			}
		}
	}
	return conflicts
}
