package member

// Names returns the names of all members, whether they are up or not. ok is false until the list
// includes this node.
func (r *Roster) Names() (names []string, ok bool) {
	for _, v := range r.Views() {
		names, ok = append(names, v.Name), ok || v.Local
	}
	return names, ok
}
