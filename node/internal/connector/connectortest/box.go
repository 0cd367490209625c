// Package connectortest tests protocols as a node runs them: through the definitions,
// operations and health of a manager of connections.
package connectortest

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Box is a manager with what it needs, and everything it said.
type Box struct {
	*outgoing.Manager
	Vault   Vault
	Log     *testkit.Buffer
	Metrics *prometheus.Registry

	T testing.TB
}

// Vault opens secrets: env:NAME is the text under NAME; one in clear is itself.
type Vault map[string]string

// Open implements [outgoing.Secrets].
func (v Vault) Open(kind, name, pointer string, s odb.Secret) (string, error) {
	if s.Clear() != "" {
		return s.Clear(), nil
	}
	text, ok := v[strings.TrimPrefix(s.Ref(), "env:")]
	if !ok {
		return "", fmt.Errorf("open %s/%s%s: the environment has no such variable", kind, name, pointer)
	}
	return text, nil
}

// Present puts the vault's text of that name into X-Key.
func (v Vault) Present(name string) (func(*http.Request) error, error) {
	key, ok := v[name]
	if !ok {
		return nil, fmt.Errorf("there is no security definition %s", name)
	}
	return func(r *http.Request) error {
		r.Header.Set("X-Key", key)
		return nil
	}, nil
}

// NTLM returns the entry "ntlm:NAME", which has the form USER:PASSWORD.
func (v Vault) NTLM(name string) func() (user, password string, err error) {
	user, password, ok := strings.Cut(v["ntlm:"+name], ":")
	if !ok {
		return nil
	}
	return func() (string, string, error) { return user, password, nil }
}

// Has reports whether the vault has a token for the security definition: an entry "oauth2:NAME".
func (v Vault) Has(name string) bool { return v["oauth2:"+name] != "" }

// Token returns the entry "oauth2:NAME", or, once that was rejected, "oauth2:NAME:next" if it exists.
func (v Vault) Token(_ context.Context, name, rejected string) (string, error) {
	if next := v["oauth2:"+name+":next"]; next != "" && rejected != "" {
		return next, nil
	}
	return v["oauth2:"+name], nil
}

// New returns a manager of the connectors without definitions. It ends with the test.
func New(t testing.TB, connectors ...connector.Connector) *Box {
	t.Helper()
	if err := connector.Declare(connectors); err != nil {
		t.Fatal(err)
	}
	b := &Box{T: t, Vault: Vault{}, Log: &testkit.Buffer{}, Metrics: prometheus.NewRegistry()}
	m, err := outgoing.New(outgoing.Config{
		Node: "node-1", Secrets: b.Vault, Credentials: b.Vault, Tokens: b.Vault, Connectors: connectors, Registerer: b.Metrics,
		Log: slog.New(slog.NewTextHandler(b.Log, &slog.HandlerOptions{Level: slog.LevelDebug})),
	})
	if err != nil {
		t.Fatal(err)
	}
	b.Manager = m
	t.Cleanup(func() {
		if err := m.Close(); err != nil {
			t.Error(err)
		}
		if t.Failed() {
			t.Log(b.Log.String())
		}
	})
	return b
}

// Start runs the manager's worker until the test ends.
func (b *Box) Start() {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- b.Run(ctx) }()
	b.T.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			b.T.Error(err)
		}
	})
}

// Specs are definitions by name: outgoing ones, or "security/NAME".
type Specs map[string]string

// Put puts definitions into force and wants no problem.
func (b *Box) Put(defs Specs) {
	b.T.Helper()
	if problems := b.Apply(context.Background(), Snapshot(b.T, defs)); len(problems) > 0 {
		b.T.Fatalf("problems: %+v", problems)
	}
}

// Snapshot is a configuration of definitions.
func Snapshot(t testing.TB, defs Specs) *odb.Snapshot {
	t.Helper()
	var all []odb.Definition
	for _, name := range slices.Sorted(maps.Keys(defs)) {
		kind, plain, ok := strings.Cut(name, "/")
		if !ok {
			kind, plain = "outgoing", name
		}
		all = append(all, odb.Definition{ID: name, Kind: kind, Name: plain, Version: 1, Spec: json.RawMessage(defs[name])})
	}
	snap, err := odb.NewSnapshot(1, all)
	if err != nil {
		t.Fatal(err)
	}
	return snap
}

// Do runs a host operation as a service would, with JSON in and out.
func (b *Box) Do(ctx context.Context, name, args string) (string, *service.Error) {
	b.T.Helper()
	run := b.Operations()[name]
	if run == nil {
		b.T.Fatalf("no connector has the operation %s", name)
	}
	result, err := run(ctx, &service.Call{CID: "cid-12345"}, json.RawMessage(args))
	if err != nil {
		return "", service.AsError(err)
	}
	if raw, ok := result.(json.RawMessage); ok {
		if !json.Valid(raw) {
			b.T.Errorf("%s gave what is no JSON: %s", name, raw)
		}
		return string(raw), nil
	}
	text, err := json.Marshal(result)
	if err != nil {
		b.T.Error(err)
	}
	return string(text), nil
}

// Must runs an operation that has to succeed.
func (b *Box) Must(name, args string) string {
	b.T.Helper()
	out, err := b.Do(context.Background(), name, args)
	if err != nil {
		b.T.Fatalf("%s %s: %v", name, args, err)
	}
	return out
}

// Refused runs an operation that has to fail with code and a message with part.
func (b *Box) Refused(name, args, code, part string) *service.Error {
	b.T.Helper()
	out, err := b.Do(context.Background(), name, args)
	if err == nil {
		b.T.Fatalf("%s %s = %s, want the error %s", name, args, out, code)
	}
	if err.Code != code || !strings.Contains(err.Message, part) {
		b.T.Fatalf("%s %s: %v (%v), want %s with %q", name, args, err, err.Details, code, part)
	}
	return err
}

// Bench runs an operation over and over.
func (b *Box) Bench(bench *testing.B, name, args string) {
	bench.Helper()
	run, call := b.Operations()[name], &service.Call{CID: "cid-12345"}
	bench.ReportAllocs()
	for bench.Loop() {
		if _, err := run(context.Background(), call, json.RawMessage(args)); err != nil {
			bench.Fatal(err)
		}
	}
}

// Detail returns one of the details of an error as text.
func Detail(err *service.Error, key string) string {
	details, _ := err.Details.(map[string]any)
	if details[key] == nil {
		return ""
	}
	return fmt.Sprint(details[key])
}

// HealthOf returns the health of one connection.
func (b *Box) HealthOf(name string) outgoing.Health {
	b.T.Helper()
	for _, h := range b.Health() {
		if h.Name == name {
			return h
		}
	}
	b.T.Fatalf("there is no health of %s in %+v", name, b.Health())
	return outgoing.Health{}
}

// Becomes waits for a state of a connection.
func (b *Box) Becomes(name string, want outgoing.State) {
	b.T.Helper()
	testkit.Succeeds(b.T, func() error {
		if h := b.HealthOf(name); h.State != want {
			return fmt.Errorf("%s is %s (%s), want %s", name, h.State, h.LastError, want)
		}
		return nil
	})
}

// Quote writes s as a JSON string.
func Quote(s string) string {
	text, _ := json.Marshal(s) //nolint:errcheck // every text can be JSON
	return string(text)
}
