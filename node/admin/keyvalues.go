package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

// keyValueRoutes are for operators and up: values may be customers' data.
func (a *API) keyValueRoutes() []route {
	one := "/kv/{key}"
	return []route{
		{
			method: http.MethodGet, path: "/kv", role: odb.Operator, id: "listKeyValues", answer: api.KeyValues{}, handle: a.listKeyValues,
			summary: "List key/value store entries in key order, without their values. Paginated.",
			query: []param{
				{"prefix", "string", "filter by key prefix", false},
				{"limit", "integer", "maximum number of results; default 100, at most 1000", false},
				{"after", "string", "next from the previous page", false},
			},
		},
		{method: http.MethodGet, path: one, role: odb.Operator, id: "showKeyValue", summary: "Get a key/value store entry and its value.", answer: api.KeyValue{}, handle: a.showKeyValue},
		{method: http.MethodPut, path: one, effect: mutating, role: odb.Operator, id: "putKeyValue", limit: 4 * smallBody, summary: "Store a value under a key. Returns a conflict if the condition in the absent field or the was field is not met.", body: api.SetKeyValue{}, answer: api.KeyValue{}, handle: a.putKeyValue},
		{method: http.MethodDelete, path: one, role: odb.Operator, id: "deleteKeyValue", summary: "Delete a key/value store entry: a value, list or hash.", handle: a.deleteKeyValue},
	}
}

func (a *API) listKeyValues(c *endpoint.Call) (any, error) {
	limit, err := pageLimit(c)
	if err != nil {
		return nil, err
	}
	q := c.URL.Query()
	return a.cfg.KeyValues.List(c.Context(), q.Get("prefix"), q.Get("after"), limit)
}

func (a *API) showKeyValue(c *endpoint.Call) (any, error) {
	return a.cfg.KeyValues.Show(c.Context(), c.Param("key"))
}

func (a *API) putKeyValue(c *endpoint.Call) (any, error) {
	in, err := decode[api.SetKeyValue](c)
	if err != nil {
		return nil, err
	}
	key := c.Param("key")
	out, err := a.cfg.KeyValues.Put(c.Context(), key, in)
	if err != nil {
		return nil, err
	}
	c.Audit("value stored", "key", key)
	return out, nil
}

func (a *API) deleteKeyValue(c *endpoint.Call) (any, error) {
	key := c.Param("key")
	if err := a.cfg.KeyValues.Remove(c.Context(), key); err != nil {
		return nil, err
	}
	c.Audit("entry deleted", "key", key)
	return nil, nil
}
