package config

import (
	"fmt"
	"path/filepath"
	"strings"
)

// Roots returns the folders of FileRoots.
func (c *Config) Roots() []string {
	if c.roots != "" && c.FileRoots == strings.ReplaceAll(c.roots, "\x00", ",") {
		return strings.Split(c.roots, "\x00")
	}
	var roots []string
	for root := range strings.SplitSeq(c.FileRoots, ",") {
		if root = strings.TrimSpace(root); root != "" {
			roots = append(roots, root)
		}
	}
	return roots
}

// fileRoots makes the folders absolute and keeps the node's own out of them: its keys
// are there, and whoever may change a definition could read them.
func (l *loader) fileRoots() {
	c := &l.cfg
	roots := c.Roots()
	for i, root := range roots {
		root = filepath.Clean(c.path(root))
		roots[i] = root
		if holds(root, c.Dir) || holds(c.Dir, root) && !holds(filepath.Join(c.Dir, FilesFolder), root) {
			l.faults = append(l.faults, fmt.Errorf("file_roots includes %s, which would expose the node's keys (%s); choose a different directory", root, c.Dir))
		}
	}
	c.FileRoots, c.roots = strings.Join(roots, ","), strings.Join(roots, "\x00")
}

// holds reports whether a path is the folder or below it.
func holds(folder, path string) bool {
	below, err := filepath.Rel(folder, path)
	return err == nil && filepath.IsLocal(below)
}
