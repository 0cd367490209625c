package joining

import (
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"signalbox.internal/node/internal/platform/datadir"
)

// mostHeard is how many announced addresses are kept: anybody may announce.
const mostHeard = 32

// Seeds are the places, beside those in the ODB, where a node looks for members: the
// addresses that it got when it joined, and those that were announced since. Nothing is
// believed of them.
type Seeds struct {
	dir string

	mu    sync.Mutex
	heard []string // gossip addresses that were announced, the newest last
}

// NewSeeds returns those of the node whose folder is dir.
func NewSeeds(dir string) *Seeds { return &Seeds{dir: dir} }

// List returns the addresses, host:port.
func (s *Seeds) List() []string {
	s.mu.Lock()
	out := slices.Clone(s.heard)
	s.mu.Unlock()
	text, err := os.ReadFile(filepath.Join(s.dir, datadir.Seeds))
	if err != nil {
		return out
	}
	var joined []string
	if json.Unmarshal(text, &joined) != nil {
		return out
	}
	return slices.DeleteFunc(append(out, joined...), func(address string) bool {
		_, _, err := net.SplitHostPort(address)
		return err != nil
	})
}

// add takes an address that was announced and reports whether it is new.
func (s *Seeds) add(address string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.Index(s.heard, address)
	if i >= 0 {
		s.heard = slices.Delete(s.heard, i, i+1)
	}
	s.heard = append(s.heard, address)
	if len(s.heard) > mostHeard {
		s.heard = slices.Delete(s.heard, 0, 1)
	}
	return i < 0
}
