package opcua_test

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"maps"
	"net"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/opcua"
	"signalbox.internal/node/service"
)

const readLevel = `{"connection":"plc","nodes":["nsu=urn:plant;s=Level"]}`

func clientCertificate(t *testing.T, bits int) (cert, key string) {
	t.Helper()
	private, err := rsa.GenerateKey(rand.Reader, bits)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: fmt.Sprint("client", bits)}, URIs: []*url.URL{{Scheme: "urn", Opaque: "test:client"}},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour), BasicConstraintsValid: true, SubjectKeyId: private.N.Bytes()[:20], AuthorityKeyId: private.N.Bytes()[:20],
		KeyUsage:    x509.KeyUsageDigitalSignature | x509.KeyUsageContentCommitment | x509.KeyUsageKeyEncipherment | x509.KeyUsageDataEncipherment | x509.KeyUsageCertSign,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &private.PublicKey, private)
	if err != nil {
		t.Fatal(err)
	}
	return testkit.Block("CERTIFICATE", der), testkit.Block("RSA PRIVATE KEY", x509.MarshalPKCS1PrivateKey(private))
}

// open defines the connection "plc". settings are those of the protocol, and more are shared ones after a comma.
func open(t *testing.T, port any, vault map[string]string, settings, more string) *connectortest.Box {
	t.Helper()
	if err := connector.Declare([]connector.Connector{opcua.Connector{}}); err != nil {
		t.Fatal(err)
	}
	b := connectortest.New(t, opcua.Renewing{})
	maps.Copy(b.Vault, vault)
	b.Put(connectortest.Specs{"plc": fmt.Sprintf(`{"type":"opcua","host":"127.0.0.1","port":%v,"allow":["127.0.0.1"],"opcua":{%s}%s}`, port, settings, more)})
	return b
}

func TestSecurityWithNodeOPCUA(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	server, fingerprint := testservers.OPCUA(t)
	const user = `,"username":"operator","password":{"ref":"env:PASSWORD"}`
	vault := map[string]string{"PASSWORD": server.Password}
	var client string
	for _, bits := range []int{3072, 2048} {
		cert, key := clientCertificate(t, bits)
		vault["KEY"], client = key, `"writable":true,"key":{"ref":"env:KEY"},"certificate":`+connectortest.Quote(cert)
		for _, policy := range []string{`"basic256sha256"`, `"basic256sha256","sign_only":true`, `"aes128_sha256_rsaoaep"`, `"aes256_sha256_rsapss"`, `"none"`} {
			t.Run(fmt.Sprint(bits, policy), func(t *testing.T) {
				b := open(t, server.Port, vault, client+`,"fingerprint":"`+fingerprint+`","policy":`+policy, user)
				if got := b.Must("opcua.renew", `{"connection":"plc","nodes":["i=2259"]}`); got != "[2,3]" {
					t.Errorf("got the tokens %s, want 2 and 3", got)
				}
				text := fmt.Sprint(t.Name()[len(t.Name())-3:len(t.Name())-1], strings.Repeat("several chunks", 10_000), bits)
				b.Must("opcua.write", `{"connection":"plc","node":"nsu=urn:plant;s=Recipe","value":"`+text+`"}`)
				if got := b.Must("opcua.read", `{"connection":"plc","nodes":["nsu=urn:plant;s=Recipe"]}`); !strings.Contains(got, text) {
					t.Errorf("got %.200s, want the written text", got)
				}
			})
		}
	}
	untrusted := "certificate failed: the server's certificate is not trusted; verify it at the server, and set opcua.fingerprint=" + fingerprint
	open(t, server.Port, vault, client, "").Refused("opcua.read", readLevel, service.CodeOutgoing, untrusted)
	open(t, server.Port, vault, client+`,"fingerprint":"`+strings.Repeat("0", 64)+`"`, "").Refused("opcua.read", readLevel, service.CodeOutgoing, untrusted)
	open(t, server.Port, vault, `"policy":"none"`, user).Refused("opcua.read", readLevel, service.CodeOutgoing, untrusted)
	vault["PASSWORD"] = "wrong"
	b := open(t, server.Port, vault, client+`,"fingerprint":"`+fingerprint+`"`, user)
	b.Refused("opcua.read", readLevel, service.CodeOutgoing, "check username and password")
	b.Refused("opcua.read", readLevel, service.CodeOutgoing, "the next login is delayed")
}

func TestAbandonedSessionsAreClosed(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	server, fingerprint := testservers.OPCUA(t)
	cert, key := clientCertificate(t, 2048)
	observer := open(t, server.Port, nil, `"policy":"none"`, "")
	hasValue := func(node string, want int) error {
		if got := observer.Must("opcua.read", `{"connection":"plc","nodes":["`+node+`"]}`); !strings.Contains(got, fmt.Sprintf(`"value":%d,`, want)) {
			return fmt.Errorf("got %s, want %d", got, want)
		}
		return nil
	}
	doses, sessions := 0, 1
	for policy, user := range map[string]string{"none": "", "basic256sha256": `,"username":"operator","password":{"ref":"env:PASSWORD"}`} {
		b := open(t, server.Port, map[string]string{"KEY": key, "PASSWORD": server.Password},
			fmt.Sprintf(`"writable":true,"policy":%q,"fingerprint":%q,"certificate":%q,"key":{"ref":"env:KEY"}`, policy, fingerprint, cert), user)
		for range 3 {
			ctx, cancel := context.WithCancel(t.Context())
			var write sync.WaitGroup
			write.Go(func() { b.Do(ctx, "opcua.write", `{"connection":"plc","node":"nsu=urn:plant;s=Dose","value":1}`) })
			doses++
			testkit.Succeeds(t, func() error { return hasValue("nsu=urn:plant;s=Dose", doses) })
			cancel()
			write.Wait()
		}
		b.Must("opcua.read", readLevel)
		sessions++
		if err := hasValue("nsu=urn:plant;s=Sessions", sessions); err != nil {
			t.Errorf("%s: %v", policy, err)
		}
	}
}

func TestFailuresWithoutAServer(t *testing.T) {
	t.Parallel()
	_, port, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, func(c net.Conn) {
		c.Read(make([]byte, 1000))
		c.Write([]byte("HTTP/1.1 400 Bad Request\r\n\r\n"))
		c.Read(make([]byte, 1))
	}))
	b := open(t, port, nil, `"policy":"none"`, "")
	b.Refused("opcua.read", readLevel, service.CodeOutgoing, "handshake failed: the response is malformed")
	b.Refused("opcua.read", `{"connection":"plc","nodes":["Level"]}`, service.CodeArguments, "nodes[0] must be a node ID")
	b.Refused("opcua.write", `{"connection":"plc","node":"i=1","value":1}`, service.CodeArguments, "read-only")
	b = open(t, port, map[string]string{"KEY": "no key"}, `"certificate":"none","key":{"ref":"env:KEY"}`, "")
	b.Refused("opcua.read", readLevel, service.CodeOutgoing, "settings failed: opcua.certificate and opcua.key")
}
