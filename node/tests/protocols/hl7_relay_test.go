package protocols_test

import (
	"bufio"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/serviceapi"
)

const relayTypeScript = `import { hl7, service, t } from "@signalbox/sdk";
export const relay = service({ name: "ts.relay", handle(ctx, input: any) {
  for (const message of [input].flat()) ctx.conn.tcp("lab").hl7({ message });
} });
export const change = service({ name: "ts.change", handle(ctx, message: any) {
  hl7.set(message, "PID-3.1", "changed");
  ctx.conn.tcp("lab").hl7({ message });
} });
export const publish = service({ name: "ts.publish", handle(ctx, message) { ctx.publish("results", message); } });
export const strict = service({ name: "ts.strict", input: t.object({ segments: t.array(t.any()) }), handle(ctx, message) {
  const { reply } = ctx.conn.tcp("lab").hl7({ message: hl7.format(message) });
  if ("layout" in reply || "layout" in hl7.parse("MSH|^~\\&||", { exact: false })) throw new Error("layout");
} });
export const narrow = service({ name: "ts.narrow", input: t.object({ segments: t.array(t.any()) }), handle(ctx, message: any) {
  if ("layout" in message) throw new Error("layout");
  hl7.set(message, "PID-3.1", "changed");
  ctx.conn.tcp("lab").hl7({ message });
} });
export const nested = service({ name: "ts.nested", handle(ctx, message) { ctx.invoke("ts.strict", message); } });
export const typed = service({ name: "ts.typed", input: t.object({ segments: t.array(t.any()), layout: t.optional(t.string()) }),
  handle(ctx, message) { ctx.invoke("ts.relay", message); } });
export const mutate = service({ name: "ts.mutate", handle() {
  const m = { segments: Array.from({ length: 200 }, (_, i): any => ({ OBX: { 1: i + 1 } })) };
  const get = (i: number) => hl7.get(m, "OBX[" + i + "]-1"), seen = [get(100)];
  m.segments[5] = { NTE: {} };
  seen.push(get(101));
  delete m.segments[6].OBX;
  return [...seen, get(101)];
} });
export const sum = service({ name: "ts.sum", handle(ctx, { results, rounds }: any) {
  let total = 0;
  while (rounds--) {
    const message = hl7.parse("MSH|^~\\&\r" + "OBX|1|NM|K^Potassium^L||4|mmol/L|3-5|N|||F\r".repeat(results));
    for (let i = 1; i <= results; i++) total += Number(hl7.get(message, "OBX[" + i + "]-5"));
  }
  return total;
} });`

const relayPython = `from dataclasses import dataclass
from typing import Any
from signalbox import Context, service
from signalbox.library import hl7

@service(name="py.change")
def change(ctx: Context, message: dict[str, Any]) -> None:
    hl7.set(message, "PID-3.1", "changed")
    ctx.conn.tcp("lab").hl7(message)

@dataclass
class Narrow:
    segments: list[dict[str, Any]]

@service(name="py.narrow")
def narrow(ctx: Context, message: Narrow) -> None:
    ctx.conn.tcp("lab").hl7({"segments": message.segments})

@service(name="py.sum")
def total(ctx: Context, size: dict[str, int]) -> int:
    text = "MSH|^~\\&\r" + "OBX|1|NM|K^Potassium^L||4|mmol/L|3-5|N|||F\r" * size["results"]
    messages = (hl7.parse(text) for _ in range(size["rounds"]))
    return sum(int(hl7.get(message, f"OBX[{i + 1}]-5")) for message in messages for i in range(size["results"]))
`

// lab is a receiver that closes the connection after each message.
type lab struct {
	rejects atomic.Pointer[string] // a part of the messages that get AE

	mu       sync.Mutex
	received []string
}

func (l *lab) serve(c net.Conn) {
	defer c.Close()
	in := bufio.NewReader(c)
	frame, err := in.ReadString(0x1c)
	if err != nil {
		return
	}
	_, _ = in.Discard(1)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.received = append(l.received, frame[1:len(frame)-1])
	verdict := "AA|%s|\xfcbernommen"
	if part := l.rejects.Load(); part != nil && strings.Contains(frame, *part) {
		verdict = "AE|%s|unknown patient"
	}
	_, _ = io.WriteString(c, framed("MSH|^~\\&\rMSA|"+fmt.Sprintf(verdict, strings.Split(frame, "|")[9])))
}

// expect requires that exactly these messages have arrived since the previous call.
func (l *lab) expect(t *testing.T, want ...string) {
	t.Helper()
	testkit.Eventually(t, "the messages arrive", func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return len(l.received) >= len(want)
	})
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, got := range l.received {
		if i >= len(want) || got != want[i] {
			t.Fatalf("message %d of %d is\n%q, want\n%q", i+1, len(want), got, want[min(i, len(want)):min(i+1, len(want))])
		}
	}
	l.received = nil
}

func framed(message string) string { return "\x0b" + message + "\x1c\r" }

func startRelay(t *testing.T, o nodetest.Options) (*nodetest.Node, *lab) {
	t.Helper()
	s, err := sdk.Func("go.change", func(ctx *sdk.Ctx, m *hl7.Message) (*hl7.Message, error) {
		err := m.Set("PID-3.1", "changed")
		if err == nil {
			_, err = ctx.TCPHl7("lab", sdk.TCPHl7Args{Message: m})
		}
		return nil, err
	})
	narrow, invalid := sdk.Func("go.narrow", func(ctx *sdk.Ctx, m *struct {
		Segments []map[string]any `json:"segments"`
	},
	) (*struct{}, error) {
		_, err := ctx.TCPHl7("lab", sdk.TCPHl7Args{Message: m})
		return nil, err
	})
	module, err := sdk.NewModule("go", []service.Service{s, narrow}, err, invalid)
	if err != nil {
		t.Fatal(err)
	}
	o.Compiled = []service.Module{module}
	n, l := nodetest.Start(t, o), &lab{}
	_, port, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, l.serve))
	n.Apply("kind: outgoing\nname: lab\nspec: {type: tcp, host: 127.0.0.1, allow: [127.0.0.1], tls: {mode: none}, " +
		"tcp: {connection_per_message: true}, port: " + port + "}")
	n.Deploy("ts", relayTypeScript)
	return n, l
}

func startPythonRelay(t *testing.T) (*nodetest.Node, *lab) {
	t.Helper()
	n, l := startRelay(t, nodetest.Options{Settings: map[string]string{"python": testkit.Python(t)}})
	pkg := api.NewPackage("py", map[string][]byte{"main.py": []byte(relayPython)})
	if _, err := n.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err != nil {
		t.Fatal(err)
	}
	return n, l
}

// generate returns messages with varied escapes and character sets, and one of the line ends each.
func generate(r *rand.Rand, count int, lineEnds ...string) (messages []string) {
	charsets := [][]string{
		{"", "ü", `\XC3A4\`},
		{"ASCII", "Müller"},
		{"UNICODE UTF-8", "四😀", `\Xc3\\Xa4\`},
		{"8859/1", "\xfc", `\XFC\`},
		{"8859/5", "\xb6\xd0"},
		{"8859/15", "\xa4"},
		{"BIG-5", "\xa5\x7c", "\xb3\x5c", "\xa4\x51", "\xa2\xcc"},
		{"GB 18030-2000", "\x81\x7c", "\x81\x30\x81\x30", "\xa2\xe3"},
		{"KS X 1001", "\xb0\xa1"},
	}
	common := strings.Split(`a\X0D0A\b,\X0A\,\X09\,\XE4\,\\srv\reports\1.pdf,abc#,\.br\,\H\high\N\,\E\T\E\,\F\,"", ,4.10,|,||,^,^^,~,&`, ",")
	for i := range count {
		set, end := charsets[r.IntN(len(charsets))], lineEnds[r.IntN(len(lineEnds))]
		var m strings.Builder
		fmt.Fprintf(&m, `MSH|^~\&%s|HIS||LAB||20260301||ORU^R01|M%d|P|2.7||||||%s%sPID|1||4711^`, "#"[:r.IntN(2)], i, set[0], end)
		for segments := 1 + r.IntN(4); segments > 0; segments-- {
			for range r.IntN(8) {
				m.WriteString(common[r.IntN(len(common))] + strings.Repeat(set[1+r.IntN(len(set)-1)], r.IntN(2)))
			}
			if m.WriteString(end); segments > 1 {
				m.WriteString("OBX|")
			}
		}
		messages = append(messages, m.String())
	}
	return messages
}

// checkRelay sends generated messages to a new channel, and expects them with this patient ID.
func checkRelay(t *testing.T, n *nodetest.Node, l *lab, count int, settings, patient string) {
	t.Helper()
	p := dial(t, listen(t, n, "in", "", "body: hl7, service: "+settings))
	messages := generate(testkit.Rand(t), count, "\r", "\r", "\r\n", "\n")
	for i, m := range messages {
		_ = p.SetDeadline(time.Now().Add(testkit.Patience))
		p.send(framed(m))
		p.expect("MSA|AA|")
		messages[i] = strings.Replace(m, "4711", patient, 1)
	}
	l.expect(t, messages...)
}

func TestRelayIsExact(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	n, l := startRelay(t, nodetest.Options{})
	n.Apply("kind: channel\nname: results\nspec: {transport: topic, topic: {name: results}, service: ts.relay}")
	checkRelay(t, n, l, 1000, "ts.relay", "4711")
	checkRelay(t, n, l, 30, "ts.change", "changed")
	checkRelay(t, n, l, 30, "ts.typed", "4711")
	checkRelay(t, n, l, 30, "go.change", "changed")
	checkRelay(t, n, l, 30, "ts.publish", "4711")
	checkRelay(t, n, l, 30, "ts.relay, async: true", "4711")
}

func TestPythonRelayIsExact(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	n, l := startPythonRelay(t)
	checkRelay(t, n, l, 30, "py.change", "changed")
	checkRelay(t, n, l, 30, "py.narrow", "4711")
}

func TestRejectedMessageIsShownAndResent(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	n, l := startRelay(t, nodetest.Options{})
	n.Apply("kind: secret\nname: key\nspec: {value: hunter22, packages: [ts]}")
	message := strings.TrimSuffix(admit("1", "M\xfcller^hunter\\X32\\2||", "||||||8859/1")[1:], "\x1c\r")
	for async, reply := range map[string]string{"false": "MSA|AE|1|unknown patient\r", "true": "MSA|AA|1"} {
		l.rejects.Store(new("PID"))
		p := dial(t, listen(t, n, "in-"+async, "", "body: hl7, service: ts.relay, async: "+async))
		p.send(framed(message))
		p.expect(reply)
		failed := unresolvedMessages(t, n, 1)["outgoing_failed"][0]
		l.expect(t, message)
		if view := viewOf(t, n, failed); !strings.Contains(view, "{PID-5.1 Müller} {PID-5.2 ") || strings.Contains(view, "hunter") {
			t.Errorf("the view is %s", view)
		}
		l.rejects.Store(nil)
		resend(t, n, failed, "done")
		l.expect(t, message)
		unresolvedMessages(t, n, 0)
	}

	l.rejects.Store(new("PID"))
	n.Apply("kind: channel\nname: web\nspec: {method: POST, path: /hl7, body: hl7, service: ts.relay, messages: {keep: all, content: all, redact: [pid]}}")
	n.Do("POST", "/hl7", framed(message)+"\x1a")
	l.expect(t, message)
	var listed []messageapi.Message
	testkit.Eventually(t, "the message is listed", func() bool {
		page, _ := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: "web"})
		listed = page.Items
		return len(listed) > 0
	})
	if view := viewOf(t, n, listed[0]); !strings.Contains(view, "{MSH-9.2 A01}") || strings.Contains(view, "ller") {
		t.Errorf("the redacted view is %s", view)
	}
}

func TestFormatWithoutLayoutIsTheStandardForm(t *testing.T) {
	t.Parallel()
	n, l := startRelay(t, nodetest.Options{})
	const header = "MSH|^~\\&|||||||ADT^A01|1|P|2.5\r"
	p := dial(t, listen(t, n, "in", "", "body: hl7, service: ts.nested"))
	p.send(framed(header + "PID|1||a\nb||\r"))
	p.expect("MSA|AA|")
	l.expect(t, header+"PID|1||a\\.br\\b\r")
	if out, err := n.API.Invoke(t.Context(), "ts.mutate", []byte("{}"), ""); err != nil || !strings.Contains(string(out.Body), `["100","102","103"]`) {
		t.Errorf("hl7.get after changes: %+v, %v", out, err)
	}
}

func TestCorrectionRetainsCharset(t *testing.T) {
	t.Parallel()
	n, l := startRelay(t, nodetest.Options{})
	l.rejects.Store(new("wrong"))
	p := dial(t, listen(t, n, "in", "", "body: hl7, service: ts.relay"))
	for declared, name := range map[string]string{"8859/1": "M\xfcller", "UNICODE UTF-8": "Müller"} {
		message := "MSH|^~\\&|||||||ADT^A01|1|P|2.5||||||" + declared + "\rPID|wrong|" + name + "|\r"
		p.send(framed(message))
		p.expect("MSA|AE|")
		ids := []string{unresolvedMessages(t, n, 1)["outgoing_failed"][0].ID}
		out, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: ids, Edit: true, DryRun: true}))
		if err != nil || out.Items[0].Editable == nil || !strings.Contains(out.Items[0].Editable.Text, "Müller") {
			t.Fatalf("got %+v, %v", out, err)
		}
		out, err = n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: ids, Input: new(strings.Replace(out.Items[0].Editable.Text, "wrong", "right", 1))}))
		if err != nil || out.Items[0].Outcome != "done" {
			t.Fatalf("got %+v, %v", out, err)
		}
		l.expect(t, message, strings.Replace(message, "wrong", "right", 1))
		unresolvedMessages(t, n, 0)
	}
}

func viewOf(t *testing.T, n *nodetest.Node, m messageapi.Message) string {
	t.Helper()
	content, err := n.API.Call(t.Context(), messageapi.GetMessageContent, wire.ID{ID: m.ID})
	if err != nil || content.Input == nil {
		t.Fatalf("got %+v, %v", content, err)
	}
	return fmt.Sprint(content.Input.HL7)
}

func TestPaceOfGet(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	n, _ := startPythonRelay(t)
	for name, limit := range map[string]float64{"ts.sum": 30, "py.sum": 16} {
		perMessage := func(results int) float64 {
			start, rounds := time.Now(), 800/results
			out, err := n.API.Invoke(t.Context(), name, fmt.Appendf(nil, `{"results":%d,"rounds":%d}`, results, rounds), "")
			if err != nil || strings.TrimSpace(string(out.Body)) != "3200" {
				t.Fatalf("got %+v, %v", out, err)
			}
			return time.Since(start).Seconds() / float64(rounds)
		}
		many, few := testkit.Medians(15, func() float64 { return perMessage(400) }, func() float64 { return perMessage(40) })
		testkit.Report(t, testkit.Measured(name+" of 400 results", many, "s").Against("40 results", few).AtMost(limit).Target(12))
	}
}
