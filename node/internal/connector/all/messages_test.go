package all_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"os"
	"reflect"
	"slices"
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

// releasedMessages has, for each release and message, an example with exactly its fields. null
// stands for any value.
const releasedMessages = "testdata/messages.json"

// partnerFormats are the body formats whose fields are all the partner's.
var partnerFormats = []string{"json", "auto", "xml", "form", "csv", "text", "binary", "jsonl", "lines", "fixed", "xlsx", "soap", "mcp", "none"}

// currentMessages returns the messages of each transport by name, with every field that the node can set.
func currentMessages(t *testing.T) map[string]map[string][]byte {
	t.Helper()
	bodies := map[string][]byte{
		"json": decoded(t, "json", `{"id":1,"channel":"web"}`),
		"hl7":  decoded(t, "hl7", "MSH|^~\\&|A||||||ADT^A01|1|P|2.5||\n"),
		"blob": filled[service.Blob](t),
	}
	reading, change := filled[modbus.Reading](t), filled[opcua.Change](t)
	return map[string]map[string][]byte{
		"http": bodies, "file": bodies, "topic": bodies, "amqp": bodies, "mqtt": bodies, "kafka": bodies,
		"sql": bodies, "websocket": bodies, "tcp": bodies,
		"imap":   {"mail": filled[mail.Message](t), "blob": bodies["blob"]},
		"modbus": {"modbus": buffered(t, reading, 0), "modbus batch": buffered(t, reading, time.Millisecond)},
		"opcua":  {"opcua": buffered(t, change, 0), "opcua batch": buffered(t, change, time.Millisecond)},
		"alert":  {"alert": filled[alerts.Notification](t)},
	}
}

func TestReleasedInputTypesAcceptEveryMessage(t *testing.T) {
	var releases map[string]map[string]any
	text, err := os.ReadFile(releasedMessages)
	check(t, err)
	check(t, json.Unmarshal(text, &releases))
	for transport, messages := range currentMessages(t) {
		for name, message := range messages {
			checked := false
			for release, examples := range releases {
				example, ok := examples[name]
				if !ok {
					continue
				}
				checked = true
				if err := deliver(t, transport, message, exactType(example)); err != nil {
					t.Errorf("%s: a service of %s rejects the message %q: %v\nList a new field in node/service/addedfields.go.", transport, release, name, err.Explained())
				}
			}
			if !checked {
				t.Errorf("%s lacks the message %q", releasedMessages, name)
			}
		}
	}
}

func TestEveryTransportHasItsMessages(t *testing.T) {
	check(t, all.Declare())
	messages := currentMessages(t)
	transports := []string{odb.TransportHTTP, "topic"}
	for _, c := range all.Connectors(all.Config{}) {
		if c.Transport() == "" {
			continue
		}
		transports = append(transports, c.Transport())
		if d := connector.DescriptorOf(c); (d.Readings || d.Input != nil) && messages[c.Transport()]["json"] != nil {
			t.Errorf("%s builds its own messages; list them in currentMessages", c.Transport())
		}
	}
	for _, transport := range slices.Concat(transports, odb.Fields(new(odb.ChannelSpec))[0].Enum) {
		if messages[transport] == nil {
			t.Errorf("currentMessages lacks the transport %s", transport)
		}
	}
	for _, format := range payload.Formats {
		if !slices.Contains(partnerFormats, format.Name) && messages["http"][format.Name] == nil {
			t.Errorf("the body format %s is in neither partnerFormats nor currentMessages", format.Name)
		}
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// exactType returns a schema that requires the fields of an example and rejects all others.
func exactType(example any) map[string]any {
	switch v := example.(type) {
	case []any:
		return map[string]any{"type": "array", "minItems": 1, "items": exactType(v[0])}
	case map[string]any:
		properties := map[string]any{}
		for name, field := range v {
			properties[name] = exactType(field)
		}
		return map[string]any{"type": "object", "properties": properties, "required": slices.Sorted(maps.Keys(v)), "additionalProperties": false}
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
