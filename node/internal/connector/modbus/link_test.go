package modbus_test

import (
	"cmp"
	"context"
	"encoding/hex"
	"io"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/modbus"
	"signalbox.internal/node/service"
)

const (
	readSeven = `{"connection":"plc","table":"holding","address":7}`
	writeOne  = `{"connection":"plc","table":"holding","address":7,"values":[1]}`
)

// device opens the connection "plc" to a device that responds to a read with its address. script
// can handle the nth request instead, and then returns true.
func device(t *testing.T, settings string, script func(n int64, c net.Conn, request []byte) bool) (*connectortest.Box, *atomic.Int64) {
	t.Helper()
	requests := new(atomic.Int64)
	_, port, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, func(c net.Conn) {
		for request := make([]byte, 12); ; {
			if _, err := io.ReadFull(c, request); err != nil {
				return
			}
			if script == nil || !script(requests.Add(1), c, request) {
				respond(c, request, "00000005010302"+hex.EncodeToString(request[8:10]))
			}
		}
	}))
	if err := connector.Declare([]connector.Connector{modbus.Connector{}}); err != nil {
		t.Fatal(err)
	}
	b := connectortest.New(t, modbus.Connector{})
	b.Put(connectortest.Specs{"plc": `{"type":"modbus","host":"127.0.0.1","port":` + port + "," + cmp.Or(settings, `"allow":["127.0.0.1"],"timeout":"1h","modbus":{"writable":true}`) + "}"})
	return b, requests
}

// respond sends the request's transaction ID and then rest, which is hexadecimal.
func respond(c net.Conn, request []byte, rest string) {
	data, _ := hex.DecodeString(rest)
	c.Write(append(request[:2:2], data...))
}

func wantSeven(t *testing.T, b *connectortest.Box) {
	t.Helper()
	if got := b.Must("modbus.read", readSeven); !strings.HasPrefix(got, `{"values":[7],"time":"2`) {
		t.Errorf("got %s, want the value 7 and a time", got)
	}
}

func TestBadResponseFailsOneRead(t *testing.T) {
	t.Parallel()
	for want, response := range map[string]string{
		"not RTU over TCP":              "00010005010302ffff",
		"starts with 00 01 00 00 ff ff": "0000ffff010302ffff",
		"from unit 2":                   "00000005020302ffff",
		"has 200 bytes instead of 4":    "000000c9010302ffff",
		"does not match":                "00000005010402ffff",
		"request for function 3":        "00000003010302",
		"exception 2: illegal data":     "00000003018302",
		"exception 77":                  "0000000301834d",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			b, _ := device(t, "", func(n int64, c net.Conn, request []byte) bool {
				if n == 1 {
					respond(c, request, response)
				}
				return n == 1
			})
			b.Refused("modbus.read", readSeven, service.CodeOutgoing, want)
			wantSeven(t, b)
		})
	}
}

func TestLateResponseShiftsNothing(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	gaveUp, sent := make(chan struct{}), make(chan struct{})
	b, _ := device(t, "", func(n int64, c net.Conn, request []byte) bool {
		switch n {
		case 1:
			cancel()
			<-gaveUp
			respond(c, request, "00000005010302ffff")
			close(sent)
		case 3: // a gateway forwards the response to an earlier request
			respond(c, []byte{0, 99}, "00000005010302ffff")
		}
		return n == 1 || n == 3
	})
	if got, err := b.Do(ctx, "modbus.read", readSeven); err == nil {
		t.Errorf("got %s, want an error", got)
	}
	close(gaveUp)
	<-sent
	wantSeven(t, b)
	b.Refused("modbus.read", readSeven, service.CodeOutgoing, "transaction ID 99")
	wantSeven(t, b)
}

func TestOnlyReadsAreRepeated(t *testing.T) {
	t.Parallel()
	b, requests := device(t, "", func(n int64, c net.Conn, request []byte) bool {
		switch n {
		case 2, 4:
			c.Close()
		case 5:
			respond(c, request, "00000003018606")
		}
		return n == 2 || n >= 4
	})
	wantSeven(t, b)
	wantSeven(t, b)
	if err := b.Refused("modbus.write", writeOne, service.CodeOutgoing, "may have executed the write"); err.Status != 424 || requests.Load() != 4 {
		t.Errorf("got the status %d after %d requests, want 424 after 4", err.Status, requests.Load())
	}
	if err := b.Refused("modbus.write", writeOne, service.CodeOutgoing, "busy"); err.Status != 502 || connectortest.Detail(err, "exception") != "6" {
		t.Errorf("got %+v, want the status 502 and the exception 6", err)
	}
}

func TestPing(t *testing.T) {
	t.Parallel()
	b, _ := device(t, "", func(n int64, c net.Conn, request []byte) bool {
		respond(c, request, map[int64]string{1: "00000003018302", 2: "0000000301830b"}[n])
		return true
	})
	if _, err := b.Check(t.Context(), "plc"); err != nil {
		t.Errorf("an exception of the device failed the ping: %v", err)
	}
	if _, err := b.Check(t.Context(), "plc"); err == nil || !strings.Contains(err.Error(), "behind the gateway") {
		t.Errorf("got %v, want the gateway's exception", err)
	}
	b, _ = device(t, `"allow":["127.0.0.1"],"timeout":"50ms"`, func(int64, net.Conn, []byte) bool { return true })
	if _, err := b.Check(t.Context(), "plc"); err == nil {
		t.Error("a silent device passed the ping")
	}
}

func TestRejectedBeforeSending(t *testing.T) {
	t.Parallel()
	b, requests := device(t, "", func(int64, net.Conn, []byte) bool { return false })
	for args, want := range map[string]string{
		`"table":"holding","values":[1]`:                                 "address is required",
		`"table":"input","address":0,"values":[1]`:                       "must be holding or coil",
		`"table":"holding","address":0,"values":[]`:                      "1 to 123",
		`"table":"holding","address":0,"values":[null]`:                  "finite number",
		`"table":"holding","address":0,"values":[65536]`:                 "from 0 to 65535",
		`"table":"holding","address":0,"values":[1.5]`:                   "must be an integer",
		`"table":"holding","address":0,"values":[1e39],"type":"float32"`: "too large",
		`"table":"holding","address":-1,"values":[1]`:                    "between 0 and 65535",
		`"table":"coil","address":0,"values":[1],"unit":0`:               "from 1 to 255, got 0",
		`"table":"coil","address":0,"values":[1],"unit":null`:            "from 1 to 255, got null",
		`"table":"coil","address":0,"values":[2]`:                        "0 or 1",
		`"table":"coil","address":0,"values":[1],"unit":256`:             "from 1 to 255",
	} {
		b.Refused("modbus.write", `{"connection":"plc",`+args+"}", service.CodeArguments, want)
	}
	for _, option := range []string{"unit", "count"} {
		for _, value := range []string{"0", "-1", "1.5", `"2"`} {
			b.Refused("modbus.read", `{"connection":"plc","table":"holding","address":7,"`+option+`":`+value+"}", service.CodeArguments, option+" must be")
		}
	}
	if requests.Load() != 0 {
		t.Errorf("the device got %d requests", requests.Load())
	}
	b, _ = device(t, `"allow":["127.0.0.1"]`, nil)
	refused := b.Refused("modbus.write", writeOne, service.CodeArguments, "read-only")
	if cause := connector.Classify(refused); !cause.Is(base.CauseConnectionReadOnly) {
		t.Errorf("the cause is %v, want %s", cause, base.CauseConnectionReadOnly)
	}
	b, _ = device(t, `"allow":[]`, nil)
	if got, err := b.Do(t.Context(), "modbus.read", readSeven); err == nil || connectortest.Detail(err, "step") != "TCP" || !strings.Contains(err.Message, "allow") {
		t.Errorf("got %s, %v; want the address to be blocked", got, err)
	}
}

func TestWriteReachesItsUnit(t *testing.T) {
	t.Parallel()
	units := make(chan byte, 1)
	b, _ := device(t, `"allow":["127.0.0.1"],"modbus":{"writable":true,"unit":0}`, func(_ int64, c net.Conn, request []byte) bool {
		units <- request[6]
		c.Write(request)
		return true
	})
	for option, want := range map[string]byte{"": 0, `"unit":1,`: 1, `"unit":255,`: 255} {
		b.Must("modbus.write", "{"+option+writeOne[1:])
		if got := <-units; got != want {
			t.Errorf("%q: unit %d got the write, want %d", option, got, want)
		}
	}
}

func TestOnlyItsNodeUsesALine(t *testing.T) {
	t.Parallel()
	b, _ := device(t, `"allow":["127.0.0.1"],"modbus":{"writable":true,"framing":"rtu","serial":{"node":"edge"}}`, nil)
	b.Refused("modbus.read", readSeven, service.CodeOutDown, "belongs to node edge")
	b.Refused("modbus.write", writeOne, service.CodeOutDown, "belongs to node edge")
	if h := b.HealthOf("plc"); !h.Enabled || h.State != "unknown" {
		t.Errorf("got %+v, want an enabled connection that is not down", h)
	}
}

func TestReadTreatsNullAsOmitted(t *testing.T) {
	t.Parallel()
	requests := make(chan []byte, 1)
	b, _ := device(t, `"allow":["127.0.0.1"],"modbus":{"unit":9}`, func(_ int64, c net.Conn, request []byte) bool {
		requests <- slices.Clone(request)
		c.Write([]byte{request[0], request[1], 0, 0, 0, 5, request[6], request[7], 2, 0, 1})
		return true
	})
	for options, unit := range map[string]byte{`"unit":null`: 9, `"unit":3,"count":null,"type":null,"order":null`: 3} {
		b.Must("modbus.read", `{"connection":"plc","table":"holding","address":7,`+options+"}")
		if got, want := (<-requests)[6:], []byte{unit, 3, 0, 7, 0, 1}; !slices.Equal(got, want) {
			t.Errorf("%s: the device got % x, want % x", options, got, want)
		}
	}
}
