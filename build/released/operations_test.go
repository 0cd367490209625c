package released_test

import (
	"bufio"
	"bytes"
	"encoding/base32"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/releasekit"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/node/wire/signinapi"
)

// checkVault uses the released variables, PGP key and second factor.
func checkVault(t *testing.T, n *nodetest.Node, release string) {
	t.Helper()
	expect(t, n, "POST /keep/site", `{}`, 200, "north")
	if got, err := n.API.Invoke(t.Context(), "vault.seal", nil, ""); err != nil || strings.TrimSpace(string(got.Body)) != "true" {
		t.Errorf("vault.seal returned %s, %v, want true", got.Body, err)
	}

	key, err := base32.StdEncoding.DecodeString(lines(t, release, "totp-key.txt")[0])
	must(t, err)
	anonymous := adminClient(t, n, "", releaseDate(t, release))
	in := signinapi.SignIn{Account: "totp", Password: "correct horse battery", Token: true}
	_, err = anonymous.Call(t.Context(), signinapi.SignInOp, wire.WithBody(in))
	if p, ok := errors.AsType[*api.Problem](err); !ok || p.Code != api.CodeSecondFactor {
		t.Errorf("sign in without a code: %v, want %s", err, api.CodeSecondFactor)
	}
	n.Apply("kind: variable\nname: tick\nspec: {value: 1}") // its revision shows the node's time
	revisions, err := n.API.Call(t.Context(), revisionapi.History, revisionapi.HistoryInput{})
	must(t, err)
	in.Code = releasekit.SecondFactorCode(key, revisions.Items[0].At)
	if me, err := anonymous.Call(t.Context(), signinapi.SignInOp, wire.WithBody(in)); err != nil || me.Role != "support" {
		t.Errorf("sign in with a code: role %q, %v, want support", me.Role, err)
	}
}

// checkBusinessKey finds the released message by its key, and by no other.
func checkBusinessKey(t *testing.T, n *nodetest.Node) {
	t.Helper()
	for key, want := range map[string]int{"order=A-4713": 1, "order=A-471": 0} {
		found, err := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Key: key})
		if err != nil || len(found.Items) != want {
			t.Errorf("the messages with %s are %+v, %v, want %d", key, found.Items, err, want)
		}
	}
}

// checkScheduledBackup lists and decrypts the file of the released schedule.
func checkScheduledBackup(t *testing.T, n *nodetest.Node) {
	t.Helper()
	files, err := n.API.List(t.Context(), backupapi.ListBackupFiles, wire.Name{Name: "keep-yearly"})
	if err != nil || len(files) != 1 || files[0].Unverified {
		t.Fatalf("the backup files are %+v, %v, want a verified one", files, err)
	}
	var file bytes.Buffer
	must(t, n.API.DownloadBackup(t.Context(), "keep-yearly", files[0].Name, &file))
	if got, err := n.API.InspectBackup(t.Context(), passphrase, &file); err != nil || len(got.Missing) > 0 {
		t.Errorf("the backup is %+v, %v", got, err)
	}
}

// checkNewBackup runs the released schedule, which adds a file.
func checkNewBackup(t *testing.T, n *nodetest.Node) {
	t.Helper()
	_, err := n.API.Call(t.Context(), backupapi.RunBackup, wire.Name{Name: "keep-yearly"})
	must(t, err)
	testkit.Succeeds(t, func() error {
		files, err := n.API.List(t.Context(), backupapi.ListBackupFiles, wire.Name{Name: "keep-yearly"})
		if err == nil && (len(files) != 2 || files[0].Unverified) {
			return fmt.Errorf("the backup files are %+v, want two verified ones", files)
		}
		return err
	})
}

// enable enables a definition until disable is called. replacements are pairs of old and new text in its spec.
func enable(t *testing.T, n *nodetest.Node, kind, name string, replacements ...string) (disable func()) {
	t.Helper()
	update := func(change func(string) string) string {
		d, err := n.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: kind, Name: name})
		must(t, err)
		before := string(d.Spec)
		d.Spec = json.RawMessage(change(before))
		_, err = n.API.UpdateDefinition(t.Context(), d, "")
		must(t, err)
		return before
	}
	released := update(strings.NewReplacer(append(replacements, `"enabled":false`, `"enabled":true`)...).Replace)
	return func() { update(func(string) string { return released }) }
}

// checkTCP sends an HL7 message to the released channel.
func checkTCP(t *testing.T, n *nodetest.Node) {
	t.Helper()
	address := testkit.Address(t)
	defer enable(t, n, "channel", "keep.adt", "127.0.0.1:18304", address)()
	var conn net.Conn
	testkit.Succeeds(t, func() (err error) {
		conn, err = net.Dial("tcp", address)
		return err
	})
	defer conn.Close()
	must(t, conn.SetDeadline(time.Now().Add(time.Minute)))
	_, err := io.WriteString(conn, "\vMSH|^~\\&|A|B|C|D|20270101120000||ADT^A01|7|P|2.5\rPID|1||42||Nowak^Anna\r\x1c\r")
	must(t, err)
	if ack, err := bufio.NewReader(conn).ReadString(0x1c); !strings.Contains(ack, "MSA|AA|7") {
		t.Errorf("the acknowledgement is %q, %v", ack, err)
	}
	awaitKey(t, n, "keep:patient", `"Nowak"`)
}

// checkModbus pings the released connection at a device that responds only as unit 3.
func checkModbus(t *testing.T, n *nodetest.Node) {
	t.Helper()
	port := serveTCP(t, func(conn net.Conn) {
		for request := make([]byte, 12); ; {
			if _, err := io.ReadFull(conn, request); err != nil || request[6] != 3 {
				return
			}
			_, _ = conn.Write([]byte{request[0], request[1], 0, 0, 0, 5, 3, request[7], 2, 0, 0}) // one register
		}
	})
	defer enable(t, n, "outgoing", "keep.plc", "18305", strconv.Itoa(port))()
	testkit.Succeeds(t, func() error {
		ping, err := n.API.Call(t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "keep.plc"})
		if err == nil && !ping.OK {
			return fmt.Errorf("the ping returned %+v", ping)
		}
		return err
	})
}

// checkProject replaces a package and a channel, and restores them from the released project.
func checkProject(t *testing.T, n *nodetest.Node, release string) {
	t.Helper()
	n.Deploy("vault", strings.Replace(string(readFile(t, release, "testdata", "vault", "vault.ts")), `ctx.variable("keep_site")`, `"edited"`, 1))
	n.Apply("kind: channel\nname: keep.site\nspec: {method: POST, path: /edited, service: vault.site}")
	expect(t, n, "POST /edited", `{}`, 200, "edited")
	dir := testkit.DataDir(t)
	must(t, extract(filepath.Join(release, "project.tar.gz"), dir))
	if out, code := signalbox(t, "apply", "--project", filepath.Join(dir, "project"), "--url", n.Control, "--ca", n.CA, "--token", n.Token); code != 0 {
		t.Fatalf("apply --project exited with %d: %s", code, out)
	}
	expect(t, n, "POST /keep/site", `{}`, 200, "north")
	checkServices(t, n)
}
