//go:build unix

package systems_test

import (
	"bufio"
	"bytes"
	"crypto/ed25519"
	"crypto/md5"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	library "github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/ftp"
	"signalbox.internal/node/internal/connector/s3"
	"signalbox.internal/node/internal/connector/sftp"
	"signalbox.internal/node/service"
)

// quirks are the ways in which a partner's server deviates.
type quirks struct {
	size        func(actual int64) int64      // the reported size; negative if there is none
	listingOnly bool                          // only listings have the wrong size
	once        bool                          // a download removes the file
	untyped     bool                          // SFTP entries have no type bits
	noOverwrite bool                          // FTP does not rename to a name that is in use
	collects    string                        // this file is removed when the server disconnects
	uploaded    func(p *partner, name string) // runs when an SFTP upload is closed
	spool       *service.Spool                // of the node
}

// partner is a server in this process, whose files are on the disk.
type partner struct {
	quirks
	disk

	mu   sync.Mutex
	fail string // the next request of this kind is executed, but its connection is closed
	skip int    // after so many others of that kind
}

func (p *partner) disconnectAfter(kind string, skip int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fail, p.skip = kind, skip
}

func (p *partner) disconnects(kind string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.fail != kind {
		return false
	}
	if p.skip--; p.skip < 0 {
		p.fail = ""
		if p.collects != "" {
			_ = p.remove(p.collects)
		}
	}
	return p.skip < 0
}

func (p *partner) hasDisconnected() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.fail == ""
}

func (p *partner) reported(info fs.FileInfo, listing bool) int64 {
	if p.size == nil || info.IsDir() || p.listingOnly && !listing {
		return info.Size()
	}
	return p.size(info.Size())
}

func (p *partner) downloaded(name string) {
	if p.once {
		_ = p.remove(name)
	}
}

func (p *partner) entries(folder string) (all []fs.FileInfo, err error) {
	entries, err := os.ReadDir(p.path(folder))
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			all = append(all, info)
		}
	}
	return all, err
}

func portOf(address string) int { return int(netip.MustParseAddrPort(address).Port()) }

// eachPartner runs a test with each of the protocols, or with all of them.
func eachPartner(t *testing.T, q quirks, run func(*testing.T, *site, *partner), kinds ...string) {
	t.Helper()
	if kinds == nil {
		kinds = []string{"sftp", "ftp", "s3"}
	}
	for _, kind := range kinds {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			p := &partner{quirks: q, disk: disk(t.TempDir())}
			s := map[string]func(*testing.T) *server{"sftp": p.serveSFTP, "ftp": p.serveFTP, "s3": p.serveS3}[kind](t)
			s.store = p.disk
			run(t, s.site(t), p)
		})
	}
}

func (p *partner) serveSFTP(t *testing.T) *server {
	signer, err := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	config := &ssh.ServerConfig{NoClientAuth: true}
	config.AddHostKey(signer)
	address := connectortest.ServeConns(t, nil, func(conn net.Conn) {
		_, channels, requests, err := ssh.NewServerConn(conn, config)
		if err != nil {
			return
		}
		go ssh.DiscardRequests(requests)
		h := sftpHandler{p, conn}
		for opening := range channels {
			if channel, requests, err := opening.Accept(); err == nil {
				if r := <-requests; r != nil && r.Reply(true, nil) == nil {
					_ = library.NewRequestServer(channel, library.Handlers{FileGet: h, FilePut: h, FileCmd: h, FileList: h}).Serve()
				}
			}
		}
	})
	return &server{connector: sftp.Connector{Spool: p.spool}, port: portOf(address), spec: func(name string, port int) spec {
		return remoteSpec("sftp", port, spec{"username": "u", "password": "secret", "sftp": spec{"host_key": ssh.FingerprintSHA256(signer.PublicKey()), "folder": name}})
	}}
}

type sftpHandler struct {
	*partner
	conn net.Conn
}

func (h sftpHandler) done(kind string) {
	if h.disconnects(kind) {
		_ = h.conn.Close()
	}
}

type closing struct {
	*os.File
	closed func()
}

func (c closing) Close() error {
	defer c.closed()
	return c.File.Close()
}

func (h sftpHandler) Fileread(r *library.Request) (io.ReaderAt, error) {
	f, err := os.Open(h.path(r.Filepath))
	return closing{f, func() { h.downloaded(r.Filepath); h.done("download") }}, err
}

func (h sftpHandler) Filewrite(r *library.Request) (io.WriterAt, error) {
	f, err := os.Create(h.path(r.Filepath))
	return closing{f, func() {
		if h.uploaded != nil {
			h.uploaded(h.partner, r.Filepath)
		}
		h.done("upload")
	}}, err
}

func (h sftpHandler) Filecmd(r *library.Request) error {
	switch r.Method {
	case "Rename":
		defer h.done("rename")
		return os.Rename(h.path(r.Filepath), h.path(r.Target))
	case "Mkdir":
		defer h.done("mkdir")
		return h.mkdir(r.Filepath)
	}
	defer h.done("delete")
	return h.remove(r.Filepath)
}

type misreported struct {
	fs.FileInfo
	size    int64
	untyped bool
}

func (m misreported) Size() int64 { return max(0, m.size) }

func (m misreported) Mode() fs.FileMode {
	if m.untyped {
		return m.FileInfo.Mode().Perm() | fs.ModeIrregular
	}
	return m.FileInfo.Mode()
}

type page []fs.FileInfo

func (p page) ListAt(into []fs.FileInfo, offset int64) (int, error) {
	return copy(into, p[min(int(offset), len(p)):]), io.EOF
}

func (h sftpHandler) Filelist(r *library.Request) (library.ListerAt, error) {
	info, err := os.Stat(h.path(r.Filepath))
	all := page{info}
	if r.Method == "List" {
		all, err = h.entries(r.Filepath)
	}
	if err != nil {
		return nil, err
	}
	for i, info := range all {
		all[i] = misreported{info, h.reported(info, r.Method == "List"), h.untyped}
	}
	return all, nil
}

func (p *partner) serveFTP(t *testing.T) *server {
	address := connectortest.ServeConns(t, nil, func(conn net.Conn) {
		passive, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return
		}
		defer passive.Close()
		s := &ftpSession{partner: p, conn: conn, passive: passive}
		fmt.Fprint(conn, "220 ready\r\n")
		for lines := bufio.NewScanner(conn); lines.Scan(); {
			verb, argument, _ := strings.Cut(lines.Text(), " ")
			reply, err := s.execute(verb, argument)
			if err != nil {
				reply = "550 failed"
			} else if kind := map[string]string{"RETR": "download", "STOR": "upload", "RNTO": "rename", "DELE": "delete", "MKD": "mkdir"}[verb]; kind != "" && p.disconnects(kind) {
				if kind == "download" {
					fmt.Fprint(conn, reply+"\r\n")
				}
				return
			}
			fmt.Fprint(conn, reply+"\r\n")
		}
	})
	return &server{connector: ftp.Connector{Spool: p.spool}, port: portOf(address), spec: func(name string, port int) spec {
		return remoteSpec("ftp", port, spec{"tls": spec{"mode": "none"}, "ftp": spec{"folder": name}})
	}}
}

type ftpSession struct {
	*partner
	conn         net.Conn
	passive      net.Listener
	folder, from string
	offset       int
}

func (s *ftpSession) facts(info fs.FileInfo, listing bool) string {
	facts := "type=" + map[bool]string{true: "dir", false: "file"}[info.IsDir()] + info.ModTime().UTC().Format(";modify=20060102150405;")
	if size := s.reported(info, listing); size >= 0 {
		facts += fmt.Sprintf("size=%d;", size)
	}
	return facts + " " + info.Name() + "\r\n"
}

// transfer accepts the data connection. It runs work unless the command has failed.
func (s *ftpSession) transfer(failed error, work func(net.Conn) error) (string, error) {
	data, err := s.passive.Accept()
	if err != nil {
		return "", err
	}
	defer data.Close()
	if failed != nil {
		return "", failed
	}
	fmt.Fprint(s.conn, "150 opening\r\n")
	return "226 done", work(data)
}

func (s *ftpSession) execute(verb, name string) (string, error) {
	info, missing := os.Stat(s.path(name))
	switch verb {
	case "USER":
		return "230 welcome", nil
	case "FEAT":
		return "211-features\r\n MLST\r\n211 end", nil
	case "TYPE":
		return "200 ok", nil
	case "PWD":
		return `257 "` + s.folder + `"`, nil
	case "EPSV":
		return fmt.Sprintf("229 ok (|||%d|)", portOf(s.passive.Addr().String())), nil
	case "REST":
		s.offset, _ = strconv.Atoi(name)
		return "350 ok", nil
	case "CWD":
		if missing != nil || !info.IsDir() {
			return "", fs.ErrNotExist
		}
		s.folder = path.Join("/", name)
		return "250 ok", nil
	case "MLST":
		if missing != nil {
			return "", missing
		}
		return "250-entry\r\n " + s.facts(info, false) + "250 end", nil
	case "MLSD":
		all, err := s.entries(s.folder)
		return s.transfer(err, func(data net.Conn) error {
			for _, info := range all {
				fmt.Fprint(data, s.facts(info, true))
			}
			return nil
		})
	case "RETR":
		content, err := s.get(name)
		content, s.offset = content[min(s.offset, len(content)):], 0
		return s.transfer(err, func(data net.Conn) error {
			defer s.downloaded(name)
			_, err := data.Write(content)
			return err
		})
	case "STOR":
		return s.transfer(nil, func(data net.Conn) error {
			content, _ := io.ReadAll(data)
			return s.put(name, content)
		})
	case "RNFR":
		s.from = name
		return "350 ok", missing
	case "RNTO":
		if s.noOverwrite && missing == nil {
			return "", fs.ErrExist
		}
		return "250 ok", os.Rename(s.path(s.from), s.path(name))
	case "DELE", "RMD":
		return "250 ok", s.remove(name)
	case "MKD":
		return "257 ok", s.mkdir(name)
	}
	return "502 not implemented", nil
}

func (p *partner) serveS3(t *testing.T) *server {
	address := connectortest.Peer(t, func(w http.ResponseWriter, r *http.Request) {
		name := strings.TrimPrefix(r.URL.Path, "/"+bucketName+"/")
		content, missing := p.get(name)
		etag, kind := fmt.Sprintf(`"%x"`, md5.Sum(content)), ""
		switch source := r.Header.Get("X-Amz-Copy-Source"); {
		case name == "":
			p.listObjects(w, r.FormValue("prefix"))
		case r.Method == http.MethodDelete:
			kind, _ = "delete", p.remove(name)
			w.WriteHeader(http.StatusNoContent)
		case r.Method == http.MethodPut && missing == nil && r.Header.Get("If-None-Match") == "*":
			w.WriteHeader(http.StatusPreconditionFailed)
		case source != "":
			content, _ = p.get(strings.TrimPrefix(strings.TrimPrefix(source, "/"), bucketName+"/"))
			kind, _ = "rename", p.put(name, content)
			fmt.Fprint(w, "<CopyObjectResult><ETag>copy</ETag></CopyObjectResult>")
		case r.Method == http.MethodPut:
			content, _ = io.ReadAll(r.Body)
			kind, _ = "upload", p.put(name, content)
		case missing != nil:
			w.WriteHeader(http.StatusNotFound)
		default:
			p.serveObject(w, r, name, etag, content)
		}
		if kind != "" && p.disconnects(kind) {
			panic(http.ErrAbortHandler) // the response is still buffered
		}
	}).Listener.Addr().String()
	return &server{connector: s3.Connector{Spool: p.spool}, port: portOf(address), spec: func(name string, port int) spec {
		return remoteSpec("s3", port, spec{"tls": spec{"mode": "none"}, "s3": spec{"bucket": bucketName, "prefix": name}})
	}}
}

func (p *partner) serveObject(w http.ResponseWriter, r *http.Request, name, etag string, content []byte) {
	info, err := os.Stat(p.path(name))
	if err != nil {
		w.WriteHeader(http.StatusNotFound)
		return
	}
	w.Header().Set("ETag", etag)
	w.Header().Set("Last-Modified", info.ModTime().UTC().Format(http.TimeFormat))
	size := p.reported(info, false)
	switch {
	case r.Method == http.MethodHead && size >= 0:
		w.Header().Set("Content-Length", strconv.FormatInt(size, 10))
	case r.Method == http.MethodHead:
	case size < 0: // a converted object has no ranges either
		_, _ = w.Write(content)
	default:
		p.downloaded(name)
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(content))
	}
}

func (p *partner) listObjects(w io.Writer, prefix string) {
	all, _ := p.entries(prefix)
	fmt.Fprint(w, "<ListBucketResult>")
	for _, info := range all {
		if content, err := p.get(prefix + info.Name()); err == nil {
			fmt.Fprintf(w, "<Contents><Key>%s</Key><Size>%d</Size><ETag>%x</ETag><LastModified>%s</LastModified></Contents>",
				prefix+info.Name(), max(0, p.reported(info, true)), md5.Sum(content), info.ModTime().UTC().Format(time.RFC3339))
		}
	}
	fmt.Fprint(w, "</ListBucketResult>")
}
