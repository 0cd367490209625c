package joining

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"crypto/x509"
	"encoding/hex"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/storage/level"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
)

// How long a box may wait for approval, and how many commitments are kept.
const (
	waitAtMost      = 15 * time.Minute
	commitmentLife  = 5 * time.Minute
	mostCommitments = 1000
	answerWithin    = 3 * time.Second // a node that counts as lost
)

// op is what errors say was done.
const op = "add node"

// Store is the part of the ODB that says who may join and who has.
type Store interface {
	odb.Marks
	odb.Members
	odb.Joins
	odb.Accounts
}

// AdmissionConfig is what a member needs to let boxes in.
type AdmissionConfig struct {
	Node, Cluster string        // names
	Network       string        // the setting of that name, which the cluster's nodes share
	Floating      string        // so is floating_address
	UpgradeKeys   string        // the setting upgrade_keys, which a new node may inherit
	Dir           string        // the node's folder, which has the cluster's keys
	Control       func() string // host:port by which others reach the control port
	CA            func() string // SHA-256 of the cluster's authority
	GossipKeys    *cluster.GossipKeys
	Roster        *member.Roster
	Store         Store
	ODB           func() string                                  // DSN of the database in use
	Probe         func(ctx context.Context, v member.View) error // asks a node whether it is there
	Witnesses     Witnesses
	Certify       func(request []byte) ([]byte, error) // issues a certificate, in PEM
	Now           func() time.Time                     // nil means time.Now
	Log           *slog.Logger
}

// Admission lets boxes into the cluster. Any number of goroutines may use it.
type Admission struct {
	cfg         AdmissionConfig
	mu          sync.Mutex
	commitments map[string]commitment // by the commitment, hexadecimal
	waiting     map[string]waiter     // by the id of the node
}

// waiter is a box that waits for approval at this node.
type waiter struct {
	nonce []byte
	token string // id of the join token that it used; empty: none
}

// commitment is what a box without a token bound itself to.
type commitment struct {
	salt []byte
	at   time.Time
}

// NewAdmission returns one for which nobody waits.
func NewAdmission(cfg AdmissionConfig) *Admission {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	return &Admission{cfg: cfg, commitments: map[string]commitment{}, waiting: map[string]waiter{}}
}

// Token makes a join token for a pass with a fresh id and secret, for nodes or for a witness.
func (a *Admission) Token(witness bool) (id, hash, text string, err error) {
	addresses := []string{a.cfg.Control()}
	for _, v := range a.cfg.Roster.Views() {
		if !v.Local && v.State == cluster.Up && v.Control != "" {
			addresses = append(addresses, v.Control)
		}
	}
	t := cluster.NewJoinToken(a.cfg.CA(), addresses)
	text, err = t.Text()
	if witness {
		return t.ID, witnessHash(t.Secret), text, err
	}
	return t.ID, cluster.HashJoinSecret(t.Secret), text, err
}

// Commit keeps a box's commitment and answers the cluster's part of the code.
func (a *Admission) Commit(_ context.Context, in joinapi.JoinCommit) (joinapi.JoinSalt, error) {
	const op = "commit to join"
	if len(in.Commit) != sha256.Size {
		return joinapi.JoinSalt{}, odb.Errorf(odb.Invalid, op, "", "the commitment is not a SHA-256 hash")
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for key, c := range a.commitments {
		if time.Since(c.at) > commitmentLife {
			delete(a.commitments, key)
		}
	}
	if len(a.commitments) >= mostCommitments {
		return joinapi.JoinSalt{}, odb.Errorf(odb.Unavailable, op, "", "too many concurrent join requests")
	}
	key := hex.EncodeToString(in.Commit)
	c, ok := a.commitments[key]
	if !ok {
		c = commitment{salt: make([]byte, nonceBytes), at: time.Now()}
		_, _ = rand.Read(c.salt) // documented never to fail
		a.commitments[key] = c
	}
	return joinapi.JoinSalt{Salt: c.salt}, nil
}

// Join lets a box in, or tells how far that is. Denied means that it guesses. What may
// be mended (the name, the way to the ODB) is said before a use of the token is spent,
// and nothing of it to who has no token.
func (a *Admission) Join(ctx context.Context, in joinapi.JoinAsk, addr string) (joinapi.JoinAnswer, error) {
	id, err := checkAsk(in)
	if err != nil {
		return joinapi.JoinAnswer{}, err
	}
	holdsToken, err := a.holdsToken(ctx, in)
	if err != nil {
		return joinapi.JoinAnswer{}, err
	}
	if done, out, err := a.askedBefore(ctx, id, in, holdsToken); done || err != nil {
		return out, err
	}
	if holdsToken || in.Token == "" {
		if err := a.fits(ctx, id, in); err != nil {
			return joinapi.JoinAnswer{}, err
		}
	}
	if in.Token == "" {
		return a.joinWithoutToken(ctx, id, in, addr)
	}
	r := odb.JoinRequest{ID: id, Name: in.Name, Code: codeOf(in.Request, a.cfg.CA(), in.Nonce, nil), Addr: addr}
	if holdsToken && a.spent(id, in.Token) {
		return a.awaitApproval(ctx, r, in)
	}
	token, err := a.cfg.Store.UseJoinToken(ctx, in.Token, cluster.HashJoinSecret(in.Secret))
	if err != nil {
		return joinapi.JoinAnswer{}, err
	}
	if token.Approve {
		return a.awaitApproval(ctx, r, in)
	}
	return a.letIn(ctx, id, in.Name, "join token of "+token.By, in.Replace)
}

// AnnounceLevel records that an admitted host has this release, so that a completed upgrade stays complete until the
// host starts. A failure is only logged, because the node announces its level at its start too.
func (a *Admission) AnnounceLevel(ctx context.Context, in joinapi.JoinAsk) {
	id, err := idOfRequest(in.Request)
	if err == nil {
		err = level.Announce(ctx, a.cfg.Store, id)
	}
	if err != nil {
		a.cfg.Log.WarnContext(ctx, "cannot record the release of a node that has joined", "name", in.Name, "error", err)
	}
}

// checkAsk checks what shows without the ODB and returns the node's id.
func checkAsk(in joinapi.JoinAsk) (string, error) {
	if err := odb.CheckName(odb.CleanName(in.Name)); err != nil {
		return "", odb.Errorf(odb.Invalid, op, in.Name, "%w", err)
	}
	id, err := idOfRequest(in.Request)
	if err != nil || len(in.Nonce) != nonceBytes {
		return "", odb.Errorf(odb.Invalid, op, in.Name, "the request does not prove possession of a private key")
	}
	return id, nil
}

// idOfRequest returns the id of who made a signing request.
func idOfRequest(request []byte) (string, error) {
	csr, err := x509.ParseCertificateRequest(request)
	if err == nil {
		err = csr.CheckSignature()
	}
	if err != nil {
		return "", err
	}
	return cluster.IDOf(csr.PublicKey)
}

// holdsToken reports whether a box shows a token that was made here and has not
// expired, whether or not a use of it is left.
func (a *Admission) holdsToken(ctx context.Context, in joinapi.JoinAsk) (bool, error) {
	if in.Token == "" {
		return false, nil
	}
	tokens, err := a.cfg.Store.ListJoinTokens(ctx)
	if err != nil {
		return false, err
	}
	hash := cluster.HashJoinSecret(in.Secret)
	return slices.ContainsFunc(tokens, func(t odb.JoinToken) bool {
		return t.ID == in.Token && subtle.ConstantTimeCompare([]byte(t.Hash), []byte(hash)) == 1 && a.cfg.Now().Before(t.Expires)
	}), nil
}

// fits says what keeps a box from becoming a node.
func (a *Admission) fits(ctx context.Context, id string, in joinapi.JoinAsk) error {
	if dsn, err := odb.ParseDSN(a.cfg.ODB()); err == nil && dsn.Kind == "sqlite" && in.Box != thisBox() {
		return odb.Errorf(odb.Conflict, op, in.Name, "the cluster's ODB is a file on the host of %s, which other hosts cannot access; move it to a database server first: signalbox odb copy --to DSN", a.cfg.Node)
	}
	if in.Replace {
		_, err := a.lost(ctx, id, odb.CleanName(in.Name))
		return err
	}
	if v, taken := a.cfg.Roster.View(odb.CleanName(in.Name)); taken && v.ID != id {
		return odb.Errorf(odb.Conflict, op, in.Name, "another node (%s) is already named %q; choose another node name, or replace that node if it is lost", v.ID, v.Name)
	}
	return nil
}

// lost returns the id of the node whose place another one may take: it must not answer. It
// is the id of the other one itself when that is done already.
func (a *Admission) lost(ctx context.Context, id, name string) (string, error) {
	const op = "replace node"
	v, known := a.cfg.Roster.View(name)
	switch {
	case !known || v.Name != name:
		return "", odb.Errorf(odb.NotFound, op, name, "the cluster has no node with this name; check the name, or join as a new node")
	case v.ID == id:
		return id, nil
	case v.Local:
		return "", odb.Errorf(odb.Conflict, op, name, "it is the node that is handling this request")
	}
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	if err := checkLost(v, a.cfg.Probe(ctx, v)); err != nil {
		return "", err
	}
	return v.ID, nil
}

// letIn makes the box a member and hands it what a node has.
func (a *Admission) letIn(ctx context.Context, id, name, by string, replace bool) (joinapi.JoinAnswer, error) {
	m := odb.Member{ID: id, Name: odb.CleanName(name), By: by}
	var err error
	if replace {
		var lost string
		if lost, err = a.lost(ctx, id, m.Name); err == nil && lost != id {
			err = a.cfg.Store.ReplaceMember(ctx, lost, m)
		}
	} else {
		err = a.cfg.Store.EnrolMember(ctx, m)
	}
	if err != nil {
		return joinapi.JoinAnswer{}, err
	}
	if err := a.cfg.Roster.Refresh(ctx); err != nil {
		return joinapi.JoinAnswer{}, err
	}
	return a.bundle()
}

// bundle is what a node has: keys, and where the ODB and the members are.
func (a *Admission) bundle() (joinapi.JoinAnswer, error) {
	ring := a.cfg.GossipKeys.Ring()
	b := joinapi.JoinBundle{
		Cluster: a.cfg.Cluster, GossipKeys: ring.Keys, GossipGeneration: ring.Generation, ODB: a.cfg.ODB(), Network: a.cfg.Network,
		FloatingAddress: a.cfg.Floating, Gossip: []string{a.cfg.Roster.Address()}, UpgradeKeys: a.cfg.UpgradeKeys,
	}
	for _, v := range a.cfg.Roster.Views() {
		b.Members = append(b.Members, v.Member)
		if !v.Local && v.Gossip != "" {
			b.Gossip = append(b.Gossip, v.Gossip)
		}
	}
	for file, to := range map[string]*[]byte{
		datadir.CACert: &b.CACert, datadir.CAKey: &b.CAKey, datadir.SecretKeys: &b.Secrets,
	} {
		var err error
		if *to, err = hostfs.ReadFile(filepath.Join(a.cfg.Dir, file)); err != nil {
			return joinapi.JoinAnswer{}, fmt.Errorf("send the cluster's keys: %w", err)
		}
	}
	return joinapi.JoinAnswer{State: odb.JoinApproved, Bundle: &b}, nil
}
