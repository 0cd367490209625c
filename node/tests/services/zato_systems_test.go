package services_test

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/wire/messageapi"
)

func TestMLLP(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s, address := start(t, testkit.Python(t)), testkit.Address(t)
	command := "import zato --disabled " + folder(t, "intake.py", source(t, "channels/intake.py"), "ward.py", source(t, "channels/ward.py"), "enmasse.yaml", fmt.Sprintf(`
channel_rest:
- {name: seen, url_path: /seen, service: intake.seen, is_active: true}
- {name: send, url_path: /send, service: ward.send, data_format: json, is_active: true}
channel_mllp:
- {name: adt, service: ward.admit, msh9_message_type: adt, msh3_sending_app: his}
- {name: query, service: ward.query, msh9_trigger_event: Q22, should_parse_on_input: false}
outgoing_mllp: [{name: Ward, address: %q, max_wait_time: 60}]
`, address))
	if out := s.run(command, 0, "create channel/adt"); strings.Contains(out, "not supported") {
		t.Errorf("the report has a false warning:\n%s", out)
	}
	s.run("set channel adt enabled=true tcp.listen="+address, 0)
	s.run(command, 0, "nothing to change")
	send := func(typ, name string) string {
		return s.Do("POST", "/send", fmt.Sprintf(`{"type":%q,"name":%q}`, typ, name)).Body
	}
	testkit.Eventually(t, "the port is open", func() bool { return s.listens(address) })
	for _, c := range [][3]string{
		{"ADT^A01", "Smith & Sons|x", "AA True False"},
		{"QBP^Q22", "Doe", "AA True False  QAK|1|NF"},
		{"ADT^A01", "Nobody", "AR False True"},
		{"ORU^R01", "Doe", "AE False False AE: no route"},
	} {
		if got := send(c[0], c[1]); !strings.Contains(got, c[2]) {
			t.Errorf("%s for %s: got %s, want %s", c[0], c[1], got, c[2])
		}
	}
	s.await("/seen", "hl7-mllp Smith & Sons|x X9")
	var failed []string
	testkit.Eventually(t, "the failed messages are stored", func() bool {
		found, _ := s.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: "adt", Outcome: []string{"failed"}})
		failed = nil
		for _, m := range found.Items {
			if m.Status == 500 {
				failed = append(failed, m.CID)
			}
		}
		return len(failed) > 0
	})
	s.run("messages resend "+failed[0], 0)
	s.await("/seen", "hl7-mllp Nobody X9")

	s.run("set channel adt async=true", 0)
	testkit.Eventually(t, "a message is stored before it is routed", func() bool { return strings.Contains(send("ORU^R01", "Doe"), "AA True") })
	send("ADT^A01", "Later")
	s.await("/seen", "hl7-mllp Later X9")
}

func (s *site) listens(address string) bool {
	conn, err := new(net.Dialer).DialContext(s.T.Context(), "tcp", address)
	return err == nil && conn.Close() == nil
}

func TestSMB(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	server := testservers.Samba(t)
	writeFile(t, "1,2", server.Root, "in", "a.csv")
	s := start(t, testkit.Python(t))
	command := "import zato " + folder(t, "intake.py", source(t, "channels/intake.py"), "share.py", source(t, "channels/share.py"), "enmasse.yaml", seenChannel+fmt.Sprintf(`smb:
- {name: NAS, host: 127.0.0.1, port: %d, username: %s, password: %q, schedules: [
    {name: in, directory: files/in, service: share.archive, run_every: 1, run_unit: seconds, stability_delay: 0}]}
`, server.Port, server.User, server.Password))
	s.run(command, 0)
	s.await("/seen", "outconn-smb files/in/a.csv ['a.csv'] b'1,2' True")
	s.run(command, 0, "nothing to change")
}
