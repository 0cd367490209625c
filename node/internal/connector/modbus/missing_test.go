package modbus

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/odb"
)

func TestMarkedValues(t *testing.T) {
	for text, c := range map[string]struct{ marker, data, want string }{
		"holding:0:int16":       {"0x8000", "\x80\x00", "null marker"},
		"holding:1:int16":       {"0x8000", "\x80\x00\x80\x01", "-32767 "},
		"holding:0:int32:cdab":  {"0x80000000", "\x00\x00\x80\x00", "null marker"},
		"holding:0:uint64":      {"-1", strings.Repeat("\xff", 8), "null marker"},
		"holding:0:float32":     {"0x7FC00000", "\x7f\xc0\x00\x00", "null marker"},
		"holding:0:bit3":        {"0xFFFF", "\xff\xff", "null marker"},
		"holding:0:bit0":        {"0xFFFF", "\x00\x01", "1 "},
		"holding:0:int16[3]":    {"0x8000", "\x00\x01\x80\x00\x00\x03", "[1,null,3] marker"},
		"holding:0:uint16[2]":   {"65535", "\xff\xff\xff\xff", "null marker"},
		"holding:0:uint32[1]":   {"-1", "\x00\x00\x00\x07", "[7] "},
		"holding:0:uint16:badc": {"0x1234", "\x34\x12", "null marker"},
	} {
		r, _ := parseRegister(text)
		markers, _ := readings.ParseMarkers([]string{c.marker})
		value, reason, err := r.markedValue([]byte(c.data), 0, r.order, markers)
		encoded, _ := json.Marshal(value)
		got := string(encoded) + " "
		if strings.HasSuffix(reason, "marker "+c.marker) {
			got += "marker"
		}
		if got != c.want || err != nil {
			t.Errorf("%s: got %s (%s, %v), want %s", text, got, reason, err, c.want)
		}
	}
}

func TestMarkersInADefinition(t *testing.T) {
	for _, c := range [][3]string{
		{"input:0:uint64", `[18446744073709551615,-1]`, `["18446744073709551615",-1]`},
		{"input:0", `"0x8000"`, `["0x8000"]`},
		{"input:0:int16", `[-3276.8]`, "before scaling"},
		{"input:0:int16", `["0xFFFFFFFF"]`, "16 bits"},
		{"input:0:string[2]", `[0]`, "do not apply"},
		{"coil:0", `[1]`, "do not apply"},
		{"input:0", `{"a":1}`, "must be a number"},
	} {
		const channel = `{"transport":"modbus","connection":"plc","service":"s","modbus":{"registers":{"n":%q}},"readings":{"values":{"n":{"missing":%s}}}}`
		spec, err := decodeSpec("channel", fmt.Sprintf(channel, c[0], c[1]))
		got := fmt.Sprint(err)
		if err == nil {
			got = string(spec.(*odb.ChannelSpec).Readings.Values["n"].Missing)
		}
		if !strings.Contains(got, c[2]) {
			t.Errorf("%s with %s: got %s, want %s", c[0], c[1], got, c[2])
		}
	}
}

// The simulator's register contains the address that it is asked for: 1, 2, 3 and so on.
func TestMarkerPassesTheDeadbandAndIsNoProblem(t *testing.T) {
	simulate(t, "marker", "tcp", func(t *testing.T, s *simulator) {
		s.on(func(q query) { q.address = min(3, s.count(func(query) bool { return true })); s.respond(q) })
		source := s.poll(s.open(""), 1, `,"readings":{"values":{"n":{"scale":0.1,"deadband":5,"missing":[3]}}}`)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		for _, want := range []string{`{"n":0.1}}`, `"quality":"bad","values":{"n":null},"errors":{"n":"the device has no value: input:7 contains the marker 3"}}`} {
			d, err := source.Next(ctx)
			if err != nil {
				t.Fatal(err)
			}
			s.want(string(d.Body), want)
			d.Settle(ctx, connector.Done, nil)
		}
		if status := fmt.Sprint(source.(connector.Inspector).Inspect(ctx)); strings.Contains(status, "cannot read") {
			t.Errorf("the marker is reported as a problem: %s", status)
		}
	})
}
