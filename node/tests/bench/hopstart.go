package bench

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"text/template"
	"time"
)

// haproxyConfig lets HAProxy do what our balancer does: connections to the server are
// shared by all clients, and with TLS both sides show a certificate.
const haproxyConfig = `global
  nbthread 2
  maxconn 4000
defaults
  mode http
  timeout connect 5s
  timeout client 60s
  timeout server 60s
  http-reuse always
frontend plain
  bind 127.0.0.1:{{.Plain}}
  default_backend plain
backend plain
  server far {{.Far}}
frontend tls
  bind 127.0.0.1:{{.TLS}} ssl crt {{.Keys}} alpn http/1.1
  default_backend tls
backend tls
  server far {{.FarTLS}} ssl verify required ca-file {{.Keys}} crt {{.Keys}}
`

const nginxConfig = `daemon off;
worker_processes 2;
error_log stderr error;
pid {{.Dir}}/nginx.pid;
events { worker_connections 8192; }
http {
  access_log off;
  client_body_temp_path {{.Dir}}/body;
  proxy_temp_path {{.Dir}}/proxy;
  fastcgi_temp_path {{.Dir}}/fastcgi;
  uwsgi_temp_path {{.Dir}}/uwsgi;
  scgi_temp_path {{.Dir}}/scgi;
  keepalive_requests 1000000000;
  upstream far { server {{.Far}}; keepalive 1000; keepalive_requests 1000000000; }
  server {
    listen 127.0.0.1:{{.Plain}} backlog=4096;
    location / { proxy_pass http://far; proxy_http_version 1.1; proxy_set_header Connection ""; }
  }
}
`

// startHop starts the server behind all balancers, and the balancers.
func (b *bench) startHop(ctx context.Context) (p *hopPeers, err error) {
	p = &hopPeers{theirs: map[string]string{}}
	defer func() {
		if err != nil {
			p.stop()
		}
	}()
	keys := filepath.Join(b.dir, "keys.pem")
	if err := writeKeys(keys); err != nil {
		return p, fmt.Errorf("make a certificate: %w", err)
	}
	var ready readyLine
	if p.far, ready, err = startNode(ctx, b.self, "peer", "far", keys); err != nil {
		return p, err
	}
	p.ports = ready.Ports
	if p.ours, ready, err = startNode(ctx, b.self, "peer", "near", keys, address(p.ports["hop"]), address(p.ports["hop tls"])); err != nil {
		return p, err
	}
	p.mine = ready.Ports
	values := map[string]string{"Dir": b.dir, "Keys": keys, "Far": address(p.ports["clients"]), "FarTLS": address(p.ports["clients tls"])}
	if p.haproxy, err = b.startOther(ctx, p, haproxyConfig, values, "haproxy", "-db", "-f"); err != nil || b.short {
		return p, err
	}
	p.nginx, err = b.startOther(ctx, p, nginxConfig, values, "nginx", "-p", b.dir, "-c")
	return p, err
}

// startOther starts another balancer with its configuration, the last argument.
func (b *bench) startOther(ctx context.Context, p *hopPeers, config string, values map[string]string, command ...string) (*process, error) {
	name := command[0]
	for _, port := range []string{"Plain", "TLS"} {
		free, err := b.reservePort(ctx)
		if err != nil {
			return nil, err
		}
		values[port] = free
	}
	var text bytes.Buffer
	if err := template.Must(template.New(name).Parse(config)).Execute(&text, values); err != nil {
		return nil, err
	}
	path, err := b.script(name+".conf", text.String())
	if err != nil {
		return nil, err
	}
	p.theirs[name], p.theirs[name+" tls"] = "http://127.0.0.1:"+values["Plain"], "https://127.0.0.1:"+values["TLS"]
	program, err := exec.LookPath(name)
	if err != nil {
		program = "/usr/sbin/" + name // where Debian has it, and users' PATH does not lead
	}
	return startPeer(ctx, p.theirs[name]+"/small", program, append(command[1:], path)...)
}

// address takes the scheme off a URL.
func address(url string) string { return url[strings.LastIndex(url, "/")+1:] }

func (p *hopPeers) stop() {
	for _, one := range []*process{p.nginx, p.haproxy, p.ours, p.far} {
		if one != nil {
			one.stop()
		}
	}
}

// writeKeys writes a certificate for loopback that vouches for itself, with its key.
func writeKeys(path string) error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	cert := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "bench"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, cert, cert, &key.PublicKey, key)
	if err != nil {
		return err
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	text := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})...)
	return os.WriteFile(path, text, 0o600)
}
