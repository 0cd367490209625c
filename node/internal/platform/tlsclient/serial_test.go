package tlsclient_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"math/big"
	"net/http"
	"net/http/httptest"
	"testing"
)

// The godebug setting in go.mod allows this; Go rejects such certificates by default.
func TestServerWithNegativeSerialNumber(t *testing.T) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(0x7abcdef)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	der = bytes.Replace(der, []byte{0x07, 0xab, 0xcd, 0xef}, []byte{0x87, 0xab, 0xcd, 0xef}, 1)
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: private}}}
	server.StartTLS()
	defer server.Close()
	dialer := tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true}}
	conn, err := dialer.DialContext(t.Context(), "tcp", server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close() //nolint:errcheck // nothing was written
	if serial := conn.(*tls.Conn).ConnectionState().PeerCertificates[0].SerialNumber; serial.Sign() >= 0 {
		t.Errorf("the serial number is %v, want a negative one", serial)
	}
}
