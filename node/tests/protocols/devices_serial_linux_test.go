package protocols_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/statusapi"
)

func serialSpec(node, device string) string {
	return fmt.Sprintf(`{"type":"modbus","modbus":{"framing":"rtu","writable":true,"response_timeout":"30s","serial":{"node":%q,"device":%q}}}`, node, device)
}

func TestModbusRTUWithPymodbus(t *testing.T) {
	t.Parallel()
	server, device := testservers.ModbusRTU(t), filepath.Join(t.TempDir(), "adapter")
	n, r := startNode(t)
	n.Apply(strings.Replace(modbusConnection(server.Port, ""), "writable: true", "writable: true, framing: rtu, response_timeout: 30s", 1))
	call := serveOperations(t, n, "modbus")
	operate := func(value int) {
		call("write", fmt.Sprintf(`{"table":"holding","address":0,"values":[%d]}`, value))
		call("write", `{"table":"holding","address":1,"values":[16706,17152]}`)
		call("write", `{"table":"coil","address":1,"values":[1]}`)
		call("read", `{"table":"coil","address":0,"count":3}`, `[0,1,0]`)
		call("read", `{"table":"holding","address":0}`, fmt.Sprint([]int{value}))
		call("read", `{"table":"input","address":0,"count":125,"unit":2}`, `[2000,2001,`, `,2124]`)
		call("read", `{"table":"input","address":200}`, "exception 2")
	}
	operate(0x0D0A)

	test := func(node, device string) connectionapi.ConnectionTest {
		result, err := n.API.Call(t.Context(), connectionapi.TestConnectionOp, wire.WithBody(connectionapi.TestConnection{Spec: []byte(serialSpec(node, device))}))
		if err != nil {
			t.Fatal(err)
		}
		return result
	}
	node, adapter := n.Name, testservers.SerialAdapter(t, device, server)
	n.Apply("kind: outgoing\nname: plc\nspec: " + serialSpec(node, device))
	operate(0x1113) // XON and XOFF
	n.Apply(modbusChannel(`every: 50ms, registers: {t: "holding:0", on: "holding:0:bit8", model: "holding:1:string[2]"}`,
		"service: record, readings: {values: {t: {scale: 0.1, offset: -400, unit: C, deadband: 0.5}}}"))
	r.await(t, `"units":{"t":"C"}`, `{"model":"ABC","on":1,"t":37.1}`)

	if os.Symlink(device, device+"-alias") != nil || os.WriteFile(device+"-file", nil, 0o600) != nil {
		t.Fatal("cannot create the files")
	}
	for suffix, want := range map[string]string{"-alias": "", "-file": "not a serial device", "-missing": "plugged in"} {
		if got := test(node, device+suffix); got.OK != (want == "") || !strings.Contains(got.Error, want) {
			t.Errorf("%s: got %+v, want the error %q", suffix, got, want)
		}
	}
	adapter.Stop()
	r.await(t, `"quality":"bad"`)
	adapter.Start()
	r.await(t, `"quality":"good"`, `"t":37.1`)
}

func TestSerialConnectionFromAnotherNode(t *testing.T) {
	t.Parallel()
	device := filepath.Join(t.TempDir(), "adapter")
	testservers.SerialAdapter(t, device, testservers.ModbusRTU(t))
	fleet := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: kittest.Binary(t), Nodes: 2})
	other, owner := &nodetest.Node{API: fleet.Boxes[0].API, T: t}, fleet.Boxes[1]
	spec := serialSpec(owner.Name, device)
	other.Apply("kind: outgoing\nname: plc\nspec: " + spec + "\n---\n" + modbusChannel(`every: 100ms, registers: {n: "input:0"}`, "service: signalbox.echo"))
	testkit.Eventually(t, "the owner polls", func() bool { return processed(t, &nodetest.Node{API: owner.API}) > 0 })
	testkit.Succeeds(t, func() error {
		ping, _ := other.API.Call(t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "plc"})
		test, _ := other.API.Call(t.Context(), connectionapi.TestConnectionOp, wire.WithBody(connectionapi.TestConnection{Spec: []byte(spec)}))
		all, _ := other.API.List(t.Context(), statusapi.ListConnections, statusapi.ListConnectionsInput{All: true})
		if up := len(all) == 1 && all[0].Enabled && all[0].State == "up"; !up || !ping.OK || !test.OK || test.Node != owner.Name {
			return fmt.Errorf("got %+v, %+v and %+v; want the results of %s", ping, test, all, owner.Name)
		}
		return nil
	})
	applied, err := other.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{
		Name: "poll.yaml", Text: modbusChannel(`registers: {n: "input:0"}`, "service: signalbox.echo, nodes: "+fleet.Boxes[0].Name),
	}}}))
	if !strings.Contains(fmt.Sprint(applied), "set nodes="+owner.Name) {
		t.Errorf("got %+v, %v; want a warning", applied, err)
	}
	other.Apply("kind: outgoing\nname: plc\nspec: " + serialSpec("gone", device))
	kittest.AwaitProblem(t, other, `"gone", which is not in the cluster`)
}
