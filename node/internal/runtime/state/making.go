package state

import (
	"context"
	"sync"

	"signalbox.internal/node/service"
)

// making has each missing item of a cache made by one call of this node at a time; the
// others wait for it.
type making struct {
	mu    sync.Mutex
	last  int64
	byKey map[string]*maker
}

// maker is the call that makes an item.
type maker struct {
	token int64
	root  *service.Call
	value jsonText      // what it made; nil: nothing that others may have
	ended chan struct{} // closed when it has made it, or does not
}

// begin returns an item, or the token of who has to make it. Within one tree of calls
// nobody waits for itself: the item is made once more, and not kept (token -1).
func (c *cache) begin(ctx context.Context, call *service.Call, key string) (found, int64, error) {
	for {
		item, err := c.look(ctx, key)
		if err != nil || item.Found {
			return item, 0, err
		}
		m, mine := c.maker(call.Root(), key)
		switch {
		case mine:
			// Another call may have stored the item since the lookup above.
			if item, err := c.get(ctx, key); err == nil && item.Found {
				c.end(key, m, item.Value)
				return item, 0, nil
			}
			call.AtEnd(func() { c.end(key, m, nil) })
			return found{}, m.token, nil
		case m.root == call.Root():
			return found{}, -1, nil
		}
		select {
		case <-m.ended:
			if m.value != nil {
				return found{Found: true, Value: m.value}, 0, nil
			}
		case <-ctx.Done():
			return found{}, 0, ctx.Err()
		}
	}
}

// maker returns who makes an item, and whether that begins now.
func (m *making) maker(root *service.Call, key string) (*maker, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if now := m.byKey[key]; now != nil {
		return now, false
	}
	if m.byKey == nil {
		m.byKey = map[string]*maker{}
	}
	m.last++
	now := &maker{token: m.last, root: root, ended: make(chan struct{})}
	m.byKey[key] = now
	return now, true
}

// end hands on what was made, if it is still what is wanted, and reports whether it is.
func (m *making) end(key string, who *maker, value jsonText) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.byKey[key] != who {
		return false
	}
	delete(m.byKey, key)
	who.value = value
	close(who.ended)
	return true
}

// outdate lets nobody have what is being made of an item, or of all (""): it may be of
// before a change. Who waits for it makes it anew.
func (m *making) outdate(key string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for k, who := range m.byKey {
		if key == "" || k == key {
			delete(m.byKey, k)
			close(who.ended)
		}
	}
}

// current returns the maker of an item by its token; nil when it is outdated.
func (m *making) current(key string, token int64) *maker {
	m.mu.Lock()
	defer m.mu.Unlock()
	if who := m.byKey[key]; who != nil && who.token == token {
		return who
	}
	return nil
}

// made keeps an item that was made, and reports whether it did.
func (c *cache) made(ctx context.Context, in cacheSetting) (bool, error) {
	who := c.current(in.Key, in.Token)
	if who == nil {
		return false, nil
	}
	if len(in.Value) == 0 {
		c.end(in.Key, who, nil)
		return false, nil
	}
	kept, err := c.keep(ctx, in)
	if !c.end(in.Key, who, in.Value) && kept { // it was outdated while it was stored
		return false, redisFault("delete from cache "+c.name, in.Key, c.remove(ctx, in.Key))
	}
	return kept, err
}
