package protocols_test

import (
	"fmt"
	"io"
	"net"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/deviceapi"
	"signalbox.internal/node/wire/joinapi"
)

// Only the line's node can use the connection, so a value proves that the request was forwarded.
func TestLiveValuesComeFromTheNodeOfTheLine(t *testing.T) {
	t.Parallel()
	_, port, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, func(c net.Conn) {
		defer c.Close()
		for request := make([]byte, 8); ; {
			if _, err := io.ReadFull(c, request); err != nil {
				return
			}
			if request[5] != 2 {
				c.Write([]byte{2, 0x83, 2, 0x30, 0xF1}) // illegal address
				continue
			}
			c.Write([]byte{2, 3, 4, 0, 0, 0, 217, 0x08, 0xA9}) // unit 2, with the CRC
		}
	}))
	first := nodetest.Start(t, nodetest.Options{})
	nodetest.Join(t, "edge", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	first.Apply("kind: outgoing\nname: line\nspec: {type: modbus, host: 127.0.0.1, port: " + port + ", allow: [127.0.0.1], ping_every: 0s, modbus: {framing: rtu, serial: {node: edge}}}")
	q := deviceapi.RegisterQuery{Unit: 2, Registers: []deviceapi.Register{{Name: "a", Register: "holding:0:uint32", Scale: 0.1}, {Name: "b", Register: "holding:1", Offset: -17}}}
	q.Registers = append(q.Registers, deviceapi.Register{Name: "c", Register: "holding:1", Scale: 0.1, Missing: "-1 0xD9"})
	testkit.Succeeds(t, func() error {
		const want = "{edge [{a [0 217] 217 21.7 map[abcd:21.7 badc:5555.2 cdab:1.4221312e+06 dcba:3.640655872e+08] false } {b [217] 217 200 map[] false } " +
			"{c [217] 217 <nil> map[] true the device has no value: holding:1 contains the marker 0xD9}]} <nil>\n"
		if got := fmt.Sprintln(first.API.Call(t.Context(), deviceapi.ReadRegisters, wire.WithNameAndBody("line", q))); got != want {
			return fmt.Errorf("got %s, want %s", got, want)
		}
		return nil
	})
	if ports, err := first.API.List(t.Context(), deviceapi.ListSerialPorts, wire.Name{Name: "edge"}); err != nil || ports == nil {
		t.Errorf("got the ports %v and %v, want a list", ports, err)
	}
}
