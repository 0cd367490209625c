package tcp_test

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

func TestAcknowledgementSettings(t *testing.T) {
	t.Parallel()
	const waits = `"application_ack":true`
	for name, tc := range map[string]struct{ settings, application, reply, want string }{
		"Latin-1 text":     {reply: ack("AA", "1|\xfcbernommen \\XFC\\"), want: `"text":"übernommen ü"`},
		"line break":       {reply: ack("AA", "1|all\rdone"), want: `"text":"all done"`},
		"undecodable data": {reply: ack("AA", "1\rPID|\xfc"), want: "502 peer: the reply is not valid"},
		"AE by default":    {reply: ack("AE", "1"), want: "422 "},
		"AE is retried":    {settings: `"final_ae":false`, reply: ack("AE", "1"), want: "502 "},
		"CA by default":    {reply: ack("CA", "1") + ack("AE", "1"), want: `"code":"CA"`},
		"final AE":         {settings: waits, reply: ack("AE", "1"), want: "422 "},
		"AR is temporary":  {settings: waits, reply: ack("AR", "1"), want: "502 "},
		"CA, then AE":      {settings: waits, reply: ack("CA", "1") + ack("AE", "1"), want: "422 "},
		"CA, then AA":      {settings: waits, reply: ack("CA", "1") + ack("AE", "0") + ack("AA", "1"), want: `"code":"AA"`},
		"only CA":          {settings: waits, reply: ack("CA", "1"), want: "424 "},
		"ER, then AE":      {settings: waits + `,"error_wait":"25s"`, application: "ER", reply: ack("CA", "1") + ack("AE", "1"), want: "422 "},
		"ER, then closed":  {settings: waits, application: "ER", reply: ack("CA", "1"), want: `"code":"CA"`},
		"not requested":    {settings: waits, application: "NE", reply: ack("CA", "1"), want: `"code":"CA"`},
	} {
		address, _ := serveMLLP(t, func(c net.Conn, _ string) {
			_, _ = io.WriteString(c, tc.reply)
			_ = c.Close()
		})
		got, err := connect(t, address, `,"tcp":{`+tc.settings+"}").Do(t.Context(), "tcp.hl7", hl7Args("1", "AL", cmp.Or(tc.application, "AL")))
		if err != nil {
			got = fmt.Sprint(err.Status, " ", err.Message, err.Cause)
		}
		if !strings.Contains(got, tc.want) || strings.Contains(got, "tcp.framing") {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}

func TestSilenceAfterCAIsSuccessWithER(t *testing.T) {
	t.Parallel()
	address, _ := serveMLLP(t, func(c net.Conn, id string) { _, _ = io.WriteString(c, ack("CA", id)) })
	b := connect(t, address, `,"tcp":{"application_ack":true,"error_wait":"10ms"}`)
	b.Must("tcp.hl7", hl7Args("1", "AL", "ER"))
	b.Must("tcp.hl7", hl7Args("2", "AL", "ER"))
}

func TestApplicationAckIsConfirmed(t *testing.T) {
	t.Parallel()
	confirmation := make(chan string, 1)
	address := connectortest.ServeConns(t, nil, func(c net.Conn) {
		in := bufio.NewReader(c)
		_, _ = in.ReadString(0x1c)
		_, _ = io.WriteString(c, ack("CA", "1")+"\x0bMSH|^~\\&|||||||ACK|R7|P|2.5|||AL|NE\rMSA|AA|1\r\x1c\r")
		got, _ := in.ReadString(0x1c)
		confirmation <- got
	})
	connect(t, address, `,"tcp":{"application_ack":true}`).Must("tcp.hl7", hl7Args("1", "AL", "AL"))
	if got := <-confirmation; !strings.Contains(got, "MSA|CA|R7") {
		t.Errorf("got %q, want CA", got)
	}
}

// Both receivers serve one connection at a time, and one ignores all but its first message.
func TestLimitedReceivers(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	for _, closes := range []bool{false, true} {
		var busy sync.Mutex
		ids := make(chan string, 20)
		address := connectortest.ServeConns(t, nil, func(c net.Conn) {
			busy.Lock()
			defer busy.Unlock()
			defer c.Close()
			for in, n := bufio.NewReader(c), 0; ; n++ {
				message, err := in.ReadString(0x1c)
				if err != nil || closes && n > 0 {
					return
				}
				id := strings.Split(message, "|")[9]
				ids <- id
				_, _ = io.WriteString(c, ack("AA", id))
			}
		})
		b := connect(t, address, fmt.Sprintf(`,"tcp":{"connection_per_message":%t}`, closes))
		for i, accept := range []string{"", "", "NE", "NE", "", "NE"} {
			b.Must("tcp.hl7", hl7Args(fmt.Sprint(i), accept, ""))
			testkit.Eventually(t, "the message arrives", func() bool { return len(ids) > 0 })
			if got := <-ids; got != fmt.Sprint(i) {
				t.Fatalf("got message %s, want %d", got, i)
			}
		}
		if closes {
			b = connect(t, address, "")
			b.Must("tcp.hl7", hl7Args("1", "", ""))
			b.Refused("tcp.hl7", hl7Args("2", "", ""), service.CodeOutgoing, "tcp.connection_per_message")
			b.Must("tcp.hl7", hl7Args("2", "", ""))
			b.Must("tcp.hl7", hl7Args("3", "", ""))
		}
	}
}
