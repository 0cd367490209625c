package front_test

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/lb/front"
	"signalbox.internal/lb/upstream"
)

// parsedRequest is a request as an independent parser sees it.
type parsedRequest struct{ method, target, body string }

var (
	firstLine = regexp.MustCompile("^([-!#$%&'*+.^_`|~0-9A-Za-z]+) ([^\\x00-\\x20\\x7f#]+) HTTP/1\\.[01]$")
	fieldLine = regexp.MustCompile("^([-!#$%&'*+.^_`|~0-9A-Za-z]+):[\\t ]*([^\\x00-\\x08\\x0a-\\x1f\\x7f]*)$")
	chunkLine = regexp.MustCompile(`^([0-9A-Fa-f]{1,15})(;[^\x00-\x08\x0a-\x1f\x7f]*)?\r\n`)
	digits    = regexp.MustCompile(`^[0-9]{1,18}$`)
)

// readPlain parses requests up to the first malformed or incomplete one, which it returns as rest.
func readPlain(text string) (all []parsedRequest, rest string) {
	for {
		head, after, whole := strings.Cut(strings.TrimPrefix(text, "\r\n"), "\r\n\r\n")
		lines := strings.Split(head, "\r\n")
		first := firstLine.FindStringSubmatch(lines[0])
		if !whole || first == nil {
			return all, text
		}
		var lengths, codings []string
		for _, line := range lines[1:] {
			f := fieldLine.FindStringSubmatch(line)
			if f == nil {
				return all, text
			}
			switch value := strings.TrimRight(f[2], " \t"); strings.ToLower(f[1]) {
			case "content-length":
				lengths = append(lengths, value)
			case "transfer-encoding":
				codings = append(codings, strings.ToLower(value))
			}
		}
		body, after, ok := readPlainBody(after, slices.Compact(lengths), codings)
		if !ok {
			return all, text
		}
		all, text = append(all, parsedRequest{first[1], first[2], body}), after
	}
}

func readPlainBody(text string, lengths, codings []string) (body, rest string, ok bool) {
	switch {
	case len(lengths)+len(codings) == 0:
		return "", text, true
	case len(lengths)+len(codings) > 1:
		return "", "", false
	case len(lengths) == 1:
		n, err := strconv.Atoi(lengths[0])
		if err != nil || !digits.MatchString(lengths[0]) || n > len(text) {
			return "", "", false
		}
		return text[:n], text[n:], true
	case codings[0] != "chunked":
		return "", "", false
	}
	for {
		line := chunkLine.FindStringSubmatch(text)
		if line == nil {
			return "", "", false
		}
		text = text[len(line[0]):]
		n, _ := strconv.ParseInt(line[1], 16, 64)
		if n == 0 {
			break
		}
		if int64(len(text)) < n+2 || text[n:n+2] != "\r\n" {
			return "", "", false
		}
		body, text = body+text[:n], text[n+2:]
	}
	for {
		line, after, whole := strings.Cut(text, "\r\n")
		if !whole || line != "" && !fieldLine.MatchString(line) {
			return "", "", false
		}
		text = after
		if line == "" {
			return body, text, true
		}
	}
}

// sameTarget reports whether a target was forwarded unchanged, apart from its host and necessary
// escaping.
func sameTarget(came, went string) bool {
	if came[0] != '/' && came != "*" {
		u, err := url.Parse(came)
		if err != nil {
			return false
		}
		came = strings.TrimPrefix(came, u.Scheme+"://"+u.Host)
	}
	a, queryA, _ := strings.Cut(came, "?")
	b, queryB, _ := strings.Cut(went, "?")
	pathA, errA := url.PathUnescape(a)
	pathB, errB := url.PathUnescape(b)
	return errA == nil && errB == nil && pathA == pathB && queryA == queryB
}

// scriptedConn is a client connection that has sent its text and waits.
type scriptedConn struct {
	net.Conn
	io.Reader
}

func (s scriptedConn) Read(p []byte) (int, error)     { return s.Reader.Read(p) }
func (scriptedConn) Write(p []byte) (int, error)      { return len(p), nil }
func (scriptedConn) Close() error                     { return nil }
func (scriptedConn) SetDeadline(time.Time) error      { return nil }
func (scriptedConn) SetReadDeadline(time.Time) error  { return nil }
func (scriptedConn) SetWriteDeadline(time.Time) error { return nil }
func (scriptedConn) LocalAddr() net.Addr              { return &net.TCPAddr{} }
func (scriptedConn) RemoteAddr() net.Addr             { return &net.TCPAddr{} }

// recordingServer is a server that records everything it receives.
type recordingServer struct {
	work  sync.WaitGroup
	texts []*strings.Builder // per connection
}

func (f *recordingServer) dial(context.Context) (net.Conn, error) {
	near, nc := net.Pipe()
	text := &strings.Builder{}
	f.texts = append(f.texts, text)
	f.work.Go(func() {
		defer func() { _ = nc.Close() }()
		answered := 0
		for piece := make([]byte, 4096); ; {
			n, err := nc.Read(piece)
			text.Write(piece[:n])
			if err != nil {
				return
			}
			all, rest := readPlain(text.String())
			if strings.HasSuffix(rest, "\r\n\r\n") && strings.Contains(rest, "\r\nExpect: ") {
				_, _ = io.WriteString(nc, "HTTP/1.1 100 Continue\r\n\r\n")
			}
			for ; answered < len(all); answered++ {
				_, _ = io.WriteString(nc, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
			}
		}
	})
	return near, nil
}

type poolKey struct{}

// FuzzForward checks that what the server accepts and lb/upstream forwards is exactly what a
// strict parser finds in the client's bytes.
func FuzzForward(f *testing.F) {
	for _, text := range slices.Concat(unusualRequests, malformedBodies) {
		f.Add(text + get + "\r\n")
	}
	for _, texts := range malformedHeads {
		f.Add(post + "Content-Length: 5\r\n\r\nhello" + texts[0])
	}
	srv := &front.Server{HalfClose: true, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if res := r.Context().Value(poolKey{}).(*upstream.Pool).Forward(w, r, upstream.Options{}); res.Err != nil && !res.Begun {
			w.WriteHeader(http.StatusBadGateway)
		}
	})}
	f.Fuzz(func(t *testing.T, text string) {
		var server recordingServer
		pool := upstream.New(upstream.Config{Dial: server.dial})
		srv.ServeConn(context.WithValue(t.Context(), poolKey{}, pool), scriptedConn{Reader: strings.NewReader(text)})
		pool.Close()
		server.work.Wait()
		came, _ := readPlain(text)
		came = slices.DeleteFunc(came, func(r parsedRequest) bool { return r.method == http.MethodOptions && r.target == "*" }) // served by the server itself
		for _, one := range server.texts {
			went, _ := readPlain(one.String())
			for _, r := range went {
				for len(came) > 0 && !sameTarget(came[0].target, r.target) { // a broken response, or a path that cannot be forwarded
					came = came[1:]
				}
				if len(came) == 0 || came[0].method != r.method || came[0].body != r.body {
					t.Fatalf("the far side reads %+v, which is not in %q", r, text)
				}
				came = came[1:]
			}
		}
	})
}
