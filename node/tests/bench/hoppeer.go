package bench

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"time"

	"signalbox.internal/lb"
	"signalbox.internal/lb/front"
	"signalbox.internal/lb/socket"
	"signalbox.internal/lb/trunk"
	"signalbox.internal/node/resources"
)

// ports are what a peer of the hop listens on, by name.
type ports struct {
	names map[string]string
	ended chan error
}

// open serves a new port.
func (p *ports) open(ctx context.Context, name string, keys *tls.Config, serve func(net.Listener) error) error {
	var lc net.ListenConfig
	ln, err := lc.Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	if name != "bare" {
		ln = lb.NewConnections(lb.ConnectionsConfig{Name: name}).Listen(ln) // as a node does
	}
	p.names[name] = "http://" + ln.Addr().String()
	if keys != nil {
		p.names[name] = "https://" + ln.Addr().String()
	}
	go func() { p.ended <- serve(ln) }()
	return nil
}

// wait tells the ports and returns when the peer is to end.
func (p *ports) wait(ctx context.Context) error {
	if err := json.NewEncoder(os.Stdout).Encode(readyLine{Ready: true, Ports: p.names}); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return nil
	case err := <-p.ended:
		return err
	}
}

// hopAnswers is what is asked for: a short answer and a long one.
func hopAnswers() http.Handler {
	small, large := bytes.Repeat([]byte("x"), 200), bytes.Repeat([]byte("x"), 16<<10)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		w.Header()["Content-Type"] = []string{"text/plain"}
		if r.URL.Path == "/large" {
			_, _ = w.Write(large)
			return
		}
		_, _ = w.Write(small)
	})
}

func newBalancer(local http.Handler) (*lb.Balancer, error) {
	limits := &lb.Limits{MaxInFlight: 10000}
	return lb.New(lb.Config{
		Local: local, Limits: func() *lb.Limits { return limits }, Log: slog.New(slog.DiscardHandler),
		Refuse: func(w http.ResponseWriter, _ *http.Request, status int, code, _ string, _ time.Duration) {
			http.Error(w, code, status)
		},
	})
}

// farNode serves the answers: by net/http alone, as a node does to its clients, and as it
// does to other nodes.
func farNode(ctx context.Context, keysFile string) error {
	keys, err := readKeys(keysFile)
	if err != nil {
		return err
	}
	resources.NewMemory().Tune(true, true) // as a node does
	b, err := newBalancer(hopAnswers())
	if err != nil {
		return err
	}
	b.Local().SetState(lb.Up)
	p := ports{map[string]string{}, make(chan error, 5)}
	bare := &http.Server{Handler: hopAnswers()}
	err = errors.Join(
		p.open(ctx, "bare", nil, bare.Serve),
		p.open(ctx, "clients", nil, (&front.Server{Handler: b}).Serve),
		p.open(ctx, "clients tls", keys, (&front.Server{Handler: b, TLSConfig: keys}).Serve),
		p.open(ctx, "hop", nil, members(ctx, b, nil)),
		p.open(ctx, "hop tls", keys, members(ctx, b, keys)),
	)
	if err != nil {
		return err
	}
	return p.wait(ctx)
}

// nearNode hands all requests on to another node, plain or by TLS as they came.
func nearNode(ctx context.Context, keysFile, hop, hopTLS string) error {
	keys, err := readKeys(keysFile)
	if err != nil {
		return err
	}
	resources.NewMemory().Tune(true, true)
	p := ports{map[string]string{}, make(chan error, 2)}
	plain := trunk.Dialer{Connect: func(ctx context.Context) (net.Conn, error) {
		nc, err := new(net.Dialer).DialContext(ctx, "tcp", hop)
		return socket.Quick(nc), err
	}}
	near := keys.Clone()
	near.ServerName = "127.0.0.1"
	secure := trunk.Dialer{Connect: func(ctx context.Context) (net.Conn, error) {
		nc, err := new(net.Dialer).DialContext(ctx, "tcp", hopTLS)
		if err != nil {
			return nil, err
		}
		return tls.Client(socket.Quick(nc), near), nil
	}}
	err = errors.Join(handOn(ctx, &p, "plain", nil, plain.Dial), handOn(ctx, &p, "tls", keys, secure.Dial))
	if err != nil {
		return err
	}
	return p.wait(ctx)
}

// handOn opens a port whose requests another node answers.
func handOn(ctx context.Context, p *ports, name string, keys *tls.Config, dial func(context.Context) (net.Conn, error)) error {
	b, err := newBalancer(http.NotFoundHandler())
	if err != nil {
		return err
	}
	b.SetRemotes([]lb.Remote{{ID: "far", Name: "far", Weight: 100, State: lb.Up, Dial: dial}})
	go func() { _ = b.Run(ctx) }() // ends with ctx
	return p.open(ctx, name, keys, (&front.Server{Handler: b, TLSConfig: keys}).Serve)
}

// readKeys returns how both sides of a connection prove who they are.
func readKeys(path string) (*tls.Config, error) {
	pair, err := tls.LoadX509KeyPair(path, path)
	if err != nil {
		return nil, err
	}
	known := x509.NewCertPool()
	known.AddCert(pair.Leaf)
	return &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: known, ClientCAs: known, ClientAuth: tls.VerifyClientCertIfGiven, MinVersion: tls.VersionTLS12}, nil
}

// members serves a port of other nodes.
func members(ctx context.Context, b *lb.Balancer, keys *tls.Config) func(net.Listener) error {
	s := &front.Server{Handler: b.Member()}
	return func(ln net.Listener) error {
		if keys != nil {
			ln = tls.NewListener(ln, keys)
		}
		for {
			nc, err := ln.Accept()
			if err != nil {
				return err
			}
			go func() { _ = trunk.Serve(nc, func(one net.Conn) { s.ServeConn(context.WithoutCancel(ctx), one) }) }() // ends with the connection
		}
	}
}
