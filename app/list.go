package app

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"signalbox.internal/app/private"
	"signalbox.internal/app/problem"
	"signalbox.internal/odb/message"
)

var appNameTaken = message.Template{Code: "app_name_taken", Text: "another cluster already has this name"}

const (
	listFile    = "clusters.json"
	listVersion = 1
	maxClusters = 500
)

// entry is a saved cluster as the list's file has it.
type entry struct {
	ID string `json:"id"`
	SaveCluster
}

// saved is the list's file. There is nothing secret in it.
type saved struct {
	Version  int     `json:"version"`
	Clusters []entry `json:"clusters"`
}

// list is the saved clusters, in the order in which they were added.
type list struct {
	path string

	mu      sync.Mutex
	entries []entry
}

// openList reads the list of a folder. A file that cannot be read is set aside, and
// the notice says so.
func openList(dir string, now time.Time) (l *list, notice string, err error) {
	l = &list{path: filepath.Join(dir, listFile)}
	var file saved
	err = private.Load(l.path, &file)
	if errors.Is(err, fs.ErrNotExist) {
		return l, "", nil
	}
	if err == nil {
		err = file.check()
	}
	if err != nil {
		notice, err = private.SetAside(l.path, now, err)
		return l, notice, err
	}
	l.entries = file.Clusters
	return l, "", nil
}

func (s *saved) check() error {
	if s.Version != listVersion {
		return fmt.Errorf("the file has version %d, but this app supports version %d", s.Version, listVersion)
	}
	for i := range s.Clusters {
		e := &s.Clusters[i]
		if !isID(e.ID) || slices.ContainsFunc(s.Clusters[:i], func(o entry) bool { return o.ID == e.ID }) {
			return fmt.Errorf("cluster %d has an invalid ID", i+1)
		}
		if err := e.clean(); err != nil {
			return fmt.Errorf("cluster %d: %w", i+1, err)
		}
	}
	return nil
}

// isID says whether a text is an id as the app makes them; it is part of file names.
func isID(s string) bool {
	return len(s) == 26 && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz234567") == ""
}

// all returns the saved clusters.
func (l *list) all() []entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.entries)
}

// of returns the cluster with an authority; a zero one when there is none.
func (l *list) of(fingerprint string) entry {
	found, _ := l.identify(fingerprint, "")
	return found
}

// identify returns the cluster with a CA. A restored test copy has the CA of its original, so id
// chooses among several; if it names none of them, the result is the first and is not certain.
func (l *list) identify(fingerprint, id string) (found entry, certain bool) {
	same := slices.DeleteFunc(l.all(), func(e entry) bool { return e.Fingerprint != fingerprint })
	if len(same) == 0 {
		return entry{}, false
	}
	i := slices.IndexFunc(same, func(e entry) bool { return e.ID == id })
	return same[max(i, 0)], i >= 0 || len(same) == 1
}

// originalOf returns the name of the cluster of which e is a test copy, or "" if it is none.
func (l *list) originalOf(e entry) string {
	if e.Environment != "test" {
		return ""
	}
	if first := l.of(e.Fingerprint); first.ID != e.ID {
		return first.Name
	}
	return ""
}

// put adds a cluster, or replaces the one with the id, and writes the file.
func (l *list) put(e entry) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, o := range l.entries {
		if o.ID != e.ID && strings.EqualFold(o.Name, e.Name) {
			var f problem.Faults
			f.Report("/name", appNameTaken.New())
			return f.Err()
		}
	}
	next := slices.Clone(l.entries)
	if i := l.index(e.ID); i >= 0 {
		next[i] = e
	} else {
		next = append(next, e)
	}
	if len(next) > maxClusters {
		return problem.Refuse(409, "conflict", "the list is full (%d clusters)", maxClusters)
	}
	return l.write(next)
}

// remove takes a cluster out of the list.
func (l *list) remove(id string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	i := l.index(id)
	if i < 0 {
		return nil
	}
	return l.write(slices.Delete(slices.Clone(l.entries), i, i+1))
}

func (l *list) index(id string) int {
	return slices.IndexFunc(l.entries, func(e entry) bool { return e.ID == id })
}

func (l *list) write(next []entry) error {
	if err := private.Store(l.path, saved{Version: listVersion, Clusters: next}); err != nil {
		return err
	}
	l.entries = next
	return nil
}
