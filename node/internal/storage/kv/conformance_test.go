//go:build unix

package kv_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/internal/runtime/state"
	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/sdk/sdktest"
	"signalbox.internal/node/service"
)

// operations are the host operations behind ctx.kv.
type operations map[string]service.Operation

func operationsOf(s *kv.Store) operations { return state.New(state.Config{Redis: s}).Operations() }

// outcome runs an operation and returns its result as JSON, or the code of its error.
func (o operations) outcome(ctx context.Context, name, args string) string {
	result, err := o[name](ctx, &service.Call{}, json.RawMessage(args))
	if err != nil {
		return service.AsError(err).Code
	}
	text, _ := json.Marshal(result)
	return string(text)
}

func (o operations) want(t *testing.T, name, args, want string) {
	t.Helper()
	if got := o.outcome(t.Context(), name, args); got != want {
		t.Errorf("%s %.100s = %s, want %s", name, args, got, want)
	}
}

// The cases in testdata/conformance give the same results on everything that can be behind ctx.kv.
func TestConformance(t *testing.T) {
	t.Parallel()
	engine, err := quickjs.New(quickjs.Config{Log: slog.New(slog.DiscardHandler), LoadTimeout: testkit.Patience})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(engine.Close)
	suite := quickjs.Source{Name: "conformance", Hash: "1", Files: map[string][]byte{}}
	for _, name := range []string{"index.ts", "index.test.ts"} {
		if suite.Files["src/"+name], err = os.ReadFile(filepath.Join("testdata", "conformance", name)); err != nil {
			t.Fatal(err)
		}
	}
	t.Run("TypeScript fake", func(t *testing.T) {
		t.Parallel()
		report, err := engine.Test(t.Context(), suite, quickjs.TestOptions{Timeout: testkit.Patience})
		if err != nil || len(report.Tests) != 1 {
			t.Fatalf("%+v, %v", report, err)
		}
		if failure := report.Tests[0].Error; failure != nil {
			t.Error(failure.Message)
		}
	})
	for name, open := range map[string]func(*testing.T) operations{
		"Go fake": func(t *testing.T) operations { return operations(sdktest.State(t, "")) },
		"embedded on another node": func(t *testing.T) operations {
			_, followers := nodes(t, "n1", "n2")
			return operationsOf(followers[0])
		},
		"server": func(t *testing.T) operations {
			s, server := store(t, "test", nil), testservers.Redis(t, documentedUser(t)...)
			use(t, s, fmt.Sprintf(`{"addresses":[%q],%s}`, server.Address(), login))
			return operationsOf(s)
		},
		"cluster": func(t *testing.T) operations {
			s, servers := store(t, "test", nil), testservers.RedisCluster(t, documentedUser(t)...)
			use(t, s, fmt.Sprintf(`{"type":"cluster","addresses":[%q],%s}`, servers[0].Address(), login))
			return operationsOf(s)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, failure := range runSuite(t, engine, suite, open(t)) {
				t.Error(failure)
			}
		})
	}
}

func runSuite(t *testing.T, engine *quickjs.Engine, suite quickjs.Source, ops operations) (failures []string) {
	t.Helper()
	module, err := engine.Load(t.Context(), suite)
	if err != nil {
		t.Fatal(err)
	}
	prepared, err := service.Prepare(module)
	if err != nil {
		t.Fatal(err)
	}
	defer prepared.Release()
	registry := service.NewRegistry()
	defer registry.Close()
	if err := registry.Switch([]service.Binding{{Name: "conformance", From: prepared}}); err != nil {
		t.Fatal(err)
	}
	host, err := service.NewHost(ops)
	if err != nil {
		t.Fatal(err)
	}
	invoker := service.NewInvoker(service.Config{Registry: registry, Host: host, Timeout: testkit.Patience})
	out, err := invoker.Invoke(t.Context(), &service.Call{CID: "test", Service: "conformance", Input: []byte("null")})
	if err == nil {
		err = json.Unmarshal(out, &failures)
	}
	if err != nil {
		t.Fatal(err)
	}
	return failures
}

// A full Redis rejects only what needs more memory. The fakes have no memory limit.
func TestConformanceWhenFull(t *testing.T) {
	t.Parallel()
	for name, open := range map[string]func(*testing.T) (s *kv.Store, fill func()){
		"embedded": func(t *testing.T) (*kv.Store, func()) {
			s := openWith(t, func(cfg *kv.Config) { cfg.Memory = 64 << 10 })
			run(t, s)
			return s, func() {
				for i := 0; operationsOf(s).outcome(t.Context(), "kv.set", fmt.Sprintf(`{"key":"fill%d","value":1}`, i)) == "true"; i++ {
				}
			}
		},
		"server": func(t *testing.T) (*kv.Store, func()) {
			s, server := store(t, "test", nil), testservers.Redis(t)
			use(t, s, address(server))
			return s, func() { server.Say("CONFIG SET maxmemory 1") }
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, fill := open(t)
			ops := operationsOf(s)
			ops.want(t, "kv.push", `{"key":"l","values":[1,2,3]}`, "3")
			ops.want(t, "kv.setFields", `{"key":"h","fields":{"a":1,"b":2}}`, "null")
			ops.want(t, "kv.set", `{"key":"v","value":1}`, "true")
			fill()
			for _, step := range [][3]string{
				{"kv.set", `{"key":"new","value":1}`, "kv.full"},
				{"kv.set", `{"key":"v","value":"` + strings.Repeat("x", 1000) + `","was":1}`, "kv.full"},
				{"kv.increment", `{"key":"new","expires":"1h"}`, "kv.full"},
				{"kv.push", `{"key":"new","values":[1]}`, "kv.full"},
				{"kv.get", `{"key":"v"}`, `{"found":true,"value":1}`},
				{"kv.range", `{"key":"l"}`, "[1,2,3]"},
				{"kv.fields", `{"key":"h"}`, `{"a":1,"b":2}`},
				{"kv.keys", `{"prefix":"l"}`, `{"keys":["l"]}`},
				{"kv.expire", `{"key":"v","after":"1h"}`, "true"},
				{"kv.pop", `{"key":"l"}`, `{"found":true,"value":3}`},
				{"kv.trim", `{"key":"l","from":1}`, "null"},
				{"kv.deleteField", `{"key":"h","field":"a"}`, "true"},
				{"kv.delete", `{"key":"v"}`, "true"},
			} {
				ops.want(t, step[0], step[1], step[2])
			}
		})
	}
}
