// Package boundedmap limits the size of maps whose keys come from outside. It does no locking.
package boundedmap

// Trim frees capacity in a map that has at least limit entries. It deletes the expired entries, and then
// arbitrary ones until a tenth is free, so that many insertions share the cost of the scan.
func Trim[V any](m map[string]V, limit int, expired func(V) bool) {
	if len(m) < limit {
		return
	}
	for k, v := range m {
		if expired(v) {
			delete(m, k)
		}
	}
	for k := range m {
		if len(m) <= limit-limit/10 {
			return
		}
		delete(m, k)
	}
}
