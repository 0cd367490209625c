//go:build unix

package systems_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/folder"
	"signalbox.internal/node/internal/connector/ftp"
	"signalbox.internal/node/internal/connector/s3"
	"signalbox.internal/node/internal/connector/sftp"
	"signalbox.internal/node/internal/connector/smb"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/odb"
)

func TestMain(m *testing.M) { sourcetest.Main(m) }

type spec = sourcetest.Spec

// server is a running system. Its store accesses the files without the code under test.
type server struct {
	connector connector.Connector
	control   sourcetest.Server // nil for a local folder
	address   string
	port      int
	root      string // on the disk; empty for S3
	store     store
	spec      func(folder string, port int) spec
}

type store interface {
	mkdir(name string) error
	put(name string, data []byte) error
	get(name string) ([]byte, error)
	remove(name string) error
	walk(folder string) ([]string, error) // the files below it
}

func servers() map[string]func(testing.TB) *server {
	return map[string]func(testing.TB) *server{"folder": localFolder, "sftp": openSSH, "ftps": vsftpd, "s3": minIO, "smb": samba}
}

func localFolder(t testing.TB) *server {
	root := t.TempDir()
	return &server{connector: folder.Connector{Own: root, Node: "node-1"}, root: root, store: disk(root), spec: func(name string, _ int) spec {
		return spec{"type": "folder", "folder": spec{"root": filepath.Join(root, name)}}
	}}
}

func remoteSpec(kind string, port int, more spec) spec {
	s := spec{"type": kind, "host": "127.0.0.1", "port": port, "allow": []string{"127.0.0.0/8"}}
	maps.Copy(s, more)
	return s
}

func openSSH(t testing.TB) *server { return sftpServer(testservers.OpenSSH(t)) }

func sftpServer(s *testservers.SFTPServer) *server {
	return &server{sftp.Connector{}, s, s.Address(), s.Port, s.Root, disk(s.Root), func(name string, port int) spec {
		return remoteSpec("sftp", port, spec{"username": s.User, "sftp": spec{"private_key": s.Key, "host_key": s.Fingerprints["ed25519"], "folder": name}})
	}}
}

func vsftpd(t testing.TB) *server { return ftpServer(testservers.VSFTPD(t, testservers.ExplicitTLS)) }

func ftpServer(s *testservers.FTPServer) *server {
	return &server{ftp.Connector{}, s, s.Address(), s.Port, s.Root, disk(s.Root), func(name string, port int) spec {
		return remoteSpec("ftp", port, spec{"tls": spec{"mode": "starttls", "ca": s.CA}, "ftp": spec{"folder": name}})
	}}
}

func samba(t testing.TB) *server { return smbServer(testservers.Samba(t)) }

func smbServer(s *testservers.SMBServer) *server {
	return &server{smb.Connector{}, s, s.Address(), s.Port, s.Root, disk(s.Root), func(name string, port int) spec {
		return remoteSpec("smb", port, spec{"username": s.User, "password": s.Password, "smb": spec{"share": testservers.EncryptedShare, "folder": name, "protection": "encryption"}})
	}}
}

func minIO(t testing.TB) *server {
	s := testservers.MinIO(t)
	client, err := minio.New(s.Address(), &minio.Options{Creds: credentials.NewStaticV4(s.User, s.Password, ""), Region: "us-east-1"})
	if err == nil {
		err = client.MakeBucket(t.Context(), bucketName, minio.MakeBucketOptions{})
	}
	if err != nil {
		t.Fatal(err)
	}
	return &server{s3.Connector{}, s, s.Address(), s.Port, "", bucket{client}, func(name string, port int) spec {
		return remoteSpec("s3", port, spec{"username": s.User, "password": s.Password, "tls": spec{"mode": "none"}, "s3": spec{"bucket": bucketName, "prefix": name}})
	}}
}

type disk string

func (d disk) path(name string) string         { return filepath.Join(string(d), name) }
func (d disk) mkdir(name string) error         { return os.MkdirAll(d.path(name), 0o700) }
func (d disk) get(name string) ([]byte, error) { return os.ReadFile(d.path(name)) }
func (d disk) remove(name string) error        { return os.Remove(d.path(name)) }

func (d disk) put(name string, data []byte) error {
	return errors.Join(d.mkdir(path.Dir(name)), os.WriteFile(d.path(name)+".tmp", data, 0o600), os.Rename(d.path(name)+".tmp", d.path(name)))
}

func (d disk) walk(folder string) (names []string, err error) {
	err = fs.WalkDir(os.DirFS(d.path(folder)), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			names = append(names, name)
		}
		return nil // a node has moved it
	})
	return names, err
}

const bucketName = "files"

type bucket struct{ *minio.Client }

func (bucket) mkdir(string) error { return nil }

func (b bucket) put(name string, data []byte) error {
	_, err := b.PutObject(context.Background(), bucketName, name, bytes.NewReader(data), int64(len(data)), minio.PutObjectOptions{DisableContentSha256: true})
	return err
}

func (b bucket) get(name string) ([]byte, error) {
	o, err := b.GetObject(context.Background(), bucketName, name, minio.GetObjectOptions{})
	if err != nil {
		return nil, err
	}
	defer func() { _ = o.Close() }()
	return io.ReadAll(o)
}

func (b bucket) remove(name string) error {
	return b.RemoveObject(context.Background(), bucketName, name, minio.RemoveObjectOptions{})
}

func (b bucket) walk(folder string) (names []string, err error) {
	for o := range b.ListObjectsIter(context.Background(), bucketName, minio.ListObjectsOptions{Prefix: folder + "/", Recursive: true}) {
		names, err = append(names, strings.TrimPrefix(o.Key, folder+"/")), errors.Join(err, o.Err)
	}
	return names, err
}

// site is one folder on a server, with the connection "c" to it.
type site struct {
	*server
	*connectortest.Box
	t      testing.TB
	folder string
	system file.System
}

// capturing reveals the link that it opens.
type capturing struct {
	connector.Connector
	system *file.System
}

func (c capturing) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	link, err := c.Connector.Open(spec, h)
	*c.system, _ = link.(file.System)
	return link, err
}

func (s *server) site(t testing.TB) *site {
	t.Helper()
	at := &site{server: s, t: t, folder: path.Base(t.Name())}
	at.check(connector.Declare([]connector.Connector{s.connector}))
	at.Box = connectortest.New(t, capturing{s.connector, &at.system})
	at.check(s.store.mkdir(at.folder))
	at.connect(s.port, nil)
	return at
}

func (s *site) connect(port int, more spec) {
	s.t.Helper()
	settings := s.spec(s.folder, port)
	maps.Copy(settings, more)
	s.hide(settings, "password")
	if nested, ok := settings["sftp"].(spec); ok {
		s.hide(nested, "private_key")
	}
	text, err := json.Marshal(settings)
	s.check(err)
	s.Put(connectortest.Specs{"c": string(text)})
}

// hide moves a secret to the vault, because a snapshot has none in plaintext.
func (s *site) hide(settings spec, key string) {
	if secret, ok := settings[key].(string); ok {
		name := fmt.Sprintf("S%d", len(s.Vault))
		s.Vault[name], settings[key] = secret, spec{"ref": "env:" + name}
	}
}

func (s *site) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) put(name, content string) {
	s.t.Helper()
	s.check(s.store.put(path.Join(s.folder, name), []byte(content)))
}

func (s *site) get(name string) string {
	s.t.Helper()
	data, err := s.store.get(path.Join(s.folder, name))
	s.check(err)
	return string(data)
}

// wantFiles compares all files below the folder with patterns.
func (s *site) wantFiles(patterns ...string) {
	s.t.Helper()
	names, err := s.store.walk(s.folder)
	s.check(err)
	slices.Sort(names)
	if !slices.EqualFunc(names, patterns, func(name, pattern string) bool { ok, _ := path.Match(pattern, name); return ok }) {
		s.t.Fatalf("the folder has %q, want %q", names, patterns)
	}
}

// TestSystems runs the same cases against every system.
func TestSystems(t *testing.T) {
	cases := map[string]func(*testing.T, *site){
		"operations": testOperations, "names": testNames, "links": testLinks, "large": testLarge, "listing": testListing,
		"failedUpload": testFailedUpload, "outlive": testReaderOutlivesLink, "outage": testOutage, "slow": testSlowTransfer, "ping": testPing,
		"channel": testChannel, "resend": testResend, "journal": testJournal, "marker": testMarker, "keep": testKeep,
		"oldestFirst": testOldestFirst, "orphans": testOrphans, "inPlace": testInPlace, "oldMarker": testOldMarker,
		"direct": testDirectUpload, "temporaryName": testTemporaryName, "deleteInPlace": testDeleteInPlace, "proxy": testProxy,
		"slowUpload": testSlowUpload, "subfolders": testSubfolders, "keepSubfolders": testKeepSubfolders, "markersInSubfolders": testMarkersInSubfolders,
	}
	for kind, start := range servers() {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			s := start(t)
			for name, run := range cases {
				t.Run(name, func(t *testing.T) {
					t.Parallel()
					run(t, s.site(t))
				})
			}
		})
	}
}
