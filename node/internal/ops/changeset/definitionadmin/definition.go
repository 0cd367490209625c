package definitionadmin

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/odb"
)

func (h Handlers) listKinds(c *endpoint.Call, _ wire.None) (api.List[definitionapi.Kind], error) {
	snap, err := c.Readable()
	if err != nil {
		return api.List[definitionapi.Kind]{}, err
	}
	var items []definitionapi.Kind
	for _, k := range odb.Kinds() {
		kind, err := kindOf(k, snap)
		if err != nil {
			return api.List[definitionapi.Kind]{}, err
		}
		items = append(items, kind)
	}
	return api.List[definitionapi.Kind]{Items: items}, nil
}

func (h Handlers) showKind(c *endpoint.Call, in definitionapi.ShowKindInput) (definitionapi.Kind, error) {
	k, ok := odb.KindNamed(in.Kind)
	if !ok {
		return definitionapi.Kind{}, odb.UnknownKind(in.Kind)
	}
	snap, err := c.Readable()
	if err != nil {
		return definitionapi.Kind{}, err
	}
	return kindOf(k, snap)
}

func kindOf(k odb.Kind, snap *odb.Snapshot) (definitionapi.Kind, error) {
	schema, err := endpoint.Marshal(odb.Schema(k))
	return definitionapi.Kind{
		Name: k.Name, Title: k.Title, Help: k.Help, Fields: odb.Fields(k.New()),
		Schema: schema, Count: len(snap.List(k.Name)), Fixed: k.Fixed, Pings: k.Pings,
	}, err
}

// listDefinitions answers one page.
func (h Handlers) listDefinitions(c *endpoint.Call, in definitionapi.ListDefinitionsInput) (api.List[odb.Definition], error) {
	sort, limit := cmp.Or(in.Sort, "name"), int(in.Limit)
	order, err := sortedBy(sort)
	if err != nil {
		return api.List[odb.Definition]{}, err
	}
	after, err := readCursor(in.After, sort)
	if err != nil {
		return api.List[odb.Definition]{}, err
	}
	snap, err := c.Readable()
	if err != nil {
		return api.List[odb.Definition]{}, err
	}
	items := matching(snap.List(in.Kind), strings.ToLower(in.Q))
	slices.SortFunc(items, order)
	if after != nil {
		from, _ := slices.BinarySearchFunc(items, *after, func(d, cursor odb.Definition) int {
			if order(d, cursor) <= 0 {
				return -1
			}
			return 1
		})
		items = items[from:]
	}
	page := api.List[odb.Definition]{Items: items}
	if len(items) > limit {
		page.Items = items[:limit]
		page.Next = writeCursor(items[limit-1], sort)
	}
	for i, d := range page.Items {
		page.Items[i] = d.Public()
	}
	return page, nil
}

// sortedBy returns the order that ?sort= names.
func sortedBy(name string) (func(a, b odb.Definition) int, error) {
	field, down := strings.CutPrefix(name, "-")
	byName := func(a, b odb.Definition) int { return cmp.Compare(a.Name, b.Name) }
	orders := map[string]func(a, b odb.Definition) int{
		"name":    byName,
		"version": func(a, b odb.Definition) int { return cmp.Or(cmp.Compare(a.Version, b.Version), byName(a, b)) },
		"updated": func(a, b odb.Definition) int { return cmp.Or(a.Updated.Compare(b.Updated), byName(a, b)) },
	}
	order, ok := orders[field]
	if !ok {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid sort %.40q; expected name, version or updated, with a - prefix for descending order", name)
	}
	if down {
		return func(a, b odb.Definition) int { return order(b, a) }, nil
	}
	return order, nil
}

// cursor is the place in a list after which a page begins.
type cursor struct {
	Sort string         `json:"s"`
	Last odb.Definition `json:"l"` // only what orders are made of
}

func writeCursor(d odb.Definition, sort string) string {
	text, err := json.Marshal(cursor{sort, odb.Definition{Name: d.Name, Version: d.Version, Updated: d.Updated}})
	if err != nil {
		return ""
	}
	return base64.RawURLEncoding.EncodeToString(text)
}

func readCursor(text, sort string) (*odb.Definition, error) {
	if text == "" {
		return nil, nil
	}
	var cur cursor
	decoded, err := base64.RawURLEncoding.DecodeString(text)
	if err == nil {
		err = json.Unmarshal(decoded, &cur)
	}
	if err != nil || cur.Sort != sort {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "after must be the next value from a list with the same sort order")
	}
	return &cur.Last, nil
}

// matching returns the definitions that have text in their name or in a value of
// their spec; sealed secrets are not searched.
func matching(defs []odb.Definition, text string) []odb.Definition {
	out := make([]odb.Definition, 0, len(defs))
	for _, d := range defs {
		if text == "" || strings.Contains(strings.ToLower(d.Name), text) || inSpec(d.Spec, text) {
			out = append(out, d)
		}
	}
	return out
}

func inSpec(spec json.RawMessage, text string) bool {
	if !strings.Contains(strings.ToLower(string(spec)), jsonText(text)) {
		return false // spares decoding most of them
	}
	var tree any
	return json.Unmarshal(spec, &tree) == nil && inValue(tree, text)
}

// jsonText is text as it stands inside a JSON string.
func jsonText(text string) string {
	b, err := endpoint.Marshal(text)
	if err != nil {
		return text
	}
	return strings.TrimSuffix(strings.TrimPrefix(strings.TrimSpace(string(b)), `"`), `"`)
}

func inValue(value any, text string) bool {
	switch v := value.(type) {
	case string:
		return !strings.HasPrefix(v, "sealed:") && strings.Contains(strings.ToLower(v), text)
	case []any:
		return slices.ContainsFunc(v, func(x any) bool { return inValue(x, text) })
	case map[string]any:
		for _, x := range v {
			if inValue(x, text) {
				return true
			}
		}
	}
	return false
}

func (h Handlers) showDefinition(c *endpoint.Call, in definitionapi.Key) (odb.Definition, error) {
	_, def, err := c.Find(in.Kind, in.Name)
	if err != nil {
		return odb.Definition{}, err
	}
	c.Writer.Header().Set("ETag", changeset.ETag(def.Version))
	return def.Public(), nil
}

// showReferences lists what refers to a definition, with the places.
func (h Handlers) showReferences(c *endpoint.Call, in definitionapi.Key) (api.List[api.Reference], error) {
	snap, def, err := c.Find(in.Kind, in.Name)
	if snap == nil {
		return api.List[api.Reference]{}, err
	}
	inCode := h.Changes.Code.NamedInCode(snap, in.Kind, odb.CleanName(in.Name))
	switch {
	case err == nil:
		return api.List[api.Reference]{Items: append(changeset.References(snap, def.Kind, def.Name), inCode...)}, nil
	case len(inCode) > 0: // code can use a definition that does not exist
		return api.List[api.Reference]{Items: inCode}, nil
	}
	return api.List[api.Reference]{}, err
}
