package mcp

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"signalbox.internal/node/service"
)

func TestReadOnlyOperations(t *testing.T) {
	t.Parallel()
	for call, want := range map[string]bool{
		`kv.get {}`:                                             true,
		`kv.set {}`:                                             false,
		`added.later {}`:                                        false,
		`http.request {"method":"GET"}`:                         true,
		`http.request {}`:                                       true,
		`http.request {"json":1}`:                               false,
		`http.request {"method":"DELETE"}`:                      false,
		`http.request []`:                                       false,
		`redis.command {"command":"hgetall"}`:                   true,
		`redis.command {"command":"GETDEL"}`:                    false,
		`redis.command {"command":7}`:                           false,
		`redis.pipeline {"commands":[["GET","a"]]}`:             true,
		`redis.pipeline {"commands":[["GET","a"],["DEL","a"]]}`: false,
		`redis.pipeline {"commands":[[]]}`:                      false,
	} {
		name, args, _ := strings.Cut(call, " ")
		ran := false
		all := map[string]service.Operation{name: func(context.Context, *service.Call, json.RawMessage) (any, error) {
			ran = true
			return true, nil
		}}
		if op := ReadOnlyOperations(all)[name]; op != nil {
			_, _ = op(t.Context(), &service.Call{}, json.RawMessage(args))
		}
		if ran != want {
			t.Errorf("%s: ran=%t, want %t", call, ran, want)
		}
	}
}
