package field

import "signalbox.internal/node/internal/runtime/pipeline/value"

var keyAndRows = value.NewShape("key", "rows")

// RowsByKey returns the results of a record for the mode replace, if its rows can have different keys. Each is
// {key, rows}. Each of keys has a result even without rows. A record with neither has an empty key, which its table rejects.
func RowsByKey(rows []any, columns []string, keys []any) []any {
	type result struct {
		key  *value.Object
		rows []any
	}
	var found []*result
	byKey, shape := map[string]*result{}, value.NewShape(columns...)
	resultOf := func(row any) *result {
		values := make([]any, len(columns))
		for i, name := range columns {
			values[i] = value.Or(value.Get(row, name), value.Null)
		}
		id := value.JSON(values)
		if byKey[id] == nil {
			byKey[id] = &result{shape.New(values), []any{}}
			found = append(found, byKey[id])
		}
		return byKey[id]
	}
	for _, key := range keys {
		resultOf(key)
	}
	for _, row := range rows {
		own := resultOf(row)
		own.rows = append(own.rows, row)
	}
	if found == nil {
		resultOf(nil)
	}
	results := make([]any, len(found))
	for i, own := range found {
		results[i] = keyAndRows.New([]any{own.key, own.rows})
	}
	return results
}
