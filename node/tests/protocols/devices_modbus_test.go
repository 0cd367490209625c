package protocols_test

import (
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
)

func modbusConnection(port any, more string) string {
	return fmt.Sprintf("kind: outgoing\nname: plc\nspec: {type: modbus, host: 127.0.0.1, port: %v, allow: [127.0.0.1], modbus: {writable: true}%s}", port, more)
}

func modbusChannel(settings, more string) string {
	return "kind: channel\nname: poll\nspec: {transport: modbus, connection: plc, modbus: {" + settings + "}, " + more + "}"
}

func TestModbusWithPymodbus(t *testing.T) {
	t.Parallel()
	server := testservers.Modbus(t)
	n, r := startNode(t)
	n.Apply(modbusConnection(server.Port, ""))
	call := serveOperations(t, n, "modbus")
	call("read", `{"table":"input","address":1875,"count":125}`, `"values":[1875,1876,`, `,1999]`)
	call("read", `{"table":"discrete","address":2,"count":9}`, `"values":[0,1,0,0,1,0,0,1,0]`)
	call("read", `{"table":"input","address":1999,"count":2}`, "exception 2")
	call("write", `{"table":"coil","address":1,"values":[1]}`)
	call("write", `{"table":"coil","address":2,"values":[0,1,1,0,0,0,0,0,1]}`)
	call("read", `{"table":"coil","address":0,"count":11}`, `"values":[0,1,0,1,1,0,0,0,0,0,1]`)
	call("write", `{"table":"holding","address":0,"values":[21.3],"type":"float32","order":"cdab"}`)
	call("write", `{"table":"holding","address":2,"values":[-2],"type":"int16"}`)
	call("write", `{"table":"holding","address":3,"values":[9],"multiple":true}`)
	call("read", `{"table":"holding","address":0,"count":4}`, `"values":[26214,16810,65534,9]`)
	call("read", `{"table":"holding","address":2,"count":2,"type":"bit1"}`, `"values":[1,0]`)
	call("write", `{"table":"holding","address":20,"values":[16706,17152]}`)
	call("read", `{"table":"holding","address":20,"count":2,"type":"string"}`, `"text":"ABC"`)
	call("write", `{"table":"holding","address":20,"values":[1],"type":"bit1"}`, "failed")

	const registers = `every: 10ms, registers: {t: "holding:0:float32:cdab", n: "holding:2:int16", on: "coil:1[2]"`
	n.Apply(modbusChannel(registers+"}, changes_only: true", "service: record"))
	r.await(t, `"quality":"good","time":"2`, `"values":{"n":-2,"on":[1,0],"t":21.3}`)
	for i := range 3 {
		call("write", fmt.Sprintf(`{"table":"holding","address":2,"values":[%d]}`, i))
		if got := r.await(t, fmt.Sprintf(`"n":%d`, i)); len(got) != 1 {
			t.Errorf("got %q, want only the change", got)
		}
	}
	server.Kill()
	r.await(t, `"errors":{"n":"plc: `, `"quality":"bad"`, `"values":{"n":null,"on":null,"t":null}`)
	server.Start()
	r.await(t, `"quality":"good"`, `"n":0`)

	n.Apply(modbusChannel(registers+`, last: "input:1999", missing: "input:2000"}`, "service: record"))
	for range 2 {
		r.await(t, `"errors":{"missing":"plc: input:2000 of unit 1: exception 2`, `"quality":"partial"`, `"last":1999,"missing":null,"n":0`)
	}
}

// counter starts a device whose registers contain the number of reads. It closes the connection after a write.
func counter(t *testing.T) (port string, reads, writes *atomic.Int64) {
	t.Helper()
	reads, writes = new(atomic.Int64), new(atomic.Int64)
	_, port, _ = net.SplitHostPort(connectortest.ServeConns(t, nil, func(c net.Conn) {
		defer c.Close()
		for request := make([]byte, 12); ; {
			if _, err := io.ReadFull(c, request); err != nil {
				return
			}
			if request[7] == 6 {
				writes.Add(1)
				return
			}
			n := reads.Add(1)
			c.Write([]byte{request[0], request[1], 0, 0, 0, 5, 1, request[7], 2, byte(n >> 8), byte(n)})
		}
	}))
	return port, reads, writes
}

func TestReadingsWaitForTheService(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	port, reads, _ := counter(t)
	n, r := startNode(t)
	r.failing.Store(true)
	n.Apply(modbusConnection(port, ", ping_every: 0s"))
	n.Apply(modbusChannel(`every: 10ms, registers: {n: "input:0"}`, "service: record, attempts: 1000, backoff: 50ms"))
	testkit.Eventually(t, "polling continues", func() bool { return reads.Load() >= 20 })
	r.failing.Store(false)
	for i := range 20 {
		if got := r.await(t, fmt.Sprintf(`{"n":%d}`, i+1)); len(got) != 1 {
			t.Fatalf("got %q, want only reading %d", got, i+1)
		}
	}
}

func TestStoppedChannelStoresItsReadings(t *testing.T) {
	testkit.Needs(t, testkit.Chaos) // the channel waits 5 s for progress
	t.Parallel()
	port, reads, _ := counter(t)
	n, r := startNode(t)
	r.failing.Store(true)
	n.Apply(modbusConnection(port, ", ping_every: 0s"))
	n.Apply(modbusChannel(`every: 100ms, registers: {n: "input:0"}`, "service: record, backoff: 4m, readings: {buffer: memory}"))
	testkit.Eventually(t, "readings wait", func() bool { return reads.Load() > 3 && r.failures.Load() > 0 })
	n.Apply(modbusChannel(`every: 1h, registers: {other: "input:0"}`, "service: record, attempts: 1000, readings: {buffer: memory}"))
	messages := unresolved(t, n, 3)
	r.failing.Store(false)
	for _, m := range messages {
		if out, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{m.ID}})); err != nil || m.Code != "channel_stopped" || out.Items[0].Outcome != "done" {
			t.Fatalf("resend of %+v: got %+v, %v", m, out, err)
		}
	}
	r.await(t, `{"n":`)
}

func TestChannelDoesNotRepeatAWrite(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	port, _, writes := counter(t)
	n, _ := startNode(t)
	n.Apply(modbusConnection(port, ""))
	n.Deploy("valve", `import { service } from "@signalbox/sdk";
export const open = service({ name: "valve.open", handle(ctx) { ctx.conn.modbus("plc").write({ table: "holding", address: 0, values: [1] }); } });`)
	n.Apply(modbusChannel(`every: 1h, registers: {n: "input:0"}`, "service: valve.open, backoff: 1ms"))
	got := unresolved(t, n, 1)
	if writes.Load() != 1 {
		t.Errorf("the device got %d writes, want 1; the dead letter is %+v", writes.Load(), got)
	}
}

func TestSilentModbusDeviceIsReported(t *testing.T) {
	testkit.Needs(t, testkit.Chaos) // problems are collected every 10 s
	t.Parallel()
	server := testservers.Modbus(t)
	n, r := startNode(t)
	n.Apply(modbusConnection(server.Port, ", timeout: 2s"))
	n.Apply(modbusChannel(`every: 100ms, changes_only: true, registers: {a: "input:1", b: "input:5"}`, "service: record"))
	r.await(t, `"quality":"good"`)
	server.Freeze()
	r.await(t, `"quality":"bad"`, "did not respond within 2s")
	kittest.AwaitProblem(t, n, "cannot read a and 1 more")
	server.Thaw()
	r.await(t, `"quality":"good"`, `{"a":1,"b":5}`)
}
