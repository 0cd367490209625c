package protocols_test

import (
	"io"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/statusapi"
)

// connectGateway defines the connection "plc" and polls its unit 2. Unit 1 is silent until it is
// repaired, and then counts the reads of address 7. Both ignore address 9.
func connectGateway(t *testing.T, n *nodetest.Node, r *recorder) (repaired *atomic.Bool, reads *atomic.Int64) {
	t.Helper()
	repaired, reads = new(atomic.Bool), new(atomic.Int64)
	_, port, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, func(c net.Conn) {
		for request := make([]byte, 12); ; {
			if _, err := io.ReadFull(c, request); err != nil {
				return
			}
			if request[6] == 1 && !repaired.Load() || request[9] == 9 {
				continue
			}
			if request[9] == 7 {
				reads.Add(1)
			}
			c.Write([]byte{request[0], request[1], 0, 0, 0, 5, request[6], request[7], 2, 0, 0})
		}
	}))
	n.Apply(strings.Replace(modbusConnection(port, ""), "writable: true", "writable: true, response_timeout: 200ms", 1))
	n.Apply("{kind: channel, name: live, spec: {transport: modbus, connection: plc, service: record, modbus: {unit: 2, registers: {n: 'input:0'}}}}")
	r.await(t, `"quality":"good"`)
	return repaired, reads
}

func TestDeadUnitHasItsOwnFinding(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n, r := startNode(t)
	s := newBufferedSite(t, n.API)
	connectGateway(t, n, r)
	s.awaitFinding(healthapi.ConditionConnectionDown, "uplink")
	for _, settings := range []string{onDisk, "service: record, readings: {buffer: memory}"} {
		s.poll("100ms", settings)
		if f := s.awaitFinding(healthapi.ConditionReadingsDegraded, "unit 1"); f.Name != "poll" || f.NoAlert {
			t.Errorf("got %+v, want an alert for the channel", f)
		}
		status, err := n.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		if s.must(nil, err); slices.ContainsFunc(status.Health.Findings, func(f healthapi.Finding) bool { return f.Condition == healthapi.ConditionChannelDown }) {
			t.Errorf("got %+v, want no channel that is down", status.Health.Findings)
		}
	}
}

// A message waits for a dead unit, but not for an address that a working unit ignores.
func TestMessagesWaitForADeadUnit(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n, r := startNode(t)
	repaired, reads := connectGateway(t, n, r)
	n.Deploy("meter", `import { service } from "@signalbox/sdk";
export const read = service({ name: "meter.read", handle(ctx, { address }: any) { ctx.conn.modbus("plc").read({ table: "input", address }); } });`)
	n.Apply("{kind: channel, name: read, spec: {method: POST, path: /read, async: true, attempts: 1, service: meter.read}}")
	n.Do("POST", "/read", `{"address":7}`, "Content-Type", "application/json")
	kittest.AwaitProblem(t, n, "unit 1 of the outgoing connection plc is down")
	serveOperations(t, n, "modbus")("write", `{"table":"holding","address":1,"values":[1]}`, `"failed":502`) // not 424: it was not sent
	repaired.Store(true)
	testkit.Eventually(t, "the message reaches the unit", func() bool { return reads.Load() > 0 })
	n.Do("POST", "/read", `{"address":9}`, "Content-Type", "application/json")
	unresolved(t, n, 1)
}
