package outgoing

import (
	"context"
	"errors"
	"strings"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
)

// Browse lists children in the address space of a saved connection. A failure is part of the
// result, and does not affect the connection's health.
func (m *Manager) Browse(ctx context.Context, name string, q base.BrowseRequest) base.BrowseResult {
	page, err := m.browse(ctx, name, q)
	if err != nil {
		page.Error = strings.TrimPrefix(shown(err), name+": ")
	}
	page.Node, page.Items = m.cfg.Node, append([]base.BrowseItem{}, page.Items...)
	return page
}

func (m *Manager) browse(ctx context.Context, name string, q base.BrowseRequest) (base.BrowseResult, error) {
	c, err := m.acquire(name, nil)
	if err != nil {
		return base.BrowseResult{}, err
	}
	defer c.release()
	browser, ok := c.link.(connector.Browser)
	if !ok {
		return base.BrowseResult{}, errors.New("connections of this type cannot be browsed")
	}
	ctx, done := m.bind(ctx)
	defer done()
	return browser.Browse(ctx, q)
}
