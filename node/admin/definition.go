package admin

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/odb"
)

func (a *API) listKinds(c *endpoint.Call) (any, error) {
	snap, err := c.Readable()
	if err != nil {
		return nil, err
	}
	var items []api.Kind
	for _, k := range odb.Kinds() {
		kind, err := a.kindOf(c.Context(), k, snap)
		if err != nil {
			return nil, err
		}
		items = append(items, kind)
	}
	return api.List[api.Kind]{Items: items}, nil
}

func (a *API) showKind(c *endpoint.Call) (any, error) {
	k, ok := odb.KindNamed(c.Param("kind"))
	if !ok {
		return nil, odb.UnknownKind(c.Param("kind"))
	}
	snap, err := c.Readable()
	if err != nil {
		return nil, err
	}
	return a.kindOf(c.Context(), k, snap)
}

func (a *API) kindOf(ctx context.Context, k odb.Kind, snap *odb.Snapshot) (api.Kind, error) {
	schema, err := endpoint.Marshal(a.kindSchema(ctx, k))
	return api.Kind{
		Name: k.Name, Title: k.Title, Help: k.Help, Fields: odb.Fields(k.New()),
		Schema: schema, Count: len(snap.List(k.Name)), Fixed: k.Fixed, Pings: k.Pings,
	}, err
}

// listDefinitions answers one page.
func (a *API) listDefinitions(c *endpoint.Call) (any, error) {
	kind := c.Param("kind")
	if _, ok := odb.KindNamed(kind); !ok {
		return nil, odb.UnknownKind(kind)
	}
	limit, err := pageLimit(c)
	if err != nil {
		return nil, err
	}
	query := c.URL.Query()
	order, err := sortedBy(cmp.Or(query.Get("sort"), "name"))
	if err != nil {
		return nil, err
	}
	after, err := readCursor(query.Get("after"), cmp.Or(query.Get("sort"), "name"))
	if err != nil {
		return nil, err
	}
	snap, err := c.Readable()
	if err != nil {
		return nil, err
	}
	items := matching(snap.List(kind), strings.ToLower(query.Get("q")))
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
		page.Next = writeCursor(items[limit-1], cmp.Or(query.Get("sort"), "name"))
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

func (a *API) showDefinition(c *endpoint.Call) (any, error) {
	_, def, err := c.Find(c.Param("kind"), c.Param("name"))
	if err != nil {
		return nil, err
	}
	c.Writer.Header().Set("ETag", changeset.ETag(def.Version))
	return def.Public(), nil
}

// showReferences lists what refers to a definition, with the places.
func (a *API) showReferences(c *endpoint.Call) (any, error) {
	snap, def, err := c.Find(c.Param("kind"), c.Param("name"))
	if snap == nil {
		return nil, err
	}
	inCode := a.cfg.Changes.Code.NamedInCode(snap, c.Param("kind"), odb.CleanName(c.Param("name")))
	switch {
	case err == nil:
		return api.List[api.Reference]{Items: append(references(snap, def.Kind, def.Name), inCode...)}, nil
	case len(inCode) > 0: // code can use a definition that does not exist
		return api.List[api.Reference]{Items: inCode}, nil
	}
	return nil, err
}

// references lists what refers to a definition, with the places.
func references(snap *odb.Snapshot, kind, name string) []api.Reference {
	items := []api.Reference{}
	for _, d := range snap.Referrers(kind, name) {
		spec, ok := odb.Find[odb.Spec](snap, d.Kind, d.Name)
		if !ok {
			continue
		}
		for _, ref := range odb.Refs(spec) {
			if ref.Kind == kind && ref.Name == name {
				items = append(items, api.Reference{Kind: d.Kind, Name: d.Name, Pointer: ref.Pointer})
			}
		}
	}
	return items
}
