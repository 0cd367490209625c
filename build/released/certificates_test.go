package released_test

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/ownnet"
	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/releasekit"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/acmeapi"
)

// The released automatic certificates are disabled. A new directory URL would order another certificate, so
// the tests reach their CA through a proxy. keep-valid lasts for 90 days, and keep-due for ten minutes.

// proxyAt returns the settings of a proxy on a loopback port.
func proxyAt(port int) object { return object{"url": fmt.Sprint("http://127.0.0.1:", port)} }

// servedCertificate returns the certificate of the traffic port for a host, without verifying it.
func servedCertificate(t *testing.T, n *nodetest.Node, host string) (served *x509.Certificate) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		conn, err := tls.Dial("tcp", strings.TrimPrefix(n.Traffic, "http://"), &tls.Config{ServerName: host, InsecureSkipVerify: true})
		if err != nil {
			return err
		}
		served = conn.ConnectionState().PeerCertificates[0]
		return conn.Close()
	})
	return served
}

// awaitActive waits until an automatic certificate needs no order.
func awaitActive(t *testing.T, n *nodetest.Node, name string) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		list, err := n.API.Call(t.Context(), acmeapi.ListRenewals, wire.None{})
		isActive := func(r acmeapi.Renewal) bool { return r.Name == name && r.State == acmeapi.StateActive }
		if err == nil && !slices.ContainsFunc(list.Items, isActive) {
			return fmt.Errorf("the renewals are %+v, want %s to be active", list.Items, name)
		}
		return err
	})
}

// checkStoredCertificate expects the node to serve keep-valid while its CA is unavailable.
func checkStoredCertificate(t *testing.T, n *nodetest.Node, fixture string) {
	t.Helper()
	unavailable := proxyAt(serveTCP(t, func(net.Conn) {}))
	update(t, n, "certificate", "keep-valid", object{"enabled": true, "acme": object{"proxy": unavailable}})
	awaitActive(t, n, "keep-valid")
	released, _ := pem.Decode(readFile(t, fixture, "keep-valid.pem"))
	if served := servedCertificate(t, n, "localhost"); !slices.Equal(served.Raw, released.Bytes) {
		t.Errorf("the node serves the certificate %x of %s, want the released one", served.SerialNumber, served.Issuer)
	}
}

// TestCertificateRenewal renews keep-due once, and starts with the released account. The CA follows the system
// clock, so the node runs at today's date.
func TestCertificateRenewal(t *testing.T) {
	t.Parallel()
	if !ownnet.Inside(t) {
		return
	}
	for _, release := range releasesWith(t, interruptedFolder) {
		n := startToday(t, filepath.Join(release, interruptedFolder))
		traffic, err := url.Parse(n.Traffic)
		must(t, err)
		port, err := strconv.Atoi(traffic.Port())
		must(t, err)
		ca := releasekit.StartCA(t, releasekit.CAConfig{Lifetime: time.Hour, HTTPPort: port, TLSPort: port})
		var issued atomic.Int32
		ca.Inject(func(w http.ResponseWriter, r *http.Request, pebble http.Handler) {
			// This CA does not know the released account, so the node registers another after its first order.
			if r.URL.Path == releasekit.NewAccountPath && ca.Requests(releasekit.NewOrderPath) == 0 {
				t.Errorf("%s: the node registers an account without trying the released one", release)
			}
			if strings.HasPrefix(r.URL.Path, "/finalize-order/") {
				issued.Add(1)
			}
			pebble.ServeHTTP(w, r)
		})
		acme := object{"proxy": proxyAt(serveTunnel(t, ca.Directory)), "tls": object{"ca": ca.ServerPEM}}
		update(t, n, "certificate", "keep-due", object{"enabled": true, "acme": acme})
		testkit.Succeeds(t, func() error {
			conn, err := tls.Dial("tcp", traffic.Host, &tls.Config{RootCAs: ca.Roots()})
			if err != nil {
				return err
			}
			return conn.Close()
		})
		awaitActive(t, n, "keep-due")
		if got := issued.Load(); got != 1 {
			t.Errorf("%s: the CA has issued %d certificates, want 1", release, got)
		}
	}
}

// serveTunnel runs a proxy that connects every CONNECT request to the server of a URL, and returns its port.
func serveTunnel(t *testing.T, to string) (port int) {
	t.Helper()
	target, err := url.Parse(to)
	must(t, err)
	return serveTCP(t, func(conn net.Conn) {
		if _, err := http.ReadRequest(bufio.NewReader(conn)); err != nil {
			return
		}
		server, err := net.Dial("tcp", target.Host)
		if err != nil {
			return
		}
		fmt.Fprint(conn, "HTTP/1.1 200 OK\r\n\r\n")
		go func() {
			defer server.Close()
			io.Copy(server, conn)
		}()
		io.Copy(conn, server)
	})
}
