package protocols_test

import (
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/tests/kittest"
)

// A node polls 20 units of one gateway each second, and three of them are silent from the start.
func TestPollsWithSilentUnits(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const units, silent, seconds = 20, 3, 60
	var polls atomic.Int64
	_, port, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, func(c net.Conn) {
		for request := make([]byte, 12); ; {
			if _, err := io.ReadFull(c, request); err != nil {
				return
			}
			if request[6] <= silent {
				continue
			}
			<-time.After(20 * time.Millisecond) // a request and its response at 9,600 baud
			if request[7] == 4 {                // not a ping
				polls.Add(1)
			}
			c.Write([]byte{request[0], request[1], 0, 0, 0, 5, request[6], request[7], 2, 0, 0})
		}
	}))
	n, _ := startNode(t)
	definitions := []string{strings.Replace(modbusConnection(port, ""), "writable: true", "response_timeout: 1s", 1)}
	for unit := 1; unit <= units; unit++ {
		definitions = append(definitions, fmt.Sprintf("kind: channel\nname: unit%d\nspec: {transport: modbus, connection: plc, service: record, modbus: {unit: %[1]d, registers: {n: 'input:0'}}}", unit))
	}
	n.Apply(strings.Join(definitions, "\n---\n"))
	for _, minute := range []string{"first", "second"} {
		<-time.After(seconds * time.Second) // the measurement
		share := 100 * float64(polls.Swap(0)) / ((units - silent) * seconds)
		testkit.Report(t, testkit.Measured("polls of the live units in the "+minute+" minute", share, "%").AtLeast(90))
	}
	kittest.AwaitProblem(t, n, "unit 3 has been down since")
}
