package odb

import (
	"encoding/json"
	"errors"
	"fmt"
)

// JSON is any JSON value, written canonically: keys sorted, no blanks, numbers with the
// digits that they were given. Empty is no value, as null is.
type JSON string

// What a value may be, so that a file with it can be read back.
const (
	maxJSON      = 64 << 10 // bytes
	maxJSONParts = 5000     // texts, numbers, lists and so on
	maxJSONDeep  = maxDocumentDeep - 10
)

// Raw returns the value for what takes bytes; nil when there is none.
func (j JSON) Raw() json.RawMessage {
	if j == "" {
		return nil
	}
	return json.RawMessage(j)
}

// MarshalJSON writes the value itself.
func (j JSON) MarshalJSON() ([]byte, error) {
	if j == "" {
		return []byte("null"), nil
	}
	return []byte(j), nil
}

// UnmarshalJSON reads any value of a bounded size.
func (j *JSON) UnmarshalJSON(b []byte) error {
	trees, err := readJSON(string(b))
	if err != nil {
		return err
	}
	if len(trees) != 1 {
		return errors.New("expected exactly one JSON value")
	}
	*j, err = newJSON(trees[0])
	return err
}

// newJSON makes a value of a parsed one, with numbers as [json.Number].
func newJSON(tree any) (JSON, error) {
	if tree == nil {
		return "", nil
	}
	parts := 0
	if err := countJSON(tree, 0, &parts); err != nil {
		return "", err
	}
	text, err := marshalPlain(tree)
	if err != nil {
		return "", err
	}
	if len(text) > maxJSON {
		return "", fmt.Errorf("is too large: %d bytes, the limit is %d", len(text), maxJSON)
	}
	return JSON(text), nil
}

func countJSON(tree any, depth int, parts *int) error {
	*parts++
	if *parts > maxJSONParts {
		return fmt.Errorf("contains more than %d values", maxJSONParts)
	}
	if depth > maxJSONDeep {
		return fmt.Errorf("is nested more than %d levels deep", maxJSONDeep)
	}
	switch v := tree.(type) {
	case map[string]any:
		for _, x := range v {
			if err := countJSON(x, depth+1, parts); err != nil {
				return err
			}
		}
	case []any:
		for _, x := range v {
			if err := countJSON(x, depth+1, parts); err != nil {
				return err
			}
		}
	}
	return nil
}
