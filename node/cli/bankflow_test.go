//go:build unix

package cli_test

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/platform/pgp/pgptest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/messageapi"
)

// onceMailbox is the folder of a read-only SFTP server that removes each file after its download.
type onceMailbox string

func (m onceMailbox) serve(t *testing.T) (address, fingerprint string) {
	t.Helper()
	key, err := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	config := &ssh.ServerConfig{NoClientAuth: true}
	config.AddHostKey(key)
	return connectortest.ServeConns(t, nil, func(conn net.Conn) {
		_, channels, requests, err := ssh.NewServerConn(conn, config)
		if err != nil {
			return
		}
		go ssh.DiscardRequests(requests)
		for opening := range channels {
			if channel, requests, err := opening.Accept(); err == nil {
				if r := <-requests; r != nil && r.Reply(true, nil) == nil {
					_ = sftp.NewRequestServer(channel, sftp.Handlers{FileGet: m, FilePut: m, FileCmd: m, FileList: m}).Serve()
				}
			}
		}
	}), ssh.FingerprintSHA256(key.PublicKey())
}

type removedOnClose struct{ *os.File }

func (f removedOnClose) Close() error { return errors.Join(f.File.Close(), os.Remove(f.Name())) }

func (m onceMailbox) Fileread(r *sftp.Request) (io.ReaderAt, error) {
	f, err := os.Open(filepath.Join(string(m), r.Filepath))
	return removedOnClose{f}, err
}

func (onceMailbox) Filewrite(*sftp.Request) (io.WriterAt, error) { return nil, fs.ErrPermission }
func (onceMailbox) Filecmd(*sftp.Request) error                  { return fs.ErrPermission }

type mailboxListing []fs.FileInfo

func (l mailboxListing) ListAt(into []fs.FileInfo, offset int64) (int, error) {
	return copy(into, l[min(int(offset), len(l)):]), io.EOF
}

func (m onceMailbox) Filelist(r *sftp.Request) (sftp.ListerAt, error) {
	f, err := os.Open(filepath.Join(string(m), r.Filepath))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if r.Method == "List" {
		all, err := f.Readdir(0)
		return mailboxListing(all), err
	}
	info, err := f.Stat()
	return mailboxListing{info}, err
}

// bankFlow is a node that was set up with the commands of bank-flow.md, and the systems around it.
type bankFlow struct {
	t                         *testing.T
	node                      *nodetest.Process
	gpg                       *pgptest.GnuPG
	samba                     *testservers.SMBServer
	dir                       string
	mailbox, archive, dropbox string
}

func (b *bankFlow) check(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

func startBankFlow(t *testing.T) *bankFlow {
	t.Helper()
	needPrograms(t, "bash")
	root, upload := t.TempDir(), testservers.OpenSSH(t, "ForceCommand internal-sftp -p open,write,close")
	b := &bankFlow{t: t, gpg: pgptest.New(t), samba: testservers.Samba(t), dir: t.TempDir(), mailbox: filepath.Join(root, "outbox"), dropbox: upload.Root}
	b.archive = filepath.Join(b.samba.Root, "statements")
	for _, name := range []string{"acme", "bank", "successor"} {
		b.gpg.Generate(name)
	}
	for name, key := range map[string]string{"acme.key": b.gpg.Private("acme"), "bank.asc": b.gpg.Public("bank"), "successor.asc": b.gpg.Public("successor"), "sftp.key": upload.Key} {
		b.check(os.WriteFile(filepath.Join(b.dir, name), []byte(key), 0o600))
	}
	binary, err := exec.LookPath("signalbox") // provided by testscript
	b.check(errors.Join(err, os.Mkdir(b.mailbox, 0o700), os.Mkdir(b.archive, 0o700)))
	b.node = nodetest.Up(t, binary, filepath.Join(b.dir, "signalbox-data"))
	address, fingerprint := onceMailbox(root).serve(t)
	out := typed(t, b.dir, strings.NewReplacer(
		"10.0.0.0/8", "127.0.0.0/8", "file.settle=10s", "file.settle=0s", "file.every=5s", "file.every=100ms",
		"mailbox.example.com port=22", strings.Replace(address, ":", " port=", 1), "SHA256:MAILBOX", fingerprint,
		"upload.example.com port=22 username=acme", fmt.Sprintf("%s port=%d username=%s", upload.Host, upload.Port, upload.User),
		"SHA256:UPLOAD", upload.Fingerprints["ed25519"], "=/inbox", "="+upload.Root,
		"files.example.com port=445 username=signalbox", fmt.Sprintf("%s port=%d username=%s", b.samba.Host, b.samba.Port, b.samba.User),
		"change-me", b.samba.Password, "=finance", "="+testservers.EncryptedShare,
	).Replace(guideBlocks(t, "bank-flow.md", "sh")))
	wantGuideOutput(t, "bank-flow.md", out)
	return b
}

// send puts a statement into the mailbox, and returns the file once it has been downloaded.
func (b *bankFlow) send(name, table, signer string) string {
	b.t.Helper()
	message := b.gpg.Run(table, "--sign", "--encrypt", "-u", signer, "-r", "acme")
	path, staged := filepath.Join(b.mailbox, name+".pgp"), filepath.Join(b.mailbox, "..", "new")
	b.check(errors.Join(os.WriteFile(staged, []byte(message), 0o600), os.Rename(staged, path)))
	testkit.Eventually(b.t, "the mailbox has removed "+name, func() bool {
		_, err := os.Stat(path)
		return errors.Is(err, fs.ErrNotExist)
	})
	return message
}

// await returns the name of the file on the share that matches a pattern and has this content.
func (b *bankFlow) await(pattern, content string) (name string) {
	b.t.Helper()
	testkit.Eventually(b.t, "the share has "+pattern, func() bool {
		paths, _ := filepath.Glob(filepath.Join(b.archive, pattern))
		for _, path := range paths {
			if got, _ := os.ReadFile(path); string(got) == content {
				name = filepath.Base(path)
			}
		}
		return name != ""
	})
	return name
}

// wantProcessed checks the archive, and the receipt as the bank reads it.
func (b *bankFlow) wantProcessed(message, receipt string) {
	b.t.Helper()
	path := filepath.Join(b.dropbox, strings.TrimSuffix(b.await("done/*/*", message), ".pgp")+".receipt.pgp")
	if got := b.gpg.Run("", "--status-fd", "1", "--decrypt", path); !strings.Contains(got, receipt) || !strings.Contains(got, "VALIDSIG "+b.gpg.Fingerprint("acme")) {
		b.t.Errorf("GnuPG reads the receipt as %s, want %q signed by acme", got, receipt)
	}
}

func statementOf(month string, entries int) string {
	table := []byte("id,account,amount\n")
	for i := range entries {
		table = fmt.Appendf(table, "%s-%d,4711,19.90\n", month, i)
	}
	return string(table)
}

// TestBankFlowGuide runs the guide against a download-once mailbox, Samba, and OpenSSH that permits only uploads.
func TestBankFlowGuide(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	b := startBankFlow(t)
	b.wantProcessed(b.send("march.csv", guideBlocks(t, "bank-flow.md", "csv"), "bank"), "received march.csv with 2 entries")

	// A file arrives while the share is down, and the next one has the same name.
	b.samba.Stop()
	first := b.send("daily.csv", statementOf("april", 20_500), "bank")
	b.samba.Start()
	second := b.send("daily.csv", statementOf("may", 3), "bank")
	b.wantProcessed(first, "received daily.csv with 20500 entries")
	b.wantProcessed(second, "received daily.csv with 3 entries")

	// A file by an unknown key is loaded only after that key has been added.
	june := b.send("june.csv", statementOf("june", 1500), "successor")
	b.await("failed/*", june)
	var failed []messageapi.Message
	testkit.Eventually(t, "the failure is listed", func() bool {
		page, _ := b.node.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true})
		failed = page.Items
		return len(failed) > 0
	})
	if receipts, _ := os.ReadDir(b.dropbox); len(receipts) != 3 || len(failed) != 1 || !strings.Contains(failed[0].Error, "unknown key") {
		t.Fatalf("the drop box has %v, and the failures are %+v", receipts, failed)
	}
	typed(t, b.dir, "signalbox set security successor type=pgp pgp.public_key=@successor.asc\n"+
		"signalbox set channel statements pgp.verify=bank,successor\nsignalbox messages resend "+failed[0].ID)
	b.wantProcessed(june, "received june.csv with 1500 entries")
}
