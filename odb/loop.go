package odb

import (
	"fmt"
	"slices"
	"strings"
)

// FindLoop returns a loop among things of which each leads to others, in its order and
// each once; nil when there is none.
func FindLoop(next map[string][]string) []string {
	const open, done = 1, 2
	state := map[string]int{}
	var way []string
	var visit func(string) bool
	visit = func(at string) bool {
		way = append(way, at)
		state[at] = open
		for _, to := range next[at] {
			if state[to] == open {
				way = way[slices.Index(way, to):]
				return true
			}
			if state[to] != done && visit(to) {
				return true
			}
		}
		state[at] = done
		way = way[:len(way)-1]
		return false
	}
	for _, from := range sortedKeys(next) {
		if state[from] != done && visit(from) {
			return way
		}
	}
	return nil
}

// LoopFault says that definitions would lead back to themselves.
func LoopFault(names []string) string {
	const most = 10
	shown := slices.Clone(names)
	if len(names) > most {
		shown = append(shown[:most-1], fmt.Sprintf("%d more", len(names)-most+1))
	}
	return "circular reference: " + strings.Join(append(shown, names[0]), " → ")
}
