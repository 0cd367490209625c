package protocols_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/tests/kittest"
)

func TestOPCUAWithNodeOPCUA(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	server, _ := testservers.OPCUA(t)
	n, r := startNode(t)
	n.Apply(fmt.Sprintf("kind: outgoing\nname: plc\nspec: {type: opcua, host: 127.0.0.1, port: %d, allow: [127.0.0.1], timeout: 10s, opcua: {policy: none, writable: true}}", server.Port))
	operation := serveOperations(t, n, "opcua")
	call := func(verb, args string, want ...string) {
		t.Helper()
		operation(verb, strings.ReplaceAll(args, "@", "nsu=urn:plant;s="), want...)
	}
	call("read", `{"nodes":["@Setpoint","@Recipe","@Drift","@Nothing"]}`, `"value":21.3,"quality":"good","status":"Good","time":"2`, `"Käse"`,
		`"value":9,"quality":"uncertain"`, `"value":null,"quality":"bad","status":"BadNodeIdUnknown"`)
	call("read", `{"nodes":["nsu=urn:other;s=Level"]}`, `"quality":"bad"`)
	call("read", `{"nodes":["i=2256"]}`, `"quality":"bad"`, "structures are not supported")
	for name, value := range map[string]string{
		"Setpoint": "0.1", "Count": "-32768", "Total": `"18446744073709551615"`, "Running": "true", "Profile": "[4,-5]",
		"Recipe": `"` + strings.Repeat("long ", 30_000) + `"`, // several chunks
	} {
		call("write", `{"node":"@`+name+`","value":`+value+"}")
		call("read", `{"nodes":["@`+name+`"]}`, `"value":`+value+",")
	}
	call("write", `{"node":"@Count","value":32768}`, "does not fit the type int16")
	call("write", `{"node":"@Count","value":"x","type":"string"}`, `"failed":502`, "BadTypeMismatch")
	call("write", `{"node":"@Serial","value":"B2"}`, `"failed":502`, "BadNotWritable")
	call("write", `{"node":"@Nothing","value":1}`, "BadNodeIdUnknown")

	n.Apply(`kind: channel
name: plant
spec: {transport: opcua, connection: plc, service: record, opcua: {every: 50ms, nodes: {level: "nsu=urn:plant;s=Level", missing: "ns=1;i=999999"}}}`)
	r.await(t, `"name":"missing"`, `"quality":"bad"`)
	r.await(t, `"name":"level"`, `"quality":"good"`, `"value":1.5`)
	for i := range 3 {
		call("write", fmt.Sprintf(`{"node":"@Level","value":%d}`, i))
		if got := r.await(t, fmt.Sprintf(`"value":%d}`, i)); len(got) != 1 {
			t.Errorf("got %q, want only the change", got)
		}
	}
	kittest.AwaitProblem(t, n, "cannot read missing: BadNodeIdUnknown")

	server.Freeze()
	r.await(t, `"name":"level"`, `"status":"BadNoCommunication"`, "no keep-alive")
	kittest.AwaitProblem(t, n, "the subscription is interrupted")
	server.Kill()
	server.Start()
	r.await(t, `"name":"level"`, `"quality":"good"`, `"value":1.5`)
	call("write", `{"node":"@Level","value":8}`)
	r.await(t, `"value":8}`)
}
