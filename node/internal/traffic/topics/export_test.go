package topics

import "time"

// FreezeContention makes the queues that have been found contended remain so, however late the next poll is.
func (m *Manager) FreezeContention() {
	m.mu.Lock()
	defer m.mu.Unlock()
	later := time.Now().Add(24 * time.Hour)
	for _, stats := range m.queues {
		if c := &stats.contention; !c.until.IsZero() {
			c.at, c.until = later, later
		}
	}
}
