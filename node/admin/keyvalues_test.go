package admin_test

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/runtime/state/stateadmin"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/stateapi"
	"signalbox.internal/odb"
)

// keyValues is a store that only lives in a test.
type keyValues struct {
	stateadmin.KeyValues
	mu     sync.Mutex
	values map[string]json.RawMessage
}

func (s *keyValues) List(_ context.Context, prefix, after string, limit int) (stateapi.KeyValues, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := stateapi.KeyValues{Items: []stateapi.KeyValue{}}
	for _, key := range slices.Sorted(maps.Keys(s.values)) {
		if key <= after || !strings.HasPrefix(key, prefix) {
			continue
		}
		if len(out.Items) == limit {
			out.Next = out.Items[limit-1].Key
			break
		}
		out.Items = append(out.Items, stateapi.KeyValue{Key: key, Type: "value", Size: int64(len(s.values[key]))})
	}
	return out, nil
}

func (s *keyValues) Show(_ context.Context, key string) (stateapi.KeyValue, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	v, ok := s.values[key]
	if !ok {
		return stateapi.KeyValue{}, odb.Errorf(odb.NotFound, "read value", key, "there is none")
	}
	return stateapi.KeyValue{Key: key, Type: "value", Value: v, Size: int64(len(v))}, nil
}

func (s *keyValues) Put(_ context.Context, key string, in stateapi.SetKeyValue) (stateapi.KeyValue, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, there := s.values[key]; there && in.Absent {
		return stateapi.KeyValue{}, odb.Errorf(odb.Conflict, "store value", key, "something is there")
	}
	if s.values == nil {
		s.values = map[string]json.RawMessage{}
	}
	s.values[key] = in.Value
	return stateapi.KeyValue{Key: key, Type: "value", Value: in.Value, Size: int64(len(in.Value))}, nil
}

func (s *keyValues) Remove(_ context.Context, key string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, ok := s.values[key]; !ok {
		return odb.Errorf(odb.NotFound, "delete value", key, "there is none")
	}
	delete(s.values, key)
	return nil
}

// keyValueCalls calls what concerns the key/value store.
func keyValueCalls(t *testing.T, c *client.Client) {
	t.Helper()
	ctx := t.Context()
	const key = "orders:last id?"
	if v := must2(c.Call(ctx, stateapi.PutKeyValue, stateapi.PutKeyValueInput{Key: key, Body: stateapi.SetKeyValue{Value: json.RawMessage("12345678901234567890")}}))(t); v.Key != key {
		t.Errorf("stored is %+v", v)
	}
	if v := must2(c.Call(ctx, stateapi.ShowKeyValue, stateapi.Key{Key: key}))(t); string(v.Value) != "12345678901234567890" {
		t.Errorf("the value is %+v", v)
	}
	if l := must2(c.Call(ctx, stateapi.ListKeyValues, stateapi.ListKeyValuesInput{Prefix: "orders:", Limit: 5}))(t); len(l.Items) != 1 || l.Items[0].Key != key {
		t.Errorf("the entries are %+v", l)
	}
	_, err := c.Call(ctx, stateapi.PutKeyValue, stateapi.PutKeyValueInput{Key: key, Body: stateapi.SetKeyValue{Value: json.RawMessage("1"), Absent: true}})
	problemOf(t, err, http.StatusConflict)
	must(t, c.Do(ctx, stateapi.DeleteKeyValue, stateapi.Key{Key: key}))
	problemOf(t, c.Do(ctx, stateapi.DeleteKeyValue, stateapi.Key{Key: key}), http.StatusNotFound)
}

// Whoever changes a value is in the audit log, with the key and never the value.
func TestKeyValuesAreAudited(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	c := r.as(t, odb.Operator)
	must2(c.Call(t.Context(), stateapi.PutKeyValue, stateapi.PutKeyValueInput{Key: "customer/7?", Body: stateapi.SetKeyValue{Value: json.RawMessage(`"Ada Example"`)}}))(t)
	must(t, c.Do(t.Context(), stateapi.DeleteKeyValue, stateapi.Key{Key: "customer/7?"}))
	entries := must2(r.as(t, odb.Admin).Call(t.Context(), auditapi.ListAudit, auditapi.ListAuditInput{Subject: "kv/customer/7?"}))(t).Items
	if len(entries) != 2 || entries[0].Action != "deleteKeyValue" || entries[1].Action != "putKeyValue" || entries[1].Actor != "operator" {
		t.Errorf("the entries are %+v", entries)
	}
	if strings.Contains(r.log.String(), "Ada Example") {
		t.Error("the log has the value")
	}
}
