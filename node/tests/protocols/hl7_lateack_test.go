package protocols_test

import (
	"bufio"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
)

// The service sends each message to two receivers, of which one rejects it after CA.
func TestLateRejectionIsAFailedMessage(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	n, l := startRelay(t, nodetest.Options{})
	late, reject := &lab{}, make(chan struct{})
	var repaired atomic.Bool
	_, port, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, func(c net.Conn) {
		for in := bufio.NewReader(c); ; {
			frame, err := in.ReadString(0x1c)
			if err != nil {
				return
			}
			_, _ = in.Discard(1)
			late.mu.Lock()
			late.received = append(late.received, frame[1:len(frame)-1])
			late.mu.Unlock()
			_, _ = io.WriteString(c, framed("MSH|^~\\&\rMSA|CA|M1"))
			if !repaired.Load() {
				<-reject
				_, _ = io.WriteString(c, framed("MSH|^~\\&\rMSA|AE|M1|no bed"))
			}
		}
	}))
	n.Apply("kind: outgoing\nname: late\nspec: {type: tcp, host: 127.0.0.1, allow: [127.0.0.1], tls: {mode: none}, port: " + port + "}")
	n.Deploy("both", `import { service } from "@signalbox/sdk";
export const both = service({ name: "both.relay", handle(ctx, message: any) {
  for (const name of ["lab", "late"]) ctx.conn.tcp(name).hl7({ message });
} });`)
	const message = "MSH|^~\\&|||||||ADT^A01|M1|P|2.5|||AL|AL\rPID|1||a\\X0D0A\\b||\r"
	p := dial(t, listen(t, n, "in", "", "body: hl7, service: both.relay"))
	p.send(framed(message))
	p.expect("MSA|CA|M1")
	l.expect(t, message)
	late.expect(t, message)

	close(reject)
	failed := unresolvedMessages(t, n, 1)["outgoing_failed"][0]
	if !strings.Contains(failed.Error, `"M1": AE "no bed"`) || failed.Service != "both.relay" {
		t.Errorf("the failed message is %+v", failed)
	}
	testkit.Eventually(t, "the status has a finding", func() bool {
		status, err := n.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		return err == nil && status.Health != nil && len(status.Health.Findings) > 0
	})
	repaired.Store(true)
	resend(t, n, failed, "done")
	late.expect(t, message)
	l.expect(t)
	unresolvedMessages(t, n, 0)
}

func TestLateRejectionOfATarget(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	forBothDeliveries(t, func(t *testing.T, n *nodetest.Node, settings string) {
		lab, archive := newByteReceiver(t, n, "lab", ""), newByteReceiver(t, n, "archive", "")
		lab.plan(replyLateAE)
		message := enhancedMessage("M1")
		p := dial(t, saveRelay(t, n, "adt", ", async: true", "{name: archive, connection: archive, hl7: {}}, {name: lab, connection: lab, "+settings+"}"))
		p.send(mllpFrame(message))
		archive.expect(message)
		resend(t, n, onlyUnresolved(t, n), "done")
		lab.expect(message, message)
		archive.expect()
	})
}

func TestNoMessageOvertakesACommitError(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	forBothDeliveries(t, func(t *testing.T, n *nodetest.Node, settings string) {
		lab := newByteReceiver(t, n, "lab", "")
		lab.plan("CE", "CA", "CA")
		first, second := enhancedMessage("M1"), enhancedMessage("M2")
		p := dial(t, saveRelay(t, n, "adt", ", async: true", "{name: lab, connection: lab, "+settings+"}"))
		p.send(mllpFrame(first) + mllpFrame(second))
		lab.expect(first, first, second)
		unresolvedMessages(t, n, 0)
	})
}

// enhancedMessage requests both acknowledgements.
func enhancedMessage(id string) string {
	return "MSH|^~\\&|||||||ADT^A01|" + id + "|P|2.5|||AL|AL\rPID|1||\r"
}

// forBothDeliveries runs a test with the settings of an HL7 target without and with a queue.
func forBothDeliveries(t *testing.T, test func(t *testing.T, n *nodetest.Node, settings string)) {
	t.Helper()
	for name, settings := range map[string]string{"direct": "hl7: {}", "queued": "hl7: {}, queue: true"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, nodetest.Start(t, nodetest.Options{}), settings)
		})
	}
}
