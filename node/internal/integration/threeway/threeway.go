// Package threeway merges two versions of an integration that have a common origin, setting by setting. It neither
// validates the result nor performs I/O.
package threeway

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/integrationapi"
)

// Version is everything that a merge compares.
type Version struct {
	Model   model.Model
	Trigger string            // the name of the channel or job
	Files   map[string]string // those that were not generated
}

// The keys of a tree that are not part of the model.
const (
	triggerKey = "trigger"
	filesKey   = "files"
)

type object = map[string]any

type merger struct {
	answers   integrationapi.Answers
	hasOrigin bool
	conflicts []integrationapi.Conflict
}

// Merge applies the changes from origin to proposed to current. Without an origin, every difference is a conflict.
// A conflict without an answer gets the proposed value.
func Merge(origin *Version, proposed, current Version, answers integrationapi.Answers) (Version, []integrationapi.Conflict, error) {
	m := &merger{answers: answers, hasOrigin: origin != nil, conflicts: []integrationapi.Conflict{}}
	if origin == nil {
		origin = &current // it only identifies the elements of lists
	}
	var trees [3]any
	for i, v := range []Version{*origin, proposed, current} {
		tree, err := treeOf(v)
		if err != nil {
			return Version{}, nil, err
		}
		trees[i] = tree
	}
	merged, _ := m.merge(place{}, trees[0], trees[1], trees[2]).(object)
	result, err := versionOf(merged)
	return result, m.conflicts, err
}

// Unanswered returns the IDs of the conflicts that need an answer.
func Unanswered(conflicts []integrationapi.Conflict) (ids []string) {
	for _, c := range conflicts {
		if c.Answer == "" {
			ids = append(ids, c.ID)
		}
	}
	return ids
}

func treeOf(v Version) (tree object, err error) {
	text, err := json.Marshal(v.Model)
	if err == nil {
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.UseNumber()
		err = decoder.Decode(&tree)
	}
	if err != nil {
		return nil, fmt.Errorf("compare the versions of %s: %w", v.Model.Name, err)
	}
	files := object{}
	for path, content := range v.Files {
		files[path] = content
	}
	tree[triggerKey], tree[filesKey] = v.Trigger, files
	return tree, nil
}

func versionOf(tree object) (Version, error) {
	v := Version{Files: map[string]string{}}
	v.Trigger, _ = tree[triggerKey].(string)
	files, _ := tree[filesKey].(object)
	for path, content := range files {
		v.Files[path], _ = content.(string)
	}
	delete(tree, triggerKey)
	delete(tree, filesKey)
	text, err := json.Marshal(tree)
	if err == nil {
		err = json.Unmarshal(text, &v.Model)
	}
	if v.Model.Targets == nil {
		v.Model.Targets = []model.Target{}
	}
	return v, err
}

// merge returns one value of the result. nil stands for an absent one.
func (m *merger) merge(at place, origin, proposed, current any) any {
	switch {
	case reflect.DeepEqual(proposed, current):
		return current
	case m.hasOrigin && reflect.DeepEqual(origin, proposed):
		return current
	case m.hasOrigin && reflect.DeepEqual(origin, current):
		return proposed
	case at.isList():
		return m.mergeList(at, listOf(origin), listOf(proposed), listOf(current))
	case at.hasMembers(proposed, current):
		return m.mergeObject(at, objectOf(origin), objectOf(proposed), objectOf(current))
	case m.takes(at, proposed, current):
		return proposed
	}
	return current
}

func (m *merger) mergeObject(at place, origin, proposed, current object) any {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(proposed)), maps.Keys(current))
	slices.Sort(keys)
	merged := object{}
	for _, key := range slices.Compact(keys) {
		if value := m.merge(at.member(key), origin[key], proposed[key], current[key]); value != nil {
			merged[key] = value
		}
	}
	if len(merged) == 0 && (proposed == nil || current == nil) {
		return nil
	}
	return merged
}

// takes records a conflict, and reports whether the result has the proposed value.
func (m *merger) takes(at place, proposed, current any) bool {
	c := at.conflict()
	c.Proposed, c.Current = at.text(proposed), at.text(current)
	for _, id := range []string{"all", c.ID} {
		switch {
		case slices.Contains(m.answers.Keep, id):
			c.Answer = integrationapi.AnswerKeep
		case slices.Contains(m.answers.Take, id):
			c.Answer = integrationapi.AnswerTake
		}
	}
	m.conflicts = append(m.conflicts, c)
	return c.Answer != integrationapi.AnswerKeep
}

func objectOf(value any) object {
	o, _ := value.(object)
	return o
}

func listOf(value any) []any {
	list, _ := value.([]any)
	return list
}

func textOf(value any) string {
	text, _ := value.(string)
	return text
}

func jsonOf(value any) string {
	text, _ := json.Marshal(value) //nolint:errcheck,errchkjson // it was decoded from JSON
	return string(text)
}
