package member

// Names returns the names of all members, whether they are up or not. ok is false until the list
// includes this node.
func (r *Roster) Names() (names []string, ok bool) {
	for _, v := range r.Views() {
		names, ok = append(names, v.Name), ok || v.Local
	}
	return names, ok
}

// Left reports whether a node of this name was removed from the cluster and no member has the name
// now. It is false for a name that the cluster never had, and once this node is removed itself.
func (r *Roster) Left(name string) (left bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for id, m := range r.members {
		switch removed := !m.Removed.IsZero(); {
		case id == r.cfg.ID && removed, m.Name == name && !removed:
			return false
		case m.Name == name:
			left = true
		}
	}
	return left
}
