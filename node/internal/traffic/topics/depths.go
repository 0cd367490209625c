package topics

// QueueDepths returns the number of due messages by channel, as of the last poll. It omits empty queues.
func (m *Manager) QueueDepths() map[string]int64 {
	routes, depths := m.routes.Load(), map[string]int64{}
	m.mu.Lock()
	defer m.mu.Unlock()
	for queue, o := range m.queues {
		if c, ok := routes.channels[queue]; ok && o.state.Messages > 0 {
			depths[c.Name] = o.state.Messages
		}
	}
	return depths
}
