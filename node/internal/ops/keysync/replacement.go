package keysync

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/shellword"
	"signalbox.internal/odb/textlimit"
)

var oldKeysRemain = message.Template{Code: "status_old_keys", Text: "the old keys remain valid because {name} has not accepted the new ones"}

const (
	// idleEvery is how often a node looks whether there is a replacement to carry on.
	idleEvery = 5 * time.Second
	// stepEvery is how often nodes that have not confirmed a step are asked again.
	stepEvery = 500 * time.Millisecond
	// usualNotice is how long clients that are connected have to learn of the new authority.
	usualNotice = 5 * time.Second

	mostWaiting   = 10
	longestReason = 120 // characters
)

// ReplacementStore is the part of the ODB that a replacement needs.
type ReplacementStore interface {
	odb.Marks
	odb.Leases
	odb.Definitions
	odb.Joins
	odb.Accounts
}

// ReplacementConfig is what replacing the cluster's keys needs.
type ReplacementConfig struct {
	Node      string // its name
	Store     ReplacementStore
	Authority *cluster.Authority
	Ring      *security.Keyring
	Sealer    *security.Sealer
	Messages  *durable.Store // re-encrypted with the secrets; may be nil
	Gossip    *Gossip
	Nodes     *peer.Nodes
	Refresh   func(context.Context) error // reads the list of nodes anew
	// Remove shuts a node, by name or id, out of the cluster.
	Remove func(ctx context.Context, node string) error
	// Renew has this node show a certificate of the authority that issues now.
	Renew func() error
	// Changed tells all nodes that the ODB is at a revision.
	Changed func(ctx context.Context, revision int64) error
	// Trusts is told when this node trusts other authorities than before.
	Trusts func()
	Active func() bool // it serves and is not about to stop: it may drive a replacement
	// Ended is told of a replacement that is over, by the node that drove it last.
	Ended  func(keyapi.KeyReplacement)
	Notice time.Duration // how long clients have to learn of the new authority; 0: the usual time
	Log    *slog.Logger
}

// Replacement replaces the authority and all keys that the nodes share, while they work.
// Its state is in the ODB, so that any node can go on with it; no key ever is.
type Replacement struct {
	cfg  ReplacementConfig
	wake chan struct{}
}

// NewReplacement returns one that does nothing before Begin or Run.
func NewReplacement(cfg ReplacementConfig) *Replacement {
	if cfg.Notice == 0 {
		cfg.Notice = usualNotice
	}
	return &Replacement{cfg: cfg, wake: make(chan struct{}, 1)}
}

// State tells how far the last replacement has come.
func (r *Replacement) State(ctx context.Context) (keyapi.KeyReplacement, error) {
	now, err := r.load(ctx)
	if own, ok := r.cfg.Authority.Pair(now.Authority); ok {
		now.CACert = string(own.Cert)
	}
	return now, err
}

// Warnings tells administrators which nodes a replacement waits for.
func (r *Replacement) Warnings(ctx context.Context) (out message.List) {
	now, err := r.load(ctx)
	if err != nil || now.Over() {
		return nil // the status tells of the ODB itself
	}
	for _, w := range now.Waiting {
		n := oldKeysRemain.New("name", w.Name)
		out.Add(n.Extended(" (%s); start it, or continue without it: signalbox keys replace --without %s", w.Error, shellword.Quote(w.Name)))
	}
	return out
}

// Begin shuts nodes out, makes join tokens and, unless they are to be kept, access tokens
// void, and begins to replace the keys. keep is the id of the one token that stays. One that
// is under way goes on, without those nodes. Conflict, before anything happens, when a node
// that is not named does not answer: it would be shut out without a word.
func (r *Replacement) Begin(ctx context.Context, in keyapi.ReplaceKeys, by, keep string) (keyapi.KeyReplacement, error) {
	now, err := r.load(ctx)
	if err == nil && now.Over() {
		err = r.allAnswer(ctx, in.Without)
	}
	if err != nil {
		return now, err
	}
	for _, name := range in.Without {
		if err := r.cfg.Remove(ctx, name); err != nil {
			return now, err
		}
	}
	defer r.lookNow()
	if !now.Over() {
		return r.State(ctx)
	}
	now = keyapi.KeyReplacement{
		ID: odb.NewID(), State: keyapi.ReplacementRunning, Step: keyapi.ReplaceTrust, By: by, Begun: time.Now().UTC(), Driver: r.cfg.Node,
		Without: in.Without, Before: r.cfg.Authority.Fingerprint(),
	}
	now.Since = now.Begun
	if now.Tokens, err = r.endTokens(ctx, in.KeepTokens, keep); err != nil {
		return now, err
	}
	if err := r.draw(&now); err != nil {
		return now, err
	}
	if err := r.save(ctx, now); err != nil {
		return now, err
	}
	return r.State(ctx)
}

// allAnswer asks every node whether it can take part.
func (r *Replacement) allAnswer(ctx context.Context, without []string) error {
	if err := r.cfg.Refresh(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	var silent []string
	for _, a := range peer.AskAll(ctx, r.cfg.Nodes, replacePath, nil, func(context.Context) ([]string, error) { return nil, nil }) {
		if a.Err != nil && !slices.Contains(without, a.Node.Name) && !slices.Contains(without, a.Node.ID) {
			silent = append(silent, a.Node.Name+" ("+textlimit.Runes(a.Err.Error(), longestReason)+")")
		}
	}
	if len(silent) == 0 {
		return nil
	}
	return odb.Errorf(odb.Conflict, "replace keys", "", "no keys were replaced: %s cannot take part and would be locked out; start it, or continue with --without NAME, after which it must join again", strings.Join(silent, ", "))
}

// endTokens makes tokens void: all that let boxes in, and of those that let people and
// programs in all but one.
func (r *Replacement) endTokens(ctx context.Context, keepAll bool, keep string) (ended int, err error) {
	// Many tokens can take longer than the lock lasts, so this uses the caller's deadline.
	err = credential.Exclusive(ctx, r.cfg.Store, func(context.Context, odb.Lease) error {
		ended, err = r.deleteTokens(ctx, keepAll, keep)
		return err
	})
	return ended, err
}

func (r *Replacement) deleteTokens(ctx context.Context, keepAll bool, keep string) (ended int, err error) {
	joins, err := r.cfg.Store.ListJoinTokens(ctx)
	if err != nil {
		return 0, err
	}
	for _, t := range joins {
		if err := r.cfg.Store.DeleteJoinToken(ctx, t.ID); err != nil && odb.KindOf(err) != odb.NotFound {
			return 0, err
		}
	}
	if keepAll {
		return 0, nil
	}
	tokens, err := r.cfg.Store.ListTokens(ctx)
	if err != nil {
		return 0, err
	}
	for _, t := range tokens {
		if t.ID == keep {
			continue
		}
		if err := r.cfg.Store.DeleteToken(ctx, t.ID); err != nil && odb.KindOf(err) != odb.NotFound {
			return ended, err
		}
		ended++
	}
	return ended, nil
}

// draw makes the new authority and the new key that seals secrets, unless this node has
// those that a replacement names.
func (r *Replacement) draw(now *keyapi.KeyReplacement) error {
	if _, there := r.cfg.Authority.Pair(now.Authority); !there {
		next, err := r.cfg.Authority.Successor()
		if err == nil {
			err = r.cfg.Authority.Install(next)
		}
		if err != nil {
			return err
		}
		trusted := r.cfg.Authority.Trusted()
		now.Authority = trusted[len(trusted)-1]
	}
	if slices.Contains(r.cfg.Ring.IDs(), now.Key) {
		return nil
	}
	var err error
	now.Key, err = r.cfg.Ring.Draw()
	return err
}

func (r *Replacement) load(ctx context.Context) (keyapi.KeyReplacement, error) {
	now := keyapi.KeyReplacement{State: keyapi.ReplacementNone}
	if _, err := smallstate.KeyReplacement.Load(ctx, r.cfg.Store, &now); err != nil {
		return now, fmt.Errorf("read key replacement state: %w", err)
	}
	return now, nil
}

func (r *Replacement) save(ctx context.Context, now keyapi.KeyReplacement) error {
	return smallstate.KeyReplacement.Save(ctx, r.cfg.Store, now)
}

// lookNow has Run look now.
func (r *Replacement) lookNow() {
	select {
	case r.wake <- struct{}{}:
	default: // it is about to
	}
}
