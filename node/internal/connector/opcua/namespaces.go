package opcua

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"
)

const (
	pinsKey     = "namespaces"
	pinsTimeout = 2 * time.Second // how long an unavailable ODB delays a subscription
)

// pinNamespaces binds each variable with a namespace index to the URI that the index first named. The
// URIs are stored on the node, for a restart without a quorum, and in the ODB, for a takeover.
func (s *subscriber) pinNamespaces(ctx context.Context, namespaces []string) {
	if !slices.ContainsFunc(s.variables, func(v variable) bool { return v.id.Namespace() > 0 }) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, pinsTimeout)
	defer cancel()
	known := s.queue.Notes()
	shared, err := s.loadPins(ctx)
	maps.Copy(known, shared)
	pins := s.applyPins(known, namespaces)
	s.queue.SetNotes(pins)
	if err == nil && s.cursor != nil && !maps.Equal(pins, shared) {
		var text []byte
		if text, err = json.Marshal(pins); err == nil {
			err = s.cursor.Save(ctx, map[string][]byte{pinsKey: text})
		}
	}
	if err != nil {
		s.link.host.Log().Warn("cannot share the server's namespace indexes with other nodes; use nsu= instead of ns=", "error", err)
	}
}

func (s *subscriber) loadPins(ctx context.Context) (pins map[string]string, err error) {
	if s.cursor == nil {
		return map[string]string{}, nil
	}
	entries, err := s.cursor.Load(ctx)
	if text := entries[pinsKey]; err == nil && text != nil {
		err = json.Unmarshal(text, &pins)
	}
	return pins, err
}

// applyPins redirects the variables whose index has changed its meaning, and returns the URIs to store.
// Another server, name or node ID starts without a URI.
func (s *subscriber) applyPins(known map[string]string, namespaces []string) map[string]string {
	pins := map[string]string{}
	s.renumbered = ""
	for i := range s.variables {
		v := &s.variables[i]
		index, current := int(v.id.Namespace()), ""
		if index == 0 {
			continue
		}
		if index < len(namespaces) {
			current = namespaces[index]
		}
		key := fmt.Sprintf("%.12x", sha256.Sum256([]byte(s.link.url()+"\n"+v.name+"\n"+v.text)))
		first := cmp.Or(known[key], current)
		if index == 1 && !slices.Contains(namespaces, first) { // the server's own URI often contains its host name
			first = cmp.Or(current, first)
		}
		pins[key], v.uri = first, ""
		if first != current {
			v.uri = first
			s.renumbered = cmp.Or(s.renumbered, fmt.Sprintf(
				"the server has renumbered its namespaces, so %s is read from its original one; replace ns=%d with nsu=%.200s", v.name, index, first))
		}
	}
	return pins
}
