package front_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/lb/front"
)

// unusualRequests are unusual but valid requests.
var unusualRequests = slices.Concat(
	each("GET ", " HTTP/1.1\r\nHost: a\r\n\r\n", "/f\u00fcr/alle", "/?%zz", "/?a?b", "//", "/../a", "/%2e%2e/", "/a;b=c", "/<a>", "/{a}|b", "/`a^b", `/"a"`, "http://a", "http://a/", "http://A:80/", "http://a?b"),
	each("GET / HTTP/1.1\r\nHost: ", "\r\n\r\n", "", "a_b", "a.", "A-", "1.2.3.4", "[::1]", "[::1]:80", "a:", "a:80"),
	each(get, "\r\n\r\n", "A:", "A:b", "A: \t b \t", "A: b\x80\xff", "a!#$%&'*+-.^_`|~1: b", "A: b\r\nA: c", "Connection: ,close", "Connection: a\r\nA: b", "Expect: 100-continue", "Upgrade: h2c"),
	each(post, "\r\nhello", "Content-Length: 5\r\n", "Content-Length: 5\r\nContent-Length: 5\r\n", "Content-Length: 005\r\n", "Content-Length:5 \r\n"),
	each(inChunks, "\r\nhello\r\n0\r\n\r\n", "5", "0005", "5;a", "5;a=b;c", `5;a="b"`, "5\r\nhello\r\n5"),
	[]string{
		"\r\n" + get + "\r\n", "get / HTTP/1.1\r\nHost: a\r\n\r\n", "G!T / HTTP/1.1\r\nHost: a\r\n\r\n", "GET / HTTP/1.0\r\n\r\n", "OPTIONS * HTTP/1.1\r\nHost: a\r\n\r\n",
		get + "Content-Length: 5\r\n\r\nhello", inChunks + "5\r\nhello\r\n0\r\nA: b\r\n\r\n", post + "Transfer-Encoding: Chunked\r\n\r\n0\r\n\r\n", "POST / HTTP/1.0\r\nContent-Length: 5\r\n\r\nhello",
		"DELETE / HTTP/1.0\r\nContent-Length: 5\r\n\r\nhello",
	},
)

// mutants returns three valid requests with one byte inserted or replaced at each position.
func mutants() []string {
	var all []string
	for _, sound := range []string{
		"GET /a HTTP/1.1\r\nHost: a\r\n\r\n",
		"POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nhello",
		"POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n",
	} {
		for at := range sound {
			for _, b := range []string{"\x00", "\n", "\r", " ", ":"} {
				all = append(all, sound[:at]+b+sound[at:], sound[:at]+b+sound[at+1:])
			}
		}
	}
	return all
}

// onlyAcceptedHere lists the requests that only this server accepts, with reasons.
var onlyAcceptedHere = map[string]string{
	"GET /f\u00fcr/alle HTTP/1.1\r\nHost: a\r\n\r\n":      "people type such paths, net/http took them, and UTF-8 has one reading",
	"GET http://a?b HTTP/1.1\r\nHost: a\r\n\r\n":          "a URL may have a query and no path (RFC 3986, 3.3)",
	"DELETE / HTTP/1.0\r\nContent-Length: 5\r\n\r\nhello": "nginx forwards in HTTP/1.0 by default, and the length frames the body (RFC 9112, 6.3)",
}

// TestHAProxy checks that the server rejects what HAProxy rejects.
func TestHAProxy(t *testing.T) {
	t.Parallel()
	own := start(t, &front.Server{Handler: http.HandlerFunc(requireFullBody)})
	other := startHAProxy(t, own)
	all := slices.Concat(unusualRequests, malformedBodies, mutants())
	for _, texts := range malformedHeads {
		all = append(all, texts...)
	}
	var taken atomic.Int64
	t.Run("all", func(t *testing.T) {
		for part := range slices.Chunk(all, len(all)/4+1) {
			t.Run("", func(t *testing.T) {
				t.Parallel()
				for _, text := range part {
					if !accepts(t, own, text) {
						continue
					}
					if taken.Add(1); !accepts(t, other, text) && onlyAcceptedHere[text] == "" {
						t.Errorf("we take what HAProxy refuses: %q", text)
					}
				}
			})
		}
	})
	t.Logf("of %d requests we take %d", len(all), taken.Load())
	if int(taken.Load()) < len(unusualRequests) {
		t.Error("sound requests are refused, too: the test tells nothing")
	}
}

// accepts reports whether a request reaches the handler with its whole body.
func accepts(t *testing.T, addr, text string) bool {
	t.Helper()
	c := dial(t, addr)
	defer func() { _ = c.Close() }()
	c.send(text)
	_ = c.CloseWrite()
	res, err := http.ReadResponse(c.r, nil)
	if err != nil {
		return false
	}
	defer func() { _ = res.Body.Close() }()
	body, err := io.ReadAll(res.Body)
	isOptions := strings.HasPrefix(text, "OPTIONS") && len(body) == 0 // never reaches a handler
	return err == nil && res.StatusCode == http.StatusOK && (string(body) == "whole" || isOptions)
}

const haproxyConfig = `
defaults
	mode http
	timeout client 60s
	timeout server 60s
	timeout connect 60s
listen front
	bind fd@3
	server own %s
`

// startHAProxy starts HAProxy in front of a server and returns its address.
func startHAProxy(t *testing.T, server string) string {
	t.Helper()
	testkit.AllowRerun(t, "HAProxy")
	program := testservers.Program(t, "haproxy", "haproxy")
	ln := listen(t)
	port, err := ln.(*net.TCPListener).File() // HAProxy accepts from it
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = port.Close(), ln.Close() }()
	config := filepath.Join(t.TempDir(), "haproxy.cfg")
	if err := os.WriteFile(config, fmt.Appendf(nil, haproxyConfig, server), 0o600); err != nil {
		t.Fatal(err)
	}
	var said testkit.Buffer
	cmd := exec.CommandContext(t.Context(), program, "-db", "-f", config)
	cmd.ExtraFiles, cmd.Stdout, cmd.Stderr = []*os.File{port}, &said, &said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if t.Failed() {
			t.Log(said.String())
		}
	})
	return ln.Addr().String()
}
