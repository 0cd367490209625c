package odb

import (
	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var cacheSize = message.Template{Code: "cache_size", Text: "{value} is out of range; must be between {min} (item_size) and {max}"}

// CacheSpec bounds what services keep under the name of a cache to have it faster the
// next time.
type CacheSpec struct {
	Keep        string   `json:"keep" title:"Storage" help:"Where items are stored. node: in each node's memory, which is fastest; a change on one node invalidates the item on the others. shared: in Redis, shared by all nodes." enum:"node,shared" default:"node" class:"portable"`
	Expires     Duration `json:"expires" title:"Expires after" help:"Time to live of an item; 0s means no expiry. A service can set a shorter time for an individual item." default:"10m" class:"portable"`
	Items       int      `json:"items" title:"Max items" help:"Above this count, the least recently used item is evicted." default:"10000" min:"1" max:"1000000" class:"portable"`
	ItemSize    Size     `json:"item_size" title:"Max item size" help:"A larger item is not cached, and the service is notified." default:"64KiB" class:"portable"`
	Size        Size     `json:"size" title:"Max total size" help:"Total size of all items, per node or in Redis. Above it, the least recently used item is evicted." default:"16MiB" class:"portable"`
	Description string   `json:"description" title:"Description" help:"Free-form notes." multiline:"true" class:"portable"`

	bindings
}

// The bounds of a cache's room.
const (
	mostCacheItem = 4 << 20
	mostCacheRoom = 1 << 30
)

// Validate checks what tags cannot: sizes.
func (s *CacheSpec) Validate() Faults {
	var f Faults
	if s.ItemSize < 1 || s.ItemSize > mostCacheItem {
		f.Report("/item_size", invalid.OutOfRange.New("value", s.ItemSize.String(), "min", "1B", "max", Size(mostCacheItem).String()))
	}
	if s.Size < s.ItemSize || s.Size > mostCacheRoom {
		f.Report("/size", cacheSize.New("value", s.Size.String(), "min", s.ItemSize.String(), "max", Size(mostCacheRoom).String()))
	}
	return f
}
