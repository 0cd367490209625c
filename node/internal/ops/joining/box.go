package joining

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/storage/level"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/sqldb"
)

// askAgain is how often a box that waits for approval asks how far that is.
const askAgain = time.Second

// Config says how to make this box a node of a cluster.
type Config struct {
	Dir    string            // the node's folder; made when it is missing, must be empty of a node
	Values map[string]string // settings to write to node.toml, by key
	Env    func(string) (string, bool)
	Token  string // join token; empty: Addresses, and an administrator approves
	// Addresses are host:port of members' control ports, tried in turn; used without
	// a token.
	Addresses []string
	// CA is the SHA-256 of the authority that the cluster must have, used without a
	// token; empty takes any, and the code tells people whether it is the right one.
	CA string
	// Waiting is told, once, of the code to be compared while the box waits for
	// approval, and of the SHA-256 of the authority that the cluster has shown.
	Waiting func(code, ca string)
	// Replace has the box take the place of the node of its name, which must be lost.
	Replace bool
	// AcceptUpgradeKeys inherits the cluster's upgrade_keys even without a token.
	AcceptUpgradeKeys bool
	Log               *slog.Logger // nil means slog.Default()

	box string // that the box says it is; empty: this one
}

// Joined is what a box joined.
type Joined struct {
	Node    string `json:"node"`
	Cluster string `json:"cluster"`
	Dir     string `json:"dir"`
	CA      string `json:"ca"`  // SHA-256 of the cluster's authority
	ODB     string `json:"odb"` // kind and place, without credentials
	// UpgradeKeys is the value of upgrade_keys if it was inherited from the cluster.
	UpgradeKeys string `json:"upgrade_keys,omitempty"`
	// UntrustedUpgradeKeys are the cluster's keys if the node neither inherited them nor has its own.
	UntrustedUpgradeKeys string `json:"untrusted_upgrade_keys,omitempty"`
}

// joiner is a box on its way into a cluster.
type joiner struct {
	cfg      Config
	settings config.Config
	identity *cluster.Identity
	token    cluster.JoinToken
	nonce    []byte
	request  []byte
	ca       *x509.Certificate // of the server that answers
}

// Join makes this box a node of a cluster: it proves the cluster by the hash in
// the token before it sends anything, gets keys and the ODB's address, and leaves
// a folder that can be run. One that fails leaves no node behind, and the same
// folder may try again: its key stays.
func Join(ctx context.Context, cfg Config) (Joined, error) {
	j, release, err := newJoiner(cfg)
	if err != nil {
		return Joined{}, err
	}
	defer release()
	bundle, err := j.ask(ctx)
	if err != nil {
		return Joined{}, fmt.Errorf("join cluster: %w", err)
	}
	return j.settle(ctx, bundle)
}

// newJoiner prepares the folder.
func newJoiner(cfg Config) (*joiner, func(), error) {
	dir, err := filepath.Abs(cfg.Dir)
	if err != nil {
		return nil, nil, fmt.Errorf("create node in %s: %w", cfg.Dir, err)
	}
	cfg.Dir = dir
	if config.Exists(dir) {
		return nil, nil, fmt.Errorf("join cluster: %s already contains a node; choose another directory with --dir", dir)
	}
	j := &joiner{cfg: cfg, nonce: make([]byte, nonceBytes)}
	_, _ = rand.Read(j.nonce) // documented never to fail
	if cfg.Token != "" {
		if j.token, err = cluster.ParseJoinToken(cfg.Token); err != nil {
			return nil, nil, err
		}
	}
	if err := datadir.Make(dir); err != nil {
		return nil, nil, err
	}
	unlock, err := datadir.Lock(dir)
	if err != nil {
		return nil, nil, err
	}
	release := func() { _ = unlock() }
	if j.settings, _, err = config.Load(dir, cfg.Env, cfg.Values); err == nil {
		j.identity, err = cluster.OpenIdentity(filepath.Join(dir, datadir.Keys))
	}
	if err == nil {
		j.request, err = j.identity.Request(j.settings.Name, nil)
	}
	if err != nil {
		release()
		return nil, nil, err
	}
	return j, release, nil
}

// ask asks each address of the token, the first that answers decides.
func (j *joiner) ask(ctx context.Context) (*joinapi.JoinBundle, error) {
	addresses := j.token.Addresses
	if j.cfg.Token == "" {
		addresses = j.cfg.Addresses
	}
	if len(addresses) == 0 {
		return nil, errors.New("a join token or the address of a member is required")
	}
	var errs []error
	for _, a := range addresses {
		bundle, err := j.askAt(ctx, a)
		if err == nil {
			return bundle, nil
		}
		errs = append(errs, fmt.Errorf("%s: %w", a, err))
		var unreachable *client.Unreachable
		if !errors.As(err, &unreachable) || ctx.Err() != nil {
			break
		}
	}
	return nil, errors.Join(errs...)
}

// askAt asks one member and waits for approval where that is needed.
func (j *joiner) askAt(ctx context.Context, address string) (*joinapi.JoinBundle, error) {
	c, err := j.client(address)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	if err := c.CheckRelease(ctx); err != nil { // before the token is used
		return nil, err
	}
	salt, err := j.bind(ctx, c)
	if err != nil {
		return nil, err
	}
	in := joinapi.JoinAsk{
		Token: j.token.ID, Secret: j.token.Secret, Name: j.settings.Name, Request: j.request, Nonce: j.nonce,
		Box: cmp.Or(j.cfg.box, thisBox()), Replace: j.cfg.Replace,
	}
	told := false
	for {
		pause := askAgain
		out, err := c.Join(ctx, in)
		switch {
		case err != nil && told && isPassing(err, &pause): // it answered before: it will again
		case err != nil:
			return nil, err
		case out.Bundle != nil:
			return out.Bundle, j.checkBundle(out.Bundle)
		case !told && j.cfg.Waiting != nil:
			ca := cluster.Fingerprint(j.ca)
			j.cfg.Waiting(codeOf(j.request, ca, j.nonce, salt), ca)
			fallthrough
		default:
			told = true
		}
		if !backoff.Sleep(ctx, pause) {
			return nil, ctx.Err()
		}
	}
}

// bind binds a box without a token to its key before it hears the cluster's part
// of the code.
func (j *joiner) bind(ctx context.Context, c *client.Client) (salt []byte, err error) {
	if j.cfg.Token != "" {
		return nil, nil
	}
	s, err := c.Call(ctx, joinapi.CommitToJoin, wire.WithBody(joinapi.JoinCommit{Commit: commitmentTo(j.request, j.nonce)}))
	return s.Salt, err
}

// isPassing reports whether a fault may be gone when a box asks again, after pause.
func isPassing(err error, pause *time.Duration) bool {
	if p, ok := errors.AsType[*api.Problem](err); ok {
		*pause = max(*pause, p.RetryAfter)
		return p.Status == http.StatusTooManyRequests || p.Status >= http.StatusBadGateway
	}
	return errors.Is(err, client.ErrUnreachable)
}

// client returns one that believes only the cluster of the token, or of the hash
// that is given, or else whoever answers: then the code tells people whether that
// is the right one.
func (j *joiner) client(address string) (*client.Client, error) {
	got := func(c *x509.Certificate) { j.ca = c }
	conf := cluster.ShownTLS(got)
	if ca := cmp.Or(j.token.CA, j.cfg.CA); ca != "" {
		var err error
		if conf, err = cluster.PinnedTLS(ca, got); err != nil {
			return nil, err
		}
	}
	return client.New(client.Config{
		URLs: []string{"https://" + address}, UserAgent: "signalbox-join",
		HTTP: &http.Client{
			Timeout: time.Minute, Transport: &http.Transport{
				TLSClientConfig: conf, ForceAttemptHTTP2: true, HTTP2: &http.HTTP2Config{SendPingTimeout: 15 * time.Second, PingTimeout: 15 * time.Second},
			},
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	})
}

// checkBundle makes sure that the keys are those of the cluster that was proved.
func (j *joiner) checkBundle(b *joinapi.JoinBundle) error {
	cert, err := cluster.ReadCertificate(b.CACert)
	if err != nil || cluster.Fingerprint(cert) != cluster.Fingerprint(j.ca) {
		return errors.New("the received keys do not belong to the cluster that responded")
	}
	return nil
}

// settle writes the node's folder, node.toml last: it is what says that there is a node.
func (j *joiner) settle(ctx context.Context, b *joinapi.JoinBundle) (Joined, error) {
	for file, content := range map[string][]byte{
		datadir.CACert: b.CACert, datadir.CAKey: b.CAKey, datadir.SecretKeys: b.Secrets,
	} {
		if err := cluster.WritePrivate(filepath.Join(j.cfg.Dir, file), content); err != nil {
			return Joined{}, fmt.Errorf("store the cluster's keys: %w", err)
		}
	}
	if err := cluster.WriteGossipKeys(filepath.Join(j.cfg.Dir, datadir.GossipKeys), cluster.GossipRing{Generation: b.GossipGeneration, Keys: b.GossipKeys}); err != nil {
		return Joined{}, fmt.Errorf("store the cluster's keys: %w", err)
	}
	seeds, err := json.Marshal(b.Gossip)
	if err == nil {
		err = cluster.WritePrivate(filepath.Join(j.cfg.Dir, datadir.Seeds), seeds)
	}
	if err != nil {
		return Joined{}, fmt.Errorf("store the members' addresses: %w", err)
	}
	if err := j.keepMembers(b.Members); err != nil {
		return Joined{}, err
	}
	if err := level.CheckNode(ctx, j.cfg.Dir, b.Cluster); err != nil { // tryODB can migrate the ODB
		return Joined{}, fmt.Errorf("join cluster: %w; then join again with the same directory and token", err)
	}
	if err := j.tryODB(ctx, b.ODB); err != nil {
		return Joined{}, err
	}
	values := map[string]string{"cluster": b.Cluster, "odb": b.ODB, "network": b.Network}
	if b.FloatingAddress != "" && runtime.GOOS == "linux" { // elsewhere the setting is refused
		values["floating_address"] = b.FloatingAddress
	}
	maps.Copy(values, j.cfg.Values)
	values["name"] = j.settings.Name
	inherited, untrusted := j.inheritedKeys(b)
	if inherited != "" {
		values["upgrade_keys"] = inherited
	}
	if err := config.WriteTemplate(j.cfg.Dir, values); err != nil {
		return Joined{}, err
	}
	dsn, err := odb.ParseDSN(b.ODB)
	where := dsn.Kind + " " + dsn.Where()
	if dsn.Kind == odb.Replicated {
		where = dsn.Kind + " by " + dsn.Where()
	}
	return Joined{Node: j.settings.Name, Cluster: b.Cluster, Dir: j.cfg.Dir, CA: cluster.Fingerprint(j.ca), ODB: where, UpgradeKeys: inherited, UntrustedUpgradeKeys: untrusted}, err
}

// inheritedKeys returns the cluster's upgrade_keys, or "" if this host has its own. They allow
// running code on this host, so they are untrusted unless a token authenticated the cluster or the
// user accepted them.
func (j *joiner) inheritedKeys(b *joinapi.JoinBundle) (inherited, untrusted string) {
	switch keys, err := config.ParseUpgradeKeys(b.UpgradeKeys); {
	case err != nil || j.settings.UpgradeKeys != "":
	case j.cfg.Token != "" || j.cfg.AcceptUpgradeKeys:
		inherited = b.UpgradeKeys
	case len(keys) > 0:
		untrusted = b.UpgradeKeys
	}
	return inherited, untrusted
}

// keepMembers keeps the list of nodes as a node does that has read it.
func (j *joiner) keepMembers(all []odb.Member) error {
	text, err := json.Marshal(all)
	if err == nil {
		err = cluster.WritePrivate(filepath.Join(j.cfg.Dir, datadir.Members), text)
	}
	if err != nil {
		return fmt.Errorf("store the node list: %w", err)
	}
	return nil
}

// tryODB makes sure that this box reaches the ODB and is a member there.
func (j *joiner) tryODB(ctx context.Context, text string) error {
	dsn, err := odb.ParseDSN(text)
	if err != nil {
		return fmt.Errorf("read the ODB's address: it %w", err)
	}
	switch dsn.Kind {
	case odb.Replicated:
		return nil // it gets a replica when it runs
	case "sqlite":
		if _, err := os.Stat(dsn.File); err != nil {
			return fmt.Errorf("the ODB is the file %s on another host: %w; move it to a database server first: signalbox odb copy --to DSN", dsn.File, err)
		}
	}
	db, err := sqldb.Open(ctx, sqldb.Config{DSN: text, Log: j.cfg.Log})
	if err != nil {
		return fmt.Errorf("connect to the cluster's ODB from this host: %w; allow access to %s and join again with the same directory and token", err, dsn.Where())
	}
	defer func() { _ = db.Close() }() //nolint:contextcheck // closing has no context
	all, err := db.ListMembers(ctx)
	if err != nil {
		return fmt.Errorf("read the list of nodes: %w", err)
	}
	for _, m := range all {
		if m.ID == j.identity.ID() && m.Removed.IsZero() {
			return nil
		}
	}
	return fmt.Errorf("the database at %s does not belong to the cluster: it does not list this node as a member", dsn.Where())
}
