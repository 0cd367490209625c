package protocols_test

import (
	"fmt"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/nodetest"
)

func cpuTime(t *testing.T) time.Duration {
	t.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		t.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// A node polls 100 blocks of ten registers per second, and calls a TypeScript service for each.
func TestCostOfModbusPolling(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const channels, window = 100, 20 * time.Second
	server := testservers.Modbus(t)
	n := nodetest.Start(t, nodetest.Options{})
	n.Deploy("meter", `import { service } from "@signalbox/sdk";
export const check = service({ name: "meter.check", handle(_ctx, reading: any) {
  if (reading.values.block.length !== 10) throw new Error("incomplete");
} });`)
	definitions := modbusConnection(server.Port, "")
	for i := range channels {
		definitions += fmt.Sprintf("\n---\nkind: channel\nname: block%d\nspec: {transport: modbus, connection: plc, service: meter.check, modbus: {registers: {block: 'input:%d[10]'}}}", i, 10*i)
	}
	n.Apply(definitions)
	testkit.Eventually(t, "the node is warm", func() bool { return processed(t, n) >= 5*channels })
	before, cpu, start := processed(t, n), cpuTime(t), time.Now()
	<-time.After(window) // the measurement
	used, took := cpuTime(t)-cpu, time.Since(start)
	rate, share := (processed(t, n)-before)/took.Seconds(), 100*used.Seconds()/took.Seconds()
	testkit.Report(t, testkit.Measured("polls of 100 Modbus blocks", rate, "/s").AtLeast(0.9*channels))
	testkit.Report(t, testkit.Measured("their share of a core", share, "%").Under(10))
}

// processed returns how many messages all channels have processed successfully.
func processed(t *testing.T, n *nodetest.Node) (sum float64) {
	t.Helper()
	metrics, err := n.API.Metrics(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(metrics)) {
		if _, value, found := strings.Cut(line, `verdict="done"} `); found && strings.HasPrefix(line, "signalbox_consumer_settled_total") {
			count, _ := strconv.ParseFloat(strings.TrimSpace(value), 64)
			sum += count
		}
	}
	return sum
}
