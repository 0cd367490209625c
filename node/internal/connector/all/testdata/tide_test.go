package all_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/internal/storage/level"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
)

func TestTide(t *testing.T) {
	if err := all.Declare(); err != nil {
		t.Fatal(err)
	}
	t.Run("definitions", func(t *testing.T) {
		types := odb.Fields(new(odb.OutgoingSpec))[0].Enum
		if !slices.Contains(types, "tide") {
			t.Errorf("the types of outgoing definitions are %q", types)
		}
		for kind, texts := range map[string][2]string{
			"outgoing": {`{"tide":{"depth":4,"harbour":"Gdynia"},"type":"tide","timeout":"5s"}`, `{"type":"tide","timeout":"5s","tide":{"harbour":"Gdynia"}}`},
			"channel": {
				`{"service":"s","attempts":2,"tide":{"station":"a"},"connection":"c","transport":"tide"}`,
				`{"transport":"tide","connection":"c","tide":{"station":"a"},"service":"s","attempts":2}`,
			},
		} {
			spec, err := odb.Decode(kind, []byte(texts[0]))
			if err != nil {
				t.Fatal(err)
			}
			if got, err := odb.Encode(spec); string(got) != texts[1] {
				t.Errorf("the stored form is %s, %v; want %s", got, err, texts[1])
			}
		}
	})
	t.Run("validation", func(t *testing.T) {
		for spec, want := range map[string]string{
			`{"type":"tide"}`: "/tide/harbour",
			`{"type":"tide","tide":{"harbour":"Atlantis"}}`:                                           "is under water",
			`{"type":"tide","tide":{"harbour":"Gdynia","depth":0}}`:                                   "/tide/depth",
			`{"type":"tide","tide":{"harbour":"x"},"url":"http:"}`:                                    "/url",
			`{"type":"tide","tide":{"harbour":"x"},"username":"a"}`:                                   "/tide/key: is required with username",
			`{"type":"tide","tide":{"harbour":"x"},"timeout":"0s"}`:                                   "/timeout: must be greater than 0",
			`{"type":"tide","tide":{"harbour":"x"},"tls":{"mode":"starttls"}}`:                        "tide has no STARTTLS",
			`{"type":"tide","tide":{"harbor":"x"}}`:                                                   "unknown field",
			`{"type":"folder","tide":{"harbour":"x"}}`:                                                "tide applies only when type is tide",
			`{"transport":"tide","service":"s","connection":"c"}`:                                     "/tide/station",
			`{"transport":"tide","service":"s","tide":{"station":"a"}}`:                               "/connection",
			`{"transport":"tide","service":"s","connection":"c","tide":{"station":"a"},"body":"csv"}`: "/body: must be auto",
		} {
			kind := "outgoing"
			if strings.Contains(spec, "transport") {
				kind = "channel"
			}
			if _, err := odb.Decode(kind, []byte(spec)); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %v, want an error with %q", spec, err, want)
			}
		}
	})
	t.Run("mixed versions", inMixedCluster)

	b := connectortest.New(t, all.Connectors(all.Config{DataFolder: t.TempDir()})...)
	b.Start()
	b.Vault["K"] = "k"
	b.Put(connectortest.Specs{"gauge": `{"type":"tide","tide":{"harbour":"Gdynia","key":{"ref":"env:K"}}}`})
	t.Run("operations", func(t *testing.T) {
		if got := b.Must("tide.level", `{"connection":"gauge","hours_ahead":3}`); got != `{"harbour":"Gdynia","above_floor":7}` {
			t.Errorf("tide.level = %s", got)
		}
		b.Refused("tide.level", `{"connection":"gauge","hours":3}`, service.CodeArguments, "hours")
		b.Refused("http.request", `{"connection":"gauge"}`, service.CodeNoOut, "of type tide, not http")
		if _, err := service.NewHost(b.Operations()); err != nil {
			t.Error(err)
		}
	})
	t.Run("services", func(t *testing.T) { inService(t, b) })
	t.Run("ping", func(t *testing.T) {
		if got := b.Must("outgoing.ping", `{"connection":"gauge"}`); !strings.Contains(got, `"type":"tide","enabled":true,"state":"up"`) {
			t.Errorf("outgoing.ping = %s", got)
		}
	})
	t.Run("health", func(t *testing.T) {
		b.Becomes("gauge", outgoing.Up)
		b.Refused("tide.level", `{"connection":"gauge","hours_ahead":30}`, service.CodeOutgoing, "no water")
		b.Becomes("gauge", outgoing.Down)
	})
}

// inService uses the protocol in a service, and in the service's own test.
func inService(t *testing.T, b *connectortest.Box) {
	engine, err := quickjs.New(quickjs.Config{Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer engine.Close()
	src := quickjs.Source{Name: "tides", Hash: "tides", Files: map[string][]byte{
		"tides.ts": []byte(`import { service } from "@signalbox/sdk";
			export const depth = service({ name: "tides.depth", handle: (ctx) =>
				ctx.conn.tide("gauge").level({ hoursAhead: 2 }).aboveFloor });`),
		"tides.test.ts": []byte(`import { call, expect, fakeCtx, test } from "@signalbox/sdk/test";
			import { depth } from "./tides";
			test("depth", () => {
				const tide = { gauge: { level: (a: any) => ({ harbour: "x", aboveFloor: 40 + a.hoursAhead }) } };
				expect(call(depth, null, fakeCtx({ conn: { tide } }))).toBe(42);
			});`),
	}}
	report, err := engine.Test(t.Context(), src, quickjs.TestOptions{})
	if err != nil {
		t.Fatal(err)
	}
	for _, result := range report.Tests {
		if !result.OK {
			t.Errorf("the service's test %s: %+v", result.Name, result.Error)
		}
	}
	if len(report.Tests) != 1 {
		t.Errorf("%d tests of the service ran, want 1", len(report.Tests))
	}
	module, err := engine.Load(t.Context(), src)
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
	if err := registry.Switch([]service.Binding{{Name: "tides.depth", From: prepared}}); err != nil {
		t.Fatal(err)
	}
	host, err := service.NewHost(b.Operations())
	if err != nil {
		t.Fatal(err)
	}
	invoker := service.NewInvoker(service.Config{Registry: registry, Host: host, Log: slog.New(slog.DiscardHandler)})
	got, err := invoker.Invoke(t.Context(), &service.Call{CID: "cid-12345", Service: "tides.depth", Channel: "test", Input: json.RawMessage("null")})
	if err != nil || string(got) != "6" {
		t.Errorf("the service answers %s, %v; want 6", got, err)
	}
	if uses, _ := registry.Uses("tides.depth"); len(uses) != 1 || uses[0].Kind != "tide" || uses[0].Name != "gauge" {
		t.Errorf("the service uses %+v", uses)
	}
}

// inMixedCluster checks that the protocol is rejected until a witness has announced it.
func inMixedCluster(t *testing.T) {
	store := marks{values: map[string]string{}}
	gate := level.Gate{ID: "node", Store: store, Witnesses: func() ([]replica.Witness, error) {
		return []replica.Witness{{ID: "w", Name: "third"}}, nil
	}}
	changes := []odb.Change{
		{Kind: "outgoing", Name: "a", Spec: []byte(`{"type":"tide","timeout":"5s","tide":{"harbour":"x"}}`)},
		{Kind: "channel", Name: "a", Spec: []byte(`{"transport":"tide","tide":{"station":"x"}}`)},
	}
	err := gate.Admit(t.Context(), changes)
	for _, used := range []string{"type=tide", "timeout with type=tide", "tide.harbour", "transport=tide", "tide.station"} {
		if want := " field " + used + ", which is not supported by witness third"; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the gate returned %v, want %q", err, want)
		}
	}
	if err := level.Announce(t.Context(), store, "w"); err != nil {
		t.Fatal(err)
	}
	if err := gate.Admit(t.Context(), changes); err != nil {
		t.Errorf("after the announcement: %v", err)
	}
}

// marks is the ODB of a cluster without other nodes.
type marks struct {
	odb.Marks
	values map[string]string
}

func (marks) ListMembers(context.Context) ([]odb.Member, error) { return nil, nil }

func (m marks) Mark(_ context.Context, name string) (odb.Mark, error) {
	return odb.Mark{Value: m.values[name]}, nil
}

func (m marks) SetMark(_ context.Context, name, value string) error {
	m.values[name] = value
	return nil
}
