package yamltree

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// maxExpansion limits the bytes that the aliases of one document stand for.
const maxExpansion = 4 << 20

const unsupportedTag = "the only supported tag is !!str; put quotes around a value that starts with !"

// Read is [Parse] and [Document.Value].
func Read(text string, o Options) (any, error) {
	d, err := Parse(text, o)
	if err != nil {
		return nil, err
	}
	return d.Value()
}

// Value returns the content of the document, or nil if it is empty. Numbers retain their digits,
// so that 1.0 stays 1.0 and nothing is rounded. What JSON would not accept as a number is a string.
func (d *Document) Value() (any, error) {
	if d.root == nil {
		return nil, nil
	}
	c := converter{Document: d}
	return c.value(d.root, 0)
}

type converter struct {
	*Document
	aliases  []*yaml.Node // those that are being expanded, outermost first
	expanded int          // bytes
}

func (c *converter) value(n *yaml.Node, depth int) (any, error) {
	if len(c.aliases) > 0 {
		c.expanded += len(n.Value) + 2
	}
	isString := n.Kind == yaml.ScalarNode && n.Tag == "!!str"
	switch {
	case c.expanded > maxExpansion:
		return nil, c.errorAt(n, "the document exceeds %d bytes when its aliases are expanded", maxExpansion)
	case depth > MaxDepth:
		return nil, c.errorAt(n, "%v", ErrTooDeep)
	case isTagged(n) && !isString && !c.options.Extended:
		return nil, c.errorAt(n, unsupportedTag)
	}
	switch n.Kind {
	case yaml.AliasNode:
		return c.alias(n, depth)
	case yaml.SequenceNode:
		return c.list(n, depth)
	case yaml.MappingNode:
		return c.object(n, depth)
	default:
		return c.scalar(n)
	}
}

// isTagged includes the tag "!", which the parser does not mark.
func isTagged(n *yaml.Node) bool { return n.Style&yaml.TaggedStyle != 0 || n.Tag == "!" }

func (c *converter) alias(n *yaml.Node, depth int) (any, error) {
	if slices.Contains(c.aliases, n) {
		return nil, c.errorAt(n, "alias %.60q refers to a value that contains it", n.Value)
	}
	c.aliases = append(c.aliases, n)
	value, err := c.value(n.Alias, depth)
	c.aliases = c.aliases[:len(c.aliases)-1]
	return value, err
}

func (c *converter) list(n *yaml.Node, depth int) (any, error) {
	out := make([]any, len(n.Content))
	for i, item := range n.Content {
		var err error
		if out[i], err = c.value(item, depth+1); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func (c *converter) object(n *yaml.Node, depth int) (any, error) {
	out := map[string]any{}
	seen := map[string]*yaml.Node{}
	for pair := range slices.Chunk(n.Content, 2) {
		if n.Style&yaml.FlowStyle != 0 {
			pair = splitTightPair(pair)
		}
		at := pair[0]
		key, err := c.key(at, depth)
		if err != nil {
			return nil, err
		}
		if first := seen[key]; first != nil {
			return nil, c.errorAt(at, "mapping key %.60q already defined at line %d, column %d", key, c.options.Line+first.Line, first.Column)
		}
		seen[key] = at
		value, err := c.value(pair[1], depth+1)
		switch {
		case err != nil:
			return nil, err
		case at.Tag != "!!merge":
			out[key] = value
		case !c.options.Extended:
			return nil, c.errorAt(at, "merge keys (<<) are not supported")
		case !merge(out, value):
			return nil, c.errorAt(at, "a merge key (<<) requires an object or a list of objects")
		}
	}
	return out, nil
}

// merge copies an object, or each object of a list, over the keys that out has so far.
func merge(out map[string]any, value any) bool {
	sources, ok := value.([]any)
	if !ok {
		sources = []any{value}
	}
	for _, source := range sources {
		fields, ok := source.(map[string]any)
		if !ok {
			return false
		}
		maps.Copy(out, fields)
	}
	return true
}

func (c *converter) key(n *yaml.Node, depth int) (string, error) {
	value, err := c.value(n, depth+1)
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	switch {
	case err != nil:
		return "", err
	case n.Kind != yaml.ScalarNode:
		return "", c.errorAt(n, "a key must be a string")
	case c.options.Extended:
		return Text(value), nil
	}
	return c.text(n), nil
}

func (c *converter) text(n *yaml.Node) string {
	if c.masked {
		return unmask(n)
	}
	return n.Value
}

func (c *converter) scalar(n *yaml.Node) (any, error) {
	text := c.text(n)
	switch {
	case isTagged(n) && slices.Contains([]string{"!!int", "!!float", "!!bool", "!!null", "!!timestamp"}, n.Tag):
		var value any
		if n.Decode(&value) != nil {
			return nil, c.errorAt(n, "the value does not match its tag %s", n.Tag)
		}
		return value, nil
	case n.Style != 0:
		return text, nil
	case n.Tag == "!!null":
		return nil, nil
	case n.Tag == "!!bool":
		return strings.EqualFold(text, "true"), nil
	case c.options.Extended:
		return extendedNumber(text), nil
	case isJSONNumber(text):
		return json.Number(text), nil
	}
	return text, nil
}
