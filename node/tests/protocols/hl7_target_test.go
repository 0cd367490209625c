package protocols_test

import (
	"encoding/hex"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	builder "signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/node/wire/todoapi"
)

const labPatches = `fields: [{to: MSH-5, value: {constant: "L&B"}}, {to: PID-9, value: PID-5}, {to: PID-19, clear: true}, {to: "OBX[].OBX-11", value: {constant: C}}]`

// patchedMessages returns unusual messages, and what [labPatches] and dropping NK1 turn them into.
func patchedMessages() (received, patched []string) {
	var results strings.Builder
	for i := range 600 { // among so many, some checksums are equal
		fmt.Fprintf(&results, "OBX|%d||||%d||||||<F>C>%s\r", i, i*7, strings.Repeat("|", i%4))
	}
	for _, both := range []string{
		"MSH|^~\\&|HIS||<OLD>L\\T\\B>||2026||ADT^A01|1|P|2.5||||||8859/1||\rPID|1||7^^^||M\xfcller^J\\T\\K^^||\"\"||<>M\xfcller^J\\T\\K^^>||||||||||<123>>|||\r" +
			"<NK1|1|Roe||\rNK1|2\r>>ZAB|\\X4a\\\\H\\x\\N\\|C:\\temp|a\\.br\\b~~|\r",
		"MSH#*@!%#HIS##<>L&B>##2026##ADT*A01#2#P#2.3\r\nPID#1####A!F!B*|^####<>A!F!B*|^>#\r\nOBX#1####" + strings.Repeat("QUJD", 150_000) + "######<F>C>",
		"MSH|^~\\&|HIS||<>L\\T\\B>||2026||ORU^R01|3|P|2.5\rPID|1\r" + results.String(),
	} {
		// Each change is written as <OLD>NEW>.
		received, patched = append(received, changeMark.ReplaceAllString(both, "$1")), append(patched, changeMark.ReplaceAllString(both, "$2"))
	}
	return received, patched
}

var changeMark = regexp.MustCompile(`<([^>]*)>([^>]*)>`)

func TestHL7TargetRelaysExactly(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	lab, archive := newByteReceiver(t, n, "lab", ""), newByteReceiver(t, n, "archive", "")
	const targets = "{name: archive, connection: archive, hl7: {}}, {name: lab, connection: lab, hl7: {drop: [NK1]}, " + labPatches + "}"
	received, patched := patchedMessages()
	p := dial(t, saveRelay(t, n, "stored", ", async: true, attempts: 5, backoff: 10ms", targets))
	for i, message := range received {
		p.send(mllpFrame(message))
		p.expect("AA")
		archive.expect(message)
		lab.expect(patched[i])
	}

	// Only an acknowledgement of this message counts, and the other target gets no repeat.
	next := func(message string) string { return strings.Replace(message, "|1|P|", "|4|P|", 1) }
	lab.plan("AR", replyOtherID, replyGarbage, replyHangUp)
	p.send(mllpFrame(next(received[0])))
	lab.expect(slices.Repeat([]string{next(patched[0])}, 5)...)
	archive.expect(next(received[0]))

	p = dial(t, saveRelay(t, n, "direct", "", targets))
	lab.plan("AE")
	p.send(mllpFrame(received[0]))
	p.expect("MSA|AA|1") // the archive has the message, so the sender must not repeat it
	resend(t, n, unresolvedMessages(t, n, 1)["record_rejected"][0], "done")
	lab.expect(patched[0], patched[0])
	archive.expect(received[0])
}

func TestHL7TargetFiles(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	lab := newByteReceiver(t, n, "lab", "")
	received, patched := patchedMessages()
	second := func(message string) string { return strings.Replace(message, "|1|P|", "|4|P|", 1) }
	lab.plan("", "CR")
	saveFileImport(t, n, "hl7", `{name: one, connection: out, file: {name: "{MSH-10}.hl7", format: hl7, per: record}},
		{name: lab, connection: lab, hl7: {drop: [NK1]}, `+labPatches+`},
		{name: all, connection: out, file: {name: all.hl7, format: hl7, drop: [NK1]}, `+labPatches+`}`, received[0]+second(received[0])+received[2])
	lab.expect(patched[0], second(patched[0]), patched[2])
	expectOutputFile(t, n, "1.hl7", received[0])
	expectOutputFile(t, n, "all.hl7", patched[0]+patched[2])

	lab.plan("CR")
	resend(t, n, onlyUnresolved(t, n), "refused")
	lab.expect(second(patched[0]))
	rejected := onlyUnresolved(t, n)
	out, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{rejected.ID}, DryRun: true, Edit: true}))
	kittest.Check(t, err)
	input := strings.Replace(out.Items[0].Editable.Text, `"HIS"`, `"KIS"`, 1)
	input = strings.Replace(input, "{", `{"$targets": {"one": "skip"},`, 1)
	out, err = n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{rejected.ID}, Input: &input}))
	if err != nil || out.Items[0].Outcome != "done" {
		t.Fatalf("correction %s: %+v, %v", input, out, err)
	}
	lab.expect(strings.Replace(second(patched[0]), "HIS", "KIS", 1))
}

func TestHL7TargetFromRows(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	lab := newByteReceiver(t, n, "lab", "")
	lab.plan("", replyHangUp)
	const target = `{name: lab, connection: lab, hl7: {}, example: "MSH|^~\\&|||||||ADT^A04|X|P|2.5||||||8859/1\nPID|1", fields: [{to: PID-5.1, value: name}]}`
	saveFileImport(t, n, "csv", target, "id,name\n1,Müller^Sons\n1,Müller^Sons\n2,Łukasz\n")
	got := lab.take(3)
	if got[1] != got[2] || controlID(got[0]) == controlID(got[1]) || len(controlID(got[0])) != 20 || !strings.HasSuffix(got[0], "\rPID|1||||M\xfcller\\S\\Sons\r") {
		t.Errorf("want two control IDs, of which the second is repeated; got %q", got)
	}
	if rejected := onlyUnresolved(t, n); !strings.Contains(rejected.Error, "8859/1") {
		t.Errorf("got %+v; want a character that the set lacks", rejected)
	}
}

// unknownHL7 waits for the only unknown outcome, which must have this subject.
func unknownHL7(t *testing.T, n *nodetest.Node, subject string) (decision outcomeapi.OnceDecision) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		list, err := n.API.Call(t.Context(), todoapi.ListTodoWithContent, struct{}{})
		for _, item := range list.Items {
			if o := item.Outcomes; len(o) == 1 && o[0].Kind == "hl7" && o[0].Subject == subject {
				decision = outcomeapi.OnceDecision{Key: o[0].Key, Version: o[0].Version}
				return nil
			}
		}
		return fmt.Errorf("got %+v: %w", list.Items, err)
	})
	unresolvedMessages(t, n, 1)
	return decision
}

func TestHL7TargetWaitsForOperator(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	lab := newByteReceiver(t, n, "lab", "")
	p := dial(t, saveRelay(t, n, "adt", ", async: true, backoff: 10ms", "{name: lab, connection: lab, hl7: {on_no_ack: wait}}"))
	send := func(id string, replies ...string) string {
		lab.plan(replies...)
		p.send(admit(id, "Doe"))
		p.expect("MSA|AA|" + id)
		return strings.Trim(admit(id, "Doe"), "\x0b\x1c\r") + "\r"
	}

	first := send("1", "AR", replyHangUp) // AR is a known outcome
	decision := unknownHL7(t, n, "ADT^A01 1")
	_, err := n.API.Call(t.Context(), outcomeapi.SettleOnce, wire.WithBody(decision))
	kittest.Check(t, err)
	unresolvedMessages(t, n, 0)
	lab.expect(first, first)

	second := send("2", replyOtherID)
	decision = unknownHL7(t, n, "ADT^A01 2")
	lab.expect(second)
	_, err = n.API.Call(t.Context(), outcomeapi.ReleaseOnce, wire.WithBody(decision))
	kittest.Check(t, err)
	unresolvedMessages(t, n, 0)
	lab.expect(second)
}

func TestHL7TargetPreviewAndPython(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	const target = `{name: lab, connection: lab, hl7: {drop: [NK1]}, fields: [{to: PID-5.1, value: {constant: "A|B"}}]}`
	m, err := builder.Parse([]byte("name: a\nsource: {format: hl7, channel: {transport: tcp, tcp: {listen: ':2575'}}}\ntargets: [" + target + "]"))
	kittest.Check(t, err)
	var preview integrationapi.Preview
	sample := &integrationapi.Sample{Content: []byte("MSH|^~\\&|||||||ADT^A01|1\nPID|1||||Doe^John\nNK1|1\n")}
	preview = kittest.Must(n.API.Call(t.Context(), integrationapi.PreviewIntegration, wire.WithBody(integrationapi.PreviewRequest{Model: m, Sample: sample})))(t)
	const want = `"title":"ADT^A01 1","changes":[{"field":"PID-5","before":"Doe^John","after":"A\\F\\B^John"}],"dropped":["NK1"]`
	if got := kittest.JSON(t, preview.Data); !strings.Contains(got, want) {
		t.Errorf("got %s, %s; want %s", got, preview.Error, want)
	}

	n.Apply("kind: outgoing\nname: lab\nspec: {type: tcp, host: 127.0.0.1, allow: [127.0.0.1], tls: {mode: none}, port: " + startPythonServer(t, "reject") + "}")
	p := dial(t, saveRelay(t, n, "adt", "", target))
	p.send(admit("1", "Doe^John"))
	p.expect("MSA|AE|1|", hex.EncodeToString([]byte(`"A|B"`))) // the name as python-hl7 has read it
}

func TestPaceOfHL7Target(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	n := &nodetest.Node{T: t, API: nodetest.Up(t, kittest.Binary(t), filepath.Join(testkit.DataDir(t), "node")).API}
	lab := newByteReceiver(t, n, "lab", "max_open: 16")
	lab.discards = true
	n.Deploy("manual", `import { hl7, service } from "@signalbox/sdk";
export const relay = service({ name: "manual.relay", handle: (ctx, message: any) => {
  ctx.conn.tcp("lab").hl7({ message: hl7.set(message, "MSH-5", "WARD") });
} });`)
	manual := listen(t, n, "manual", "", "body: hl7, service: manual.relay")
	built := saveRelay(t, n, "built", "", "{name: lab, connection: lab, hl7: {}, fields: [{to: MSH-5, value: {constant: WARD}}]}")
	mllpRate(t, built) // warms up the engine
	own, theirs := testkit.Medians(5, func() float64 { return mllpRate(t, built) }, func() float64 { return mllpRate(t, manual) })
	testkit.Report(t, testkit.Measured("HL7 relay from the builder", own, "/s").Against("a handwritten service", theirs).AtLeast(0.45).Target(0.7))
}
