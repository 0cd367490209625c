package client

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/odb/textlimit"
)

// relayHandshakeTimeout covers the SSH login, which overlaps the TLS handshake.
const relayHandshakeTimeout = 15 * time.Second

// sshName matches users and hosts that neither ssh nor a shell in its ProxyCommand can misread.
var sshName = regexp.MustCompile(`^[A-Za-z0-9_:][A-Za-z0-9_.:@-]{0,252}$`)

// Relay is a tunnel's port on the loopback interface of an SSH server. It is reached with the user's
// ssh program, which supplies the keys and verifies the host.
type Relay struct {
	user, host, sshPort, port string
}

// ParseRelay reads an address of the form ssh://[USER@]HOST[:SSH_PORT]/PORT.
func ParseRelay(address string) (Relay, error) {
	invalid := errors.New("expected a relay address such as ssh://USER@relay.example.com/18183, without a password")
	u, err := url.Parse(strings.TrimRight(strings.TrimSpace(address), "/"))
	if err != nil || u.Scheme != "ssh" || u.RawQuery+u.Fragment != "" {
		return Relay{}, invalid
	}
	r := Relay{user: u.User.Username(), host: u.Hostname(), sshPort: u.Port(), port: strings.TrimPrefix(u.Path, "/")}
	_, hasPassword := u.User.Password()
	validUser := r.user == "" || sshName.MatchString(r.user)
	validPorts := isPort(r.port) && (r.sshPort == "" || isPort(r.sshPort))
	if hasPassword || !validUser || !validPorts || !sshName.MatchString(r.host) {
		return Relay{}, invalid
	}
	return r, nil
}

func isPort(text string) bool {
	n, err := strconv.ParseUint(text, 10, 16)
	return err == nil && n > 0
}

// Attach makes t connect through the relay for requests to the returned base URL, whose host is a
// placeholder. Call it before t is used. t must not verify host names.
func (r Relay) Attach(t *http.Transport) *url.URL {
	sum := sha256.Sum256([]byte(strings.Join(r.arguments(), " ")))
	host := fmt.Sprintf("relay-%x.invalid:%s", sum[:8], r.port)
	dial, proxy := t.DialContext, t.Proxy
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}
	t.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		if address == host {
			return r.Dial(ctx)
		}
		return dial(ctx, network, address)
	}
	t.Proxy = func(req *http.Request) (*url.URL, error) {
		if proxy == nil || req.URL.Host == host {
			return nil, nil
		}
		return proxy(req)
	}
	t.TLSHandshakeTimeout = max(t.TLSHandshakeTimeout, relayHandshakeTimeout)
	return &url.URL{Scheme: "https", Host: host}
}

func (r Relay) arguments() []string {
	args := []string{"-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "-W", "127.0.0.1:" + r.port}
	if r.user != "" {
		args = append(args, "-l", r.user)
	}
	if r.sshPort != "" {
		args = append(args, "-p", r.sshPort)
	}
	return append(args, "--", r.host)
}

// Dial starts ssh, which runs until the connection is closed. It does not wait for the login: if
// that fails, Read and Write return what ssh reported.
func (r Relay) Dial(ctx context.Context) (net.Conn, error) {
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	cmd := exec.CommandContext(ctx, "ssh", r.arguments()...) //nolint:gosec // ParseRelay has checked the arguments
	hideWindow(cmd)
	near, far := net.Pipe() // the pipes of a process have no deadlines on Windows
	var stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = far, &stderr, time.Second
	stdin, err := cmd.StdinPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		stop()
		return nil, fmt.Errorf("start ssh: %w; a relay address requires the OpenSSH client", err)
	}
	conn := &relayConn{Conn: near, stop: stop, exited: make(chan struct{})}
	go func() { _, _ = io.Copy(stdin, far) }()
	go func() {
		if err := cmd.Wait(); err != nil && ctx.Err() == nil {
			conn.failure = r.failure(err, stderr.String())
		}
		close(conn.exited)
		_ = far.Close()
	}()
	return conn, nil
}

// failure describes an exit of ssh, and distinguishes a site that is offline from a failed login.
func (r Relay) failure(exit error, stderr string) error {
	if strings.Contains(stderr, "open failed: connect failed: Connection refused") {
		return fmt.Errorf("logged in to %s, but no node holds its port %s (Connection refused); check the port, the site's uplink and the tunnel", r.host, r.port)
	}
	return fmt.Errorf("ssh failed (%w): %s; check that ssh can log in to %s without a prompt, and that the tunnel is up",
		exit, textlimit.Bytes(strings.Join(strings.Fields(stderr), " "), 500), r.host)
}

// relayConn is the standard input and output of ssh.
type relayConn struct {
	net.Conn
	stop    context.CancelFunc
	exited  chan struct{}
	failure error // valid once exited is closed
}

// Read implements [net.Conn].
func (c *relayConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	return n, c.explain(err)
}

// Write implements [net.Conn].
func (c *relayConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	return n, c.explain(err)
}

func (c *relayConn) explain(err error) error {
	select {
	case <-c.exited:
		if err != nil && c.failure != nil {
			return c.failure
		}
	default:
	}
	return err
}

// Close implements [net.Conn].
func (c *relayConn) Close() error {
	c.stop()
	return c.Conn.Close()
}
