package outgoing

import (
	"fmt"

	"signalbox.internal/node/internal/connector/file"
)

// Files returns the file system of the named connection. The connection stays open until release
// is called, even if its definition changes.
func (m *Manager) Files(name string) (system file.System, release func(), err error) {
	c, err := m.acquire(name, nil)
	if err != nil {
		return nil, nil, err
	}
	system, ok := c.link.(file.System)
	if !ok {
		c.release()
		return nil, nil, notThere(name, fmt.Sprintf("the outgoing connection %q has type %s, which does not store files", name, c.typ))
	}
	return system, c.release, nil
}
