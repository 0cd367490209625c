package generate

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/odb"
)

func TestMain(m *testing.M) {
	if err := all.Declare(); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	m.Run()
}

// stored returns a definition's spec as a cluster stores it.
func stored(t *testing.T, d Definition) (spec map[string]any) {
	t.Helper()
	raw, _ := json.Marshal(d.Spec)
	decoded, err := odb.Decode(d.Kind, raw)
	if err != nil {
		t.Fatal(err)
	}
	raw, _ = odb.Encode(decoded)
	json.Unmarshal(raw, &spec)
	return spec
}

func TestEveryTransportAndFormat(t *testing.T) {
	var covered []string
	for _, source := range []string{
		"job: {interval: 1h}", "job: {interval: 1h, retries: 0, timeout: 1h}, zone: Europe/Berlin",
		"channel: {}", "channel: {async: true}", "channel: {async: true}, charset: windows-1252", "channel: {upgrade: websocket}",
		"channel: {method: GET, timeout: 60s}", "channel: {params: merge, max_body: 1MiB}",
		"channel: {transport: file, connection: c}",
		"channel: {transport: topic, topic: {name: t}}",
		"channel: {transport: amqp, connection: c, amqp: {queue: q}}",
		"channel: {transport: mqtt, connection: c, mqtt: {topics: t}}",
		"channel: {transport: kafka, connection: c, kafka: {topics: t}}",
		"channel: {transport: sql, connection: c, sql: {table: t}}",
		"channel: {transport: sql, connection: c, sql: {table: t, body_column: b}}",
		"channel: {transport: imap, connection: c}", "channel: {transport: imap, connection: c}, attachments: '*'",
		"channel: {transport: websocket, connection: c}",
		"channel: {transport: tcp, tcp: {listen: ':1'}}", "channel: {transport: tcp, async: true, tcp: {listen: ':1'}}, charset: windows-1252",
		"channel: {transport: modbus, connection: c, modbus: {registers: {a: 'holding:0'}}}",
		"channel: {transport: opcua, connection: c, opcua: {nodes: {a: 'ns=2;s=a'}}}",
	} {
		m := mustParse(t, "name: a\ntargets: {name: t, connection: c, http: {method: POST}, unchanged: true}\nsource: {columns: 'a:1', "+source+"}")
		covered = append(covered, transportOf(m.Source))
		for format := range strings.SplitSeq(acceptedFormats(m.Source), ", ") {
			m.Source.Format = format
			r := Generate(m)
			if !Valid(r.Problems) {
				t.Errorf("%s, %s: %v", source, format, r.Problems)
				break
			}
			want, reopened := stored(t, r.Definitions[0]), m
			own := OwnSettings(m, want)
			if m.Source.Job != nil {
				reopened.Source.Job = own
			} else {
				reopened.Source.Channel = own
			}
			if got := stored(t, definitionOf(reopened)); fmt.Sprint(got) != fmt.Sprint(want) {
				t.Errorf("%s, %s: reopening changes %v to %v", source, format, want, got)
			}
			for _, name := range []string{"service", "body", "timeout", "max_body", "retries", "xml"} {
				if (own[name] != nil) != strings.Contains(source, " "+name+":") {
					t.Errorf("%s, %s: own setting %s is %v", source, format, name, own[name])
				}
			}
		}
	}
	for _, transport := range odb.Fields(&odb.ChannelSpec{})[0].Enum {
		if !slices.Contains(covered, transport) {
			t.Errorf("add the transport %s", transport)
		}
	}
}

func TestOwnBodyIsRetained(t *testing.T) {
	m := mustParse(t, "name: a\nsource: {channel: {body: auto}}")
	if own := OwnSettings(m, stored(t, definitionOf(m))); own["body"] != "auto" {
		t.Errorf("own settings: %v", own)
	}
}
