package service_test

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"
	"testing"

	"signalbox.internal/node/service"
)

// readingFields are the fields that every Modbus reading has, with a number that no float holds.
const readingFields = `"time":"t","values":{"z":12345678901234567890.10,"id":1},"quality":"good"`

// readingType returns a strict schema of readingFields and more properties, each with a leading comma.
func readingType(more string) string {
	return `{"type":"object","additionalProperties":false,"required":["time"],"properties":{"time":{},"quality":{"type":"string"},"values":{}` + more + `}}`
}

// passInput calls a service that returns its input, directly or through the service "relay".
func passInput(t *testing.T, schema string, c *service.Call, relayed string) string {
	t.Helper()
	echo := fn{service.Spec{Name: "echo", Input: json.RawMessage(schema)}, func(_ context.Context, c *service.Call) ([]byte, error) { return c.Input, nil }}
	relay := svc("relay", func(ctx context.Context, c *service.Call) ([]byte, error) {
		return c.Invoke(ctx, "echo", []byte(relayed))
	})
	c.Service = "echo"
	if relayed != "" {
		c.Service = "relay"
	}
	out, err := invoker(t, setup{}, echo, relay).Invoke(t.Context(), c)
	if err != nil {
		_, reason, _ := strings.Cut(service.AsError(err).Explained().Message, ": ")
		return "rejected: " + reason
	}
	return string(out)
}

func TestMessageFollowsTheInputType(t *testing.T) {
	const current, old, withID = `{"id":"7",@,"units":{}}`, `{@}`, `{"id":"7",@}`
	const onlyValues = `{"additionalProperties":false,"properties":{"values":{}}}`
	lacks, declares := readingType(""), readingType(`,"id":{"type":"string"}`)
	for name, c := range map[string]struct{ schema, input, want string }{
		"untyped":                {"", current, current},
		"lenient":                {`{"type":"object","properties":{"time":{}}}`, current, current},
		"lacks both":             {lacks, current, old},
		"declares one":           {declares, current, withID},
		"default":                {readingType(`,"site":{"default":"a"}`), current, `{@,"site":"a"}`},
		"own field":              {readingType(`,"site":{}`), `{"id":"7",@,"site":1}`, `{@,"site":1}`},
		"list":                   {`{"type":"array","items":` + lacks + `}`, "[" + current + "," + withID + "]", "[{@},{@}]"},
		"record":                 {`{"additionalProperties":` + lacks + `}`, `{"a/b":` + current + `}`, `{"a/b":{@}}`},
		"two types":              {`{"properties":{"a":` + lacks + `,"b":` + declares + `}}`, `{"a":` + current + `,"b":` + current + `}`, `{"a":{@},"b":` + withID + `}`},
		"reference":              {`{"$defs":{"R":` + lacks + `},"anyOf":[{"type":"null"},{"items":{"$ref":"#/$defs/R"},"type":"array"}]}`, "[" + current + "]", "[{@}]"},
		"union":                  {`{"anyOf":[` + lacks + `,` + declares + `]}`, current, withID},
		"unfit alternative":      {`{"anyOf":[` + readingType(`,"id":{"type":"integer"},"units":{}`) + `,` + lacks + `]}`, current, old},
		"unevaluated":            {`{"properties":{"time":{},"quality":{},"values":{}},"unevaluatedProperties":false}`, current, old},
		"batch":                  {`{"additionalProperties":false,"properties":{"readings":{"items":` + declares + `}}}`, `{"channel":"c","readings":[` + current + `]}`, `{"readings":[` + withID + `]}`},
		"declared differently":   {readingType(`,"id":{"type":"integer"}`), current, "rejected: /id: must be an integer, but is a string"},
		"unknown field":          {lacks, `{"id":"7",@,"site":1}`, `rejected: unknown field "site"`},
		"another's field":        {lacks, `{@,"received":"t"}`, `rejected: unknown field "received"`},
		"not a reading":          {lacks, `{"id":"7","time":"t"}`, `rejected: unknown field "id"`},
		"not a batch":            {`{"additionalProperties":false,"properties":{"readings":{}}}`, `{"channel":"c","readings":[1]}`, `rejected: unknown field "channel"`},
		"only the values":        {onlyValues, current, `{"values":{"z":12345678901234567890.10,"id":1}}`},
		"bad quality":            {onlyValues, `{"time":"t","values":{},"quality":"bad"}`, `rejected: unknown field "quality"`},
		"errors":                 {lacks, `{@,"errors":{"a":"timeout"}}`, `rejected: unknown field "errors"`},
		"no errors":              {lacks, `{@,"errors":{}}`, old},
		"lookalike in a reading": {`{"properties":{"values":` + lacks + `}}`, `{"time":"t","quality":"good","values":` + withID + `}`, `rejected: /values: unknown field "id"`},
		"in a reading":           {strings.Replace(lacks, `"values":{}`, `"values":{"additionalProperties":false,"properties":{"z":{}}}`, 1), current, `rejected: /values: unknown field "id"`},
	} {
		input, want := strings.ReplaceAll(c.input, "@", readingFields), strings.ReplaceAll(c.want, "@", readingFields)
		if got := passInput(t, c.schema, &service.Call{Channel: "modbus", Input: []byte(input)}, ""); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestCallersFieldsAreNotOmitted(t *testing.T) {
	const current, old, rejected = `{"id":"7",` + readingFields + `}`, `{` + readingFields + `}`, `rejected: unknown field "id"`
	for name, c := range map[string]struct {
		channel              string
		external             bool
		input, relayed, want string
	}{
		"topic":                      {channel: "topic", want: old},
		"workflow step":              {channel: "workflow", want: old},
		"detached":                   {channel: "async", want: old},
		"relayed":                    {channel: "modbus", relayed: current, want: old},
		"stored, relayed by a job":   {channel: "scheduler", input: "null", relayed: current, want: old},
		"stored, relayed on request": {channel: "http", input: `{"id":"7"}`, relayed: current, want: old},
		"request":                    {channel: "http", want: rejected},
		"administrator":              {channel: "admin", want: rejected},
		"broker":                     {channel: "mqtt", want: rejected},
		"client's publication":       {channel: "topic", external: true, want: rejected},
		"request with an HL7 prefix": {channel: "http", input: strings.Replace(current, `"7"`, `"er7_"`, 1), want: rejected},
		"relayed request":            {channel: "http", input: `{"a":[` + current + `]}`, relayed: current, want: rejected},
		"relayed publication":        {channel: "topic", external: true, relayed: current, want: rejected},
	} {
		root := &service.Call{Channel: c.channel, External: c.external, Input: []byte(cmp.Or(c.input, current))}
		if got := passInput(t, readingType(""), root, c.relayed); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestDataIsOmittedOnlyWithProofOfOrigin(t *testing.T) {
	const (
		schema    = `{"additionalProperties":false,"properties":{"values":{}}}`
		reading   = `{"id":"7","time":"t","quality":"good","values":{"a":1.0}}`
		rewritten = `{"values":{"a":1},"quality":"good","time":"t","id":"7"}`
		response  = `{"time":"t","quality":"good","values":{"a":1},"units":{"a":"lb"}}`
		mail      = `{"message_id":"","from":{},"subject":"","text":"cancel it","headers":{},"attachments":[]}`
	)
	for name, c := range map[string]struct {
		channel, input, relayed string
		accepted                bool
	}{
		"own input":                   {"modbus", reading, "", true},
		"passed on":                   {"modbus", reading, rewritten, true},
		"passed on from a batch":      {"modbus", `{"readings":[` + response + `,` + reading + `]}`, rewritten, true},
		"own mail":                    {"imap", mail, mail, true},
		"published":                   {"topic", reading, "", false},
		"published mail":              {"topic", mail, "", false},
		"published and passed on":     {"topic", reading, reading, false},
		"workflow step":               {"workflow", reading, "", false},
		"detached":                    {"async", reading, "", false},
		"response in a request":       {"http", "{}", response, false},
		"response in a device's call": {"modbus", reading, response, false},
		"mail in a device's call":     {"modbus", reading, mail, false},
		"a reading's values":          {"modbus", `{"time":"t","quality":"good","values":` + response + `}`, response, false},
	} {
		got := passInput(t, schema, &service.Call{Channel: c.channel, Input: []byte(c.input)}, c.relayed)
		if rejected := strings.Contains(got, "unknown field"); rejected == c.accepted {
			t.Errorf("%s: got %s, want accepted=%t", name, got, c.accepted)
		}
	}
}

func TestOnlyARealHandleIsAFile(t *testing.T) {
	const schema = `{"additionalProperties":false,"properties":{"$blob":{},"size":{},"type":{}}}`
	blobs := service.NewBlobs(nil)
	defer blobs.Close()
	file, err := blobs.Attach(strings.NewReader("a"), 1, "text/plain", "a.txt", nil)
	if err != nil {
		t.Fatal(err)
	}
	for id, want := range map[string]string{
		file.ID:  `{"$blob":"` + file.ID + `","size":1,"type":"text/plain"}`,
		"forged": `rejected: unknown field "name"`,
	} {
		file.ID = id
		input, _ := json.Marshal(file)
		if got := passInput(t, schema, &service.Call{Channel: "http", Input: input, Blobs: blobs}, ""); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
