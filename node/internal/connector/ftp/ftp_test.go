package ftp_test

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/ftp"
	"signalbox.internal/odb"
)

const plain = `,"tls":{"mode":"none"}`

// connection is the connection "c" and its link.
type connection struct {
	*connectortest.Box
	system file.System
}

type capturing struct {
	ftp.Connector
	system *file.System
}

func (c capturing) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	link, err := c.Connector.Open(spec, h)
	*c.system, _ = link.(file.System)
	return link, err
}

func connect(t *testing.T, address, more string) *connection {
	t.Helper()
	host, port, _ := net.SplitHostPort(address)
	c := new(connection)
	c.Box = connectortest.New(t, capturing{system: &c.system})
	c.Put(connectortest.Specs{"c": fmt.Sprintf(`{"type":"ftp","host":%q,"port":%s,"allow":["127.0.0.0/8"]%s}`, host, port, more)})
	return c
}

func (c *connection) want(op, args, part string) {
	c.T.Helper()
	if got := c.Must(op, `{"connection":"c",`+args+"}"); !strings.Contains(got, part) {
		c.T.Errorf("%s %s = %s, want %s", op, args, got, part)
	}
}

func TestServerVariants(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ mode, settings string }{
		"implicit TLS":            {"required", testservers.ImplicitTLS},
		"no TLS":                  {"none", ""},
		"no EPSV":                 {"none", "cmds_denied=EPSV"},
		"local times in listings": {"none", "use_localtime=YES"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := testservers.VSFTPD(t, c.settings)
			b := connect(t, s.Address(), fmt.Sprintf(`,"tls":{"mode":%q,"ca":%q},"ftp":{"charset":"windows-1252"}`, c.mode, s.CA))
			b.want("file.write", `"path":"Köln/5€.txt","text":"content"`, `"size":7`)
			b.want("file.write", `"path":"empty","text":""`, `"size":0`)
			b.want("file.list", `"path":"Köln"`, b.Must("file.stat", `{"connection":"c","path":"Köln/5€.txt"}`))
			b.want("file.read", `"path":"Köln/5€.txt"`, `"text":"content"`)
			if _, err := os.Stat(filepath.Join(s.Root, "K\xf6ln", "5\x80.txt")); err != nil {
				t.Error(err)
			}
			b.Refused("file.write", `{"connection":"c","path":"注文","text":""}`, "file_failed", "ftp.charset")

			s.Stop() // an idle session that the server has closed is replaced without an error
			s.Start()
			b.want("file.stat", `"path":"empty"`, `"size":0`)
		})
	}
}

func TestReadOnlyServerWithoutTLS(t *testing.T) {
	t.Parallel()
	s := testservers.VSFTPD(t, "write_enable=NO")
	if err := os.WriteFile(filepath.Join(s.Root, "a"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	b := connect(t, s.Address(), plain)
	b.Refused("file.write", `{"connection":"c","path":"b","text":""}`, "file_failed", "permission denied")
	b.Refused("file.move", `{"connection":"c","path":"a","to":"b"}`, "file_failed", "permission denied")
	b.Refused("file.delete", `{"connection":"c","path":"a"}`, "file_failed", "permission denied")
	connect(t, s.Address(), `,"tls":{"mode":"starttls"}`).Refused("file.stat", `{"connection":"c","path":"a"}`, "outgoing_failed", "TLS failed: the server rejected AUTH TLS")
}

// With one login, other operations interrupt a download, which then continues.
func TestDownloadSharesOneLogin(t *testing.T) {
	t.Parallel()
	s, random := testservers.VSFTPD(t), testkit.Rand(t)
	content := make([]byte, 3<<20)
	for i := range content {
		content[i] = byte(random.Uint32())
	}
	if err := os.WriteFile(filepath.Join(s.Root, "a"), content, 0o600); err != nil {
		t.Fatal(err)
	}
	b := connect(t, s.Address(), plain+`,"ftp":{"max_open":1}`)
	f, err := b.system.Open(t.Context(), "a")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	part := make([]byte, 1<<20)
	for _, offset := range []int{0, 1 << 20} {
		if _, err := f.ReadAt(part, int64(offset)); err != nil || string(part) != string(content[offset:offset+len(part)]) {
			t.Fatalf("the part at %d differs: %v", offset, err)
		}
		b.want("file.stat", `"path":"a"`, `"size"`)
	}
	b.want("file.write", `"path":"a","text":"new","replace":true`, `"size"`)
	if _, err := f.ReadAt(part, 2<<20); err == nil || !strings.Contains(err.Error(), "was changed") {
		t.Errorf("reading a replaced file: %v", err)
	}
}

func TestListings(t *testing.T) {
	t.Parallel()
	const facts = "size=3;modify=20240102030405.123; "
	for name, c := range map[string]struct {
		replies  map[string]string
		modified string
	}{
		"MLSD": {map[string]string{
			"FEAT": "211-features\r\n MLST type*;size*;modify*;\r\n211 end",
			"MLSD": "data:type=cdir;" + facts + "/home\r\ntype=pdir;" + facts + "..\r\ntype=file;" + facts + "../up\r\ntype=file;" + facts + "..\\up\r\n" +
				"Type=OS.unix=slink:/etc;" + facts + "link\r\ntype=file;" + facts + "a b\r\n",
			"MLST /home/a b":  "250-entry\r\n type=file;" + facts + "/home/a b\r\n250 end",
			"MLST /home/link": "250-entry\r\n type=OS.unix=symlink;" + facts + "/home/link\r\n250 end",
		}, "2024-01-02T03:04:05.123Z"},
		"DOS without MDTM": {map[string]string{
			"LIST": "data:01-02-24  03:04AM                    3 a b\r\nlrwxrwxrwx 1 0 0 4 Jan 02 2024 link -> /etc\r\n", "LIST ./a b": "550 no such folder",
		}, "2024-01-02T03:04:00Z"},
	} {
		t.Run(name, func(t *testing.T) {
			c.replies["RETR"] = "data:abc"
			b := connect(t, newMock(t, c.replies).address, plain)
			want := `{"name":"a b","path":"a b","size":3,"modified":"` + c.modified + `","folder":false}`
			b.want("file.list", `"path":"."`, "["+want+"]")
			b.want("file.stat", `"path":"a b"`, want)
			b.want("file.read", `"path":"a b"`, `"text":"abc"`)
			b.Refused("file.read", `{"connection":"c","path":"link"}`, "file_failed", "permission denied")
		})
	}
}

func TestLineBreaksAreNotSent(t *testing.T) {
	t.Parallel()
	m := newMock(t, nil)
	b := connect(t, m.address, plain)
	for _, name := range []string{"a\r\nDELE b", "a\nDELE b", "a\rDELE b/c"} {
		quoted, _ := json.Marshal(name)
		b.Refused("file.read", `{"connection":"c","path":`+string(quoted)+`}`, "file_failed", "line breaks")
	}
	b = connect(t, m.address, plain+`,"username":"u","password":{"ref":"env:P"}`)
	b.Vault["P"] = "p\r\nDELE b"
	b.Refused("file.list", `{"connection":"c"}`, "outgoing_failed", "login failed")
	if strings.Contains(m.received(), "DELE") {
		t.Errorf("the server received:\n%s", m.received())
	}
}

func TestUnreachableEPSVPort(t *testing.T) {
	t.Parallel()
	m := newMock(t, map[string]string{"EPSV": fmt.Sprintf("229 ok (|||%d|)", testkit.Port(t))})
	if _, err := connect(t, m.address, plain).Ping(t.Context(), "c"); err != nil || !strings.Contains(m.received(), "PASV") {
		t.Errorf("ping: %v; the server received:\n%s", err, m.received())
	}
}

func TestBadResponses(t *testing.T) {
	t.Parallel()
	closed := testkit.Port(t)
	for want, replies := range map[string]map[string]string{
		"login failed: 530": {"PASS s3cret": "530 PASS s3cret is wrong"},
		"too long":          {"PWD": "257 " + strings.Repeat("x", 2<<20)},
		"malformed":         {"PWD": `257 "`},
		"passive ports":     {"EPSV": fmt.Sprintf("229 ok (|||%d|)", closed), "PASV": fmt.Sprintf("227 ok (127,0,0,1,%d,%d)", closed/256, closed%256)},
		"522":               {"NLST": "522 session reuse required"},
	} {
		b := connect(t, newMock(t, replies).address, plain+`,"username":"u","password":{"ref":"env:P"}`)
		b.Vault["P"] = "s3cret"
		if _, err := b.Ping(t.Context(), "c"); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error()+b.Log.String(), "s3cret") {
			t.Errorf("ping: %v, want %s and no password", err, want)
		}
	}
}

func TestTruncatedDownload(t *testing.T) {
	t.Parallel()
	m := newMock(t, map[string]string{"LIST": "data:-rw-r--r-- 1 0 0 10 Jan 02 2024 a\r\n", "RETR": "data:short"})
	connect(t, m.address, plain).Refused("file.read", `{"connection":"c","path":"a"}`, "file_failed", "was changed")
}

func FuzzListing(f *testing.F) {
	f.Add("type=file;size=1; a\r\n-rw-r--r-- 1 0 0 10 Jan 02 2024 ../b\r\n")
	f.Add("; \r\n01-02-24  03:04AM <DIR> ..\r\n")
	f.Fuzz(func(t *testing.T, listing string) {
		all, _ := connect(t, newMock(t, map[string]string{"LIST": "data:" + listing}).address, plain).system.List(t.Context(), ".")
		for _, entry := range all {
			if !filepath.IsLocal(entry.Path) || strings.Contains(entry.Path, "/") {
				t.Errorf("%q is not in the folder", entry.Path)
			}
		}
	})
}
