package all_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/internal/connector/modbus"
	"signalbox.internal/node/internal/connector/opcua"
	"signalbox.internal/node/internal/ops/alerts"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// builtMessage is a message with every field that the node can set, and with content in each.
type builtMessage struct {
	transport string
	text      []byte
	retained  string // the paths that an input type must declare
}

func builtMessages(t *testing.T) map[string]builtMessage {
	t.Helper()
	reading, change := filled[modbus.Reading](t), filled[opcua.Change](t)
	return map[string]builtMessage{
		"mail":         {"imap", filled[mail.Message](t), "attachments/blob/$blob attachments/damaged defects defects/blob/$blob defects/damaged headers/x"},
		"modbus":       {"modbus", buffered(t, reading, 0), "errors errors/x quality units/x values/x"},
		"modbus batch": {"modbus", buffered(t, reading, time.Millisecond), "readings readings/errors readings/errors/x readings/quality readings/units/x readings/values/x"},
		"opcua":        {"opcua", buffered(t, change, 0), "error overflow quality"},
		"opcua batch":  {"opcua", buffered(t, change, time.Millisecond), "readings readings/error readings/overflow readings/quality"},
		"alert":        {"alert", filled[alerts.Notification](t), "affected/omitted"},
	}
}

func TestTypeCanLackAnyFieldExceptALoss(t *testing.T) {
	for name, m := range builtMessages(t) {
		var example any
		check(t, json.Unmarshal(m.text, &example))
		var paths, retained []string
		typeWithout(example, "", "", &paths)
		for _, path := range paths {
			schema := typeWithout(example, "", path, new([]string))
			if deliver(t, m.transport, m.text, schema) != nil {
				retained = append(retained, path)
			}
			if deliver(t, odb.TransportHTTP, m.text, schema) == nil {
				t.Errorf("%s: a type without %s accepts a caller's payload with it", name, path)
			}
		}
		slices.Sort(retained)
		if got := strings.Join(retained, " "); got != m.retained {
			t.Errorf("%s: a type must declare %s, want %s", name, got, m.retained)
		}
	}
}

func TestPublishedMessageLosesOnlyMetadata(t *testing.T) {
	want := map[string]string{
		"modbus":       "channel id units",
		"modbus batch": "channel readings/id readings/units",
		"opcua":        "channel id received unit",
		"opcua batch":  "channel readings/id readings/received readings/unit",
		"alert":        "affected app_url causes new_cause url",
	}
	for name, m := range builtMessages(t) {
		var example any
		check(t, json.Unmarshal(m.text, &example))
		var paths []string
		typeWithout(example, "", "", &paths)
		omitted := slices.DeleteFunc(paths, func(path string) bool {
			return deliver(t, "topic", m.text, typeWithout(example, "", path, new([]string))) != nil
		})
		slices.Sort(omitted)
		if got := strings.Join(omitted, " "); got != want[name] {
			t.Errorf("%s: a subscriber's type can lack %q, want %q", name, got, want[name])
		}
	}
}

func TestTypeCanLackTheLayoutOfHL7(t *testing.T) {
	message := decoded(t, "hl7", "MSH|^~\\&|A||||||ADT^A01|1|P|2.5||\n")
	for declared, accepted := range map[string]bool{"segments": true, "layout": false} {
		schema := map[string]any{"properties": map[string]any{declared: true}, "additionalProperties": false}
		if err := deliver(t, "tcp", message, schema); (err == nil) != accepted {
			t.Errorf("a type with only %s: got %v, want accepted=%t", declared, err, accepted)
		}
	}
}

func TestConnectorsDescribeTheMessagesThatTheyBuild(t *testing.T) {
	for _, c := range all.Connectors(all.Config{}) {
		if d := connector.DescriptorOf(c); (d.Readings || d.Input != nil) && len(d.Messages) == 0 {
			t.Errorf("%s builds its own messages; describe them in Descriptor.Messages", c.Type())
		}
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// typeWithout returns a strict schema with the fields of an example, except the one at the path lacking. It appends
// the paths of all fields to paths.
func typeWithout(example any, prefix, lacking string, paths *[]string) map[string]any {
	switch v := example.(type) {
	case []any:
		return map[string]any{"type": "array", "items": typeWithout(v[0], prefix, lacking, paths)}
	case map[string]any:
		properties := map[string]any{}
		for name, field := range v {
			*paths = append(*paths, prefix+name)
			if prefix+name != lacking {
				properties[name] = typeWithout(field, prefix+name+"/", lacking, paths)
			}
		}
		return map[string]any{"type": "object", "properties": properties, "additionalProperties": false}
	}
	return map[string]any{}
}

// typedService does nothing with its input, whose schema it is.
type typedService json.RawMessage

func (s typedService) Spec() service.Spec {
	return service.Spec{Name: "typed", Input: json.RawMessage(s)}
}

func (typedService) Handle(context.Context, *service.Call) ([]byte, error) { return nil, nil }

func deliver(t *testing.T, transport string, message []byte, schema map[string]any) *service.Error {
	t.Helper()
	text, err := json.Marshal(schema)
	check(t, err)
	module, err := service.Prepare(service.Compiled("typed", typedService(text)))
	check(t, err)
	defer module.Release()
	registry := service.NewRegistry()
	defer registry.Close()
	check(t, registry.Switch([]service.Binding{{Name: "typed", From: module}}))
	invoker := service.NewInvoker(service.Config{Registry: registry})
	_, err = invoker.Invoke(t.Context(), &service.Call{Service: "typed", Channel: transport, Input: message})
	return service.AsError(err)
}

// decoded returns the input for a body on a channel with default settings.
func decoded(t *testing.T, format, body string) []byte {
	t.Helper()
	rules, err := payload.RulesOf(&odb.ChannelSpec{Body: format, MaxBody: 1 << 20})
	check(t, err)
	input, err := rules.Input([]byte(body), payload.MediaOfMessage("", format), nil, nil)
	check(t, err)
	return input
}

// buffered returns the message for a reading that has waited on disk while its channel was renamed.
func buffered(t *testing.T, reading []byte, batch time.Duration) []byte {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	store := readings.NewStore(testkit.DataDir(t), time.Now, log)
	stopped, stop := context.WithCancel(t.Context())
	stop()
	defer store.Run(stopped) // closes the buffer's file
	rules := odb.ReadingRules{Buffer: "disk", MaxSize: 1 << 20, Batch: odb.Duration(batch)}
	channel := odb.Named[*odb.ChannelSpec]{S: &odb.ChannelSpec{MaxBody: 1 << 20, Readings: rules}}
	channel.ID, channel.Name = "c1", "before"
	subscription := connector.Subscription{Named: channel, Buffer: store.Buffer(channel)}
	queue := readings.Start(t.Context(), subscription, log, func(ctx context.Context, _ *readings.Queue) { <-ctx.Done() })
	defer queue.Close()
	queue.Add(reading)
	channel.Name = "after"
	store.Buffer(channel)
	d, err := queue.Next(t.Context())
	check(t, err)
	return d.Body
}

// filled returns the JSON of a T in which no field is empty.
func filled[T any](t *testing.T) []byte {
	t.Helper()
	var message T
	fill(reflect.ValueOf(&message).Elem())
	text, err := json.Marshal(message)
	check(t, err)
	return text
}

func fill(v reflect.Value) {
	switch {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(1e9, 0)))
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			if field := v.Type().Field(i); field.IsExported() || field.Anonymous {
				fill(v.Field(i))
			}
		}
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case v.Kind() == reflect.Map:
		element := reflect.New(v.Type().Elem()).Elem()
		fill(element)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.ValueOf("x"), element)
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String, v.Kind() == reflect.Interface:
		v.Set(reflect.ValueOf("x").Convert(v.Type()))
	default:
		v.Set(reflect.ValueOf(1).Convert(v.Type()))
	}
}
