package kv

import (
	"bytes"
	"context"
	"fmt"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/storage/kv/embedded"
)

// slowLink times out on calls that read more than two keys.
type slowLink struct{ data *embedded.Data }

func (l slowLink) Do(_ context.Context, commands ...[]string) (replies []any, err error) {
	if len(commands) > 8 {
		return nil, ErrUnavailable
	}
	for _, c := range commands {
		replies = append(replies, l.data.Do(c...))
	}
	return replies, nil
}

func (l slowLink) Keys(_ context.Context, prefix, after string, limit int) (keys []string, next string, err error) {
	if keys = l.data.Keys(prefix, after, limit); len(keys) == limit {
		next = keys[limit-1]
	}
	return keys, next, nil
}

func TestExportOverSlowLink(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		data, err := embedded.Open(embedded.Config{})
		if err != nil {
			t.Fatal(err)
		}
		const keys = 150
		for i := range keys {
			data.Do("SET", fmt.Sprint("kv:", i), "payload")
		}
		var log bytes.Buffer
		if err := exportFrom(t.Context(), slowLink{data}, data.Now, &log); err != nil {
			t.Fatal(err)
		}
		if got := bytes.Count(log.Bytes(), []byte("payload")); got != keys {
			t.Errorf("exported %d keys, want %d", got, keys)
		}
	})
}
