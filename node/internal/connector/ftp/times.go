package ftp

import (
	"path"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector/file"
)

// timeCache remembers the exact times of files on servers without MLSD, whose listings show
// minutes at best. Otherwise each poll would need a command for each file.
type timeCache struct {
	mu      sync.Mutex
	folders map[string]map[string]exactTime
}

type exactTime struct {
	listed    file.Info
	firstSeen time.Time
	modified  time.Time
	final     bool // the listed minute had passed, so that any later write changes the listing
}

func (c *timeCache) get(f file.Info) (exactTime, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t, ok := c.folders[path.Dir(f.Path)][f.Name]
	return t, ok
}

func (c *timeCache) set(folder string, times map[string]exactTime) {
	const maxFolders = 16
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.folders == nil || len(c.folders) > maxFolders {
		c.folders = map[string]map[string]exactTime{}
	}
	c.folders[folder] = times
}

// forget drops the time of a file that was moved or deleted.
func (c *timeCache) forget(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.folders[path.Dir(name)], path.Base(name))
}

// correct drops a time that differs from the current one, as after a copy that preserves times.
func (c *timeCache) correct(current file.Info) {
	if t, ok := c.get(current); ok && !t.modified.Equal(current.Modified) {
		c.forget(current.Path)
	}
}

// refineTimes replaces the listed times of files with those of MDTM.
func (s *session) refineTimes(folder string, all []file.Info) error {
	times := make(map[string]exactTime, len(all))
	for i, f := range all {
		wire, err := s.absolute(f.Path)
		if f.Folder || err != nil {
			continue
		}
		t, known := s.link.times.get(f)
		if !known || t.listed != f {
			t = exactTime{listed: f, firstSeen: time.Now()}
		}
		if !t.final {
			t.final = time.Since(t.firstSeen) > time.Minute
			if t.modified, err = s.conn.GetTime(wire); denied(err) {
				continue // it has been moved
			} else if err != nil {
				return err
			}
		}
		times[f.Name], all[i].Modified = t, t.modified.UTC()
	}
	s.link.times.set(folder, times)
	return nil
}
