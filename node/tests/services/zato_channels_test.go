package services_test

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/emersion/go-imap/v2/imapclient"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/wire/messageapi"
)

const seenChannel = "channel_rest: [{name: seen, url_path: /seen, service: intake.seen}]\n"

func writeFile(t *testing.T, content string, path ...string) {
	t.Helper()
	name := filepath.Join(path...)
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestFileTransferChannel(t *testing.T) {
	t.Parallel()
	s := start(t, testkit.Python(t))
	for name, content := range map[string]string{"a.csv": "Zo\xeb,1\n", "empty.csv": "", "retry.csv": "x\n"} {
		writeFile(t, content, s.Dir, "files", "in", name)
	}
	s.run("import zato --disabled "+folder(t, "intake.py", source(t, "channels/intake.py"), "enmasse.yaml", seenChannel+`zato_generic_connection:
- {name: drop, type_: channel-file-transfer, source_type: local, pickup_from_list: in, file_patterns: "*.csv", service_list: [intake.event], data_encoding: latin-1,
   should_read_on_pickup: true, should_parse_on_pickup: true, parse_with: "py:csv.reader", should_delete_after_pickup: true}
`), 0, "create channel/drop")
	s.run("set channel seen enabled=true", 0)
	s.run("set channel drop enabled=true file.settle=0s attempts=1", 0)
	s.await("/seen", "drop in/a.csv [['Zoë', '1']] True")
	s.await("/seen", "drop in/empty.csv [] True")
	var cid string
	testkit.Eventually(t, "the failed file is stored", func() bool {
		found, err := s.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: "drop", Outcome: []string{"failed"}})
		if err == nil && len(found.Items) > 0 {
			cid = found.Items[0].CID
		}
		_, err = os.Stat(filepath.Join(s.Dir, "files", "in", "failed", "retry.csv.error.json"))
		return cid != "" && err == nil
	})
	s.run("messages resend "+cid, 0)
	s.await("/seen", "drop in/retry.csv [['x']] True")
}

func TestMailAndScheduleChannels(t *testing.T) {
	t.Parallel()
	ssh := testservers.OpenSSH(t)
	writeFile(t, "\xff\x00", ssh.Root, "in", "a.bin")
	writeFile(t, "", ssh.Root, "in", "a.bin.ok")
	enmasse := seenChannel + fmt.Sprintf(`sftp:
- {name: Partner, address: "127.0.0.1:%d", username: %s, private_key: /opt/zato/key, schedules: [
    {name: orders, directory: %q, service: intake.item, run_every: 1, run_unit: seconds, ready_how: marker, marker_suffix: .ok, on_success: delete}]}
email_imap:
`, ssh.Port, ssh.User, ssh.Root+"/in")
	mailbox := testservers.Dovecot(t, nil)
	for user, settings := range map[string]string{"ada": "scheduler_service: intake.mail", "bob": "scheduler_service: intake.attachment, scheduler_invoke_with: each_attachment"} {
		appendMail(t, mailbox, user, "From: al@example.com\r\nSubject: Order\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n"+
			"--b\r\nContent-Disposition: attachment; filename=1.txt\r\n\r\none\r\n--b\r\nContent-Disposition: attachment; filename=2.txt\r\n\r\ntwo\r\n--b--\r\n")
		enmasse += fmt.Sprintf("- {name: %s, host: 127.0.0.1, port: %d, username: %[1]s, password: %[3]s, mode: plain, %s}\n", user, mailbox.Port, mailbox.Password, settings)
	}
	s := start(t, testkit.Python(t))
	command := "import zato --allow 127.0.0.0/8 " + folder(t, "intake.py", source(t, "channels/intake.py"), "enmasse.yaml", enmasse)
	s.run(command, 0)
	key := filepath.Join(folder(t, "key", ssh.Key), "key")
	s.run("set outgoing Partner.orders sftp.private_key=@"+key+" sftp.host_key="+ssh.Fingerprints["ed25519"], 0)
	for _, want := range []string{"mail b'1' 2 al@example.com", "attachment 1.txt b'one' Order", "attachment 2.txt b'two' Order", `Partner orders True 2 b'\xff\x00'`} {
		s.await("/seen", want)
	}
	s.run(command, 0, "nothing to change")
}

func appendMail(t *testing.T, server *testservers.IMAPServer, user, text string) {
	t.Helper()
	c, err := imapclient.DialInsecure("127.0.0.1:"+strconv.Itoa(server.Port), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := c.Login(user, server.Password).Wait(); err != nil {
		t.Fatal(err)
	}
	command := c.Append("INBOX", int64(len(text)), nil)
	_, _ = io.WriteString(command, text)
	_ = command.Close()
	if _, err := command.Wait(); err != nil {
		t.Fatal(err)
	}
}
