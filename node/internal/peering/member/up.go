package member

import "signalbox.internal/cluster"

// IsUp reports whether the node with this name or id is a member and is up.
func (r *Roster) IsUp(name string) bool {
	v, ok := r.View(name)
	return ok && v.State == cluster.Up
}
