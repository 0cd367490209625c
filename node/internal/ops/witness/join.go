package witness

import (
	"bytes"
	"cmp"
	"context"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
)

// file has what a witness knows, in its folder.
const file = "witness.json"

// settled is what that file has.
type settled struct {
	Name    string                `json:"name"`
	Listen  string                `json:"listen"`  // host:port
	Address string                `json:"address"` // by which the nodes reach it
	Cluster joinapi.WitnessAnswer `json:"cluster"`
}

// Config says how to become a witness.
type Config struct {
	Dir     string // is made; must have neither a node nor a witness
	Name    string // that people know it by
	Listen  string // host:port
	Address string // host:port by which the nodes reach it; empty: where they see this box, and the port of Listen
	Token   string // a join token for witnesses
}

// Exists reports whether a folder has a witness.
func Exists(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, file))
	return !errors.Is(err, fs.ErrNotExist)
}

// Join has the cluster of a token take a new witness in, and leaves a folder for [Open]. The
// cluster proves itself first. After a failure it may be done again.
func Join(ctx context.Context, cfg Config) error {
	token, err := cluster.ParseJoinToken(cfg.Token)
	if err != nil {
		return err
	}
	keys := filepath.Join(cfg.Dir, datadir.Keys)
	if err := atomicfile.MkdirPrivate(cfg.Dir, keys); err != nil {
		return fmt.Errorf("create witness in %s: %w", cfg.Dir, err)
	}
	id, err := cluster.OpenIdentity(keys)
	if err == nil {
		cfg.Listen, err = withPort(ctx, cfg.Listen)
	}
	if err != nil {
		return err
	}
	s := settled{Name: cfg.Name, Listen: cfg.Listen, Address: cfg.Address}
	in := joinapi.WitnessAsk{Token: token.ID, Secret: token.Secret, Name: cfg.Name}
	if in.Request, err = id.Request(cfg.Name, nil); err != nil {
		return err
	}
	var errs []error
	for _, at := range token.Addresses {
		if s.Address, err = addressFor(cfg, at); err != nil {
			return err
		}
		in.Address = s.Address
		if s.Cluster, err = ask(ctx, time.Now, at, token.CA, in); err == nil {
			return s.keep(cfg.Dir)
		}
		errs = append(errs, fmt.Errorf("%s: %w", at, err))
		if !errors.Is(err, client.ErrUnreachable) {
			break
		}
	}
	return fmt.Errorf("join as a witness: %w", errors.Join(errs...))
}

// withPort puts a free port in the place of port 0: the nodes know a witness by one address.
func withPort(ctx context.Context, listen string) (string, error) {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", listen)
	if err != nil {
		return "", fmt.Errorf("listen for nodes: %w; choose another port with --listen", err)
	}
	host, _, err := net.SplitHostPort(listen)
	if err != nil {
		return "", errors.Join(err, l.Close())
	}
	_, port, err := net.SplitHostPort(l.Addr().String())
	return net.JoinHostPort(host, port), errors.Join(err, l.Close())
}

// addressFor returns where the nodes reach this box: by default at the address from which
// it reaches one of them.
func addressFor(cfg Config, node string) (string, error) {
	if cfg.Address != "" {
		return cfg.Address, nil
	}
	host, port, err := net.SplitHostPort(cfg.Listen)
	if err != nil {
		return "", fmt.Errorf("invalid listen address: %w", err)
	}
	if ip := net.ParseIP(host); host != "" && (ip == nil || !ip.IsUnspecified()) {
		return cfg.Listen, nil
	}
	c, err := net.Dial("udp", node) //nolint:noctx // nothing is sent: it only finds the way
	if err != nil {
		return "", fmt.Errorf("determine the address at which nodes reach this host: %w; set it with --address", err)
	}
	defer c.Close() //nolint:errcheck // it was a question
	host, _, err = net.SplitHostPort(c.LocalAddr().String())
	return net.JoinHostPort(host, port), err
}

// ask asks one node, which must prove that an authority has certified it.
func ask(ctx context.Context, now func() time.Time, address, ca string, in joinapi.WitnessAsk) (joinapi.WitnessAnswer, error) {
	conf, err := cluster.PinnedTLSAt(now, ca, func(*x509.Certificate) {})
	if err != nil {
		return joinapi.WitnessAnswer{}, err
	}
	transport := &http.Transport{TLSClientConfig: conf, ForceAttemptHTTP2: true}
	defer transport.CloseIdleConnections()
	c, err := client.New(client.Config{
		URLs: []string{"https://" + address}, UserAgent: "signalbox-witness",
		HTTP: &http.Client{Timeout: 30 * time.Second, Transport: transport},
	})
	if err != nil {
		return joinapi.WitnessAnswer{}, err
	}
	defer c.Close()
	if in.Token != "" {
		if err := c.CheckRelease(ctx); err != nil {
			return joinapi.WitnessAnswer{}, err
		}
	}
	return c.Call(ctx, joinapi.JoinAsWitness, wire.WithBody(in))
}

func (s *settled) keep(dir string) error {
	text, err := json.Marshal(s)
	if err == nil {
		err = cluster.WritePrivate(filepath.Join(dir, file), text)
	}
	if err != nil {
		return fmt.Errorf("store the witness state: %w", err)
	}
	return nil
}

// ErrRemoved is why a witness ends that the cluster does not have any more.
var ErrRemoved = errors.New("this witness is no longer part of the cluster: it was removed, or its CA was replaced; to rejoin, use a new token and an empty directory")

// renew gets another certificate, and what else has changed, from the first node that answers.
func (s *settled) renew(ctx context.Context, id *cluster.Identity, now func() time.Time) error {
	in := joinapi.WitnessAsk{Name: s.Name, Address: s.Address}
	var err error
	if in.Request, err = id.Request(s.Name, nil); err != nil {
		return err
	}
	errs := []error{errors.New("no node with a valid certificate responded")}
	for _, n := range s.Cluster.Nodes {
		if !n.Removed.IsZero() || n.Control == "" {
			continue
		}
		for _, ca := range authorities(s.Cluster.Authorities) {
			answer, err := ask(ctx, now, n.Control, cluster.Fingerprint(ca), in)
			if err == nil {
				s.Cluster = answer
				return nil
			}
			if p, ok := errors.AsType[*api.Problem](err); ok && p.Status == http.StatusForbidden {
				err = ErrRemoved // unless another node accepts it: this one may be outdated
			}
			errs = append(errs, fmt.Errorf("%s: %w", cmp.Or(n.Name, n.ID), err))
		}
	}
	if err = errors.Join(errs...); errors.Is(err, ErrRemoved) {
		return ErrRemoved
	}
	return err
}

func authorities(text []byte) (all []*x509.Certificate) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(bytes.TrimSpace(rest)) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, c)
		}
	}
	return all
}

// knows looks a node up in the list as it was last read.
func (s *settled) knows(id string) (member, known bool) {
	for _, n := range s.Cluster.Nodes {
		if n.ID == id {
			return n.Removed.IsZero(), true
		}
	}
	return false, false
}

func sameNodes(a, b []odb.Member) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if a[i].ID != b[i].ID || a[i].Control != b[i].Control || a[i].Removed != b[i].Removed || a[i].Version != b[i].Version {
			return false
		}
	}
	return true
}
