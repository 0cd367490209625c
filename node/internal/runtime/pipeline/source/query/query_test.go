package query

import "testing"

func TestOnlyAWholeTableIsCurrent(t *testing.T) {
	t.Parallel()
	for sql, want := range map[string]bool{
		"SELECT sku, 'where (' AS note FROM prices ORDER BY sku":         true,
		"SELECT * FROM orders WHERE changed > now() - interval '1 hour'": false,
		"SELECT * FROM orders WHERE day = CURRENT_DATE":                  false,
		"SELECT * FROM orders ORDER BY id DESC LIMIT 100":                false,
		"SELECT * FROM next_orders()":                                    false,
		"DELETE FROM outbox RETURNING *":                                 false,
	} {
		if got := New(Options{SQL: sql}).IsCurrent; got != want {
			t.Errorf("%s: got %t, want %t", sql, got, want)
		}
	}
}
