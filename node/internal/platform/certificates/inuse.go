package certificates

import "slices"

// InUse returns the traffic port's certificates, except those that a newer one has replaced for
// all their hosts.
func (m *Manager) InUse() []Served {
	t := m.inForce.Load()
	return slices.DeleteFunc(slices.Clone(t.all), t.replaced)
}
