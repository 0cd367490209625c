package distribute

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/odb"
	"signalbox.internal/odb/syserr"
	"signalbox.internal/odb/transfer"
)

// How long the other nodes have to compile a deployment.
const (
	prepareTimeout = time.Minute
	probeEvery     = time.Second // of who prepares: is it still there?
	probeAgain     = 500 * time.Millisecond
)

// Peers are the other nodes. They implement [deploy.Peers].
type Peers struct {
	nodes   *peer.Nodes
	takeOut func(ctx context.Context, node string) error
}

// New returns the other ones of nodes; takeOut takes one out of rotation.
func New(nodes *peer.Nodes, takeOut func(ctx context.Context, node string) error) *Peers {
	return &Peers{nodes, takeOut}
}

// packageRef names code that a node shall have ready.
type packageRef struct {
	Name string `json:"name"`
	Hash string `json:"hash"`
}

// Prepare implements [deploy.Peers]. A node that is down or not heard of does not
// count: it is ready only when it is level again.
func (p *Peers) Prepare(ctx context.Context, pkgs []odb.Package) []deploy.NodePrepared {
	var want []packageRef
	for _, pkg := range pkgs {
		want = append(want, packageRef{Name: pkg.Name, Hash: pkg.Hash})
	}
	ctx, cancel := context.WithTimeout(ctx, prepareTimeout)
	defer cancel()
	own := func(context.Context) (struct{}, error) { return struct{}{}, nil }
	ask := func(ctx context.Context, v member.View) (struct{}, error) {
		return struct{}{}, p.prepareOn(ctx, v, want)
	}
	var out []deploy.NodePrepared
	for _, r := range peer.Each(ctx, p.nodes, own, ask) {
		if !r.Node.Local && p.counts(ctx, r.Node, r.Err) {
			if refusal, ok := errors.AsType[*peer.Refusal](r.Err); ok {
				r.Err = errors.New(refusal.Reason) // the status between nodes means nothing to the user
			}
			out = append(out, deploy.NodePrepared{Node: r.Node.Name, Err: r.Err})
		}
	}
	return out
}

// prepareOn has one node prepare, as long as it is there.
func (p *Peers) prepareOn(ctx context.Context, v member.View, want []packageRef) error {
	ctx, cancel := p.whileThere(ctx, v)
	defer cancel(nil)
	err := p.nodes.Ask(ctx, v, "/prepare", want, nil)
	if errors.Is(err, io.EOF) || syserr.Is(err, syserr.ConnectionReset) { // a kept connection that was closed over there
		err = p.nodes.Ask(ctx, v, "/prepare", want, nil) // preparing twice does what once does
	}
	if cause := context.Cause(ctx); err != nil && cause != nil {
		return cause
	}
	if dial, ok := errors.AsType[*net.OpError](err); ok && dial.Op == "dial" && dial.Timeout() {
		return errNoAnswer
	}
	return err
}

// Why a node is not waited for.
var (
	errNotUp    = errors.New("it is no longer up")
	errNoAnswer = errors.New("it is reported as up but does not respond to this node: it has just failed, or the two nodes are partitioned")
)

// whileThere returns a context that ends when a node is not held to be up any
// more or does not answer: compiling may take long, and a connection does not
// tell that from a cut.
func (p *Peers) whileThere(ctx context.Context, v member.View) (context.Context, context.CancelCauseFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	if !p.up(v.ID) {
		cancel(errNotUp)
		return ctx, cancel
	}
	go func() { // ends with ctx
		tick := time.NewTicker(probeEvery)
		defer tick.Stop()
		silent := 0
		for silent < 2 {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
			if !p.up(v.ID) {
				cancel(errNotUp)
				return
			}
			silent++
			if p.probe(ctx, v, peer.Patience) == nil {
				silent = 0
			}
		}
		cancel(errNoAnswer)
	}()
	return ctx, cancel
}

func (p *Peers) probe(ctx context.Context, v member.View, patience time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return p.nodes.Probe(ctx, v)
}

func (p *Peers) up(id string) bool {
	v, ok := p.nodes.View(id)
	return ok && v.State == cluster.Up
}

// counts reports whether what became of preparing on a node counts: it answered, or
// is up and something else is wrong. One that ended a moment ago is told by nothing
// listening where it was.
func (p *Peers) counts(ctx context.Context, v member.View, err error) bool {
	if _, answered := errors.AsType[*peer.Refusal](err); err == nil || answered {
		return true
	}
	if errors.Is(err, errNotUp) && v.State != cluster.Up {
		return false // it comes up only now, and was not asked
	}
	return p.up(v.ID) && !syserr.Is(p.probe(ctx, v, probeAgain), syserr.ConnectionRefused)
}

// TakeOut implements [deploy.Peers].
func (p *Peers) TakeOut(ctx context.Context, node string) error { return p.takeOut(ctx, node) }

// Holders returns the other nodes that are up, to be asked for an archive.
func (p *Peers) Holders(hash string) []transfer.Source {
	var all []transfer.Source
	for _, v := range p.nodes.Views() {
		if !v.Local && v.State == cluster.Up {
			all = append(all, func(ctx context.Context, query string) (io.ReadCloser, error) {
				return p.open(ctx, v, "/packages/"+hash+query)
			})
		}
	}
	return all
}

// open asks a node for bytes, which come as long as it is there.
func (p *Peers) open(ctx context.Context, v member.View, path string) (io.ReadCloser, error) {
	ctx, cancel := p.whileThere(ctx, v)
	body, err := p.nodes.Open(ctx, peer.TargetOf(v), path)
	if err != nil {
		err = cmp.Or(context.Cause(ctx), err)
		cancel(nil)
		return nil, err
	}
	return &watched{body, ctx, cancel}, nil
}

// watched is an answer that ends with the node that gives it.
type watched struct {
	io.ReadCloser
	ctx    context.Context
	cancel context.CancelCauseFunc
}

func (w *watched) Read(b []byte) (int, error) {
	n, err := w.ReadCloser.Read(b)
	if cause := context.Cause(w.ctx); cause != nil {
		err = cause // a node that sees its caller hang up may still end its answer well
	}
	return n, err
}

func (w *watched) Close() error {
	w.cancel(nil)
	return w.ReadCloser.Close()
}

// Handle adds to mux what this node answers other nodes: it gets code ready that one
// of them is about to switch to, and hands out archives, which they check by their hash.
func Handle(mux *http.ServeMux, deployer *deploy.Deployer, code *deploy.Cache) {
	mux.HandleFunc("POST /prepare", peer.Take(func(ctx context.Context, want []packageRef) (struct{}, error) {
		var errs []error
		for _, w := range want {
			errs = append(errs, deployer.Prepare(ctx, w.Name, w.Hash))
		}
		return struct{}{}, errors.Join(errs...)
	}))
	mux.HandleFunc("GET /packages/{hash}", func(w http.ResponseWriter, r *http.Request) {
		hash := r.PathValue("hash")
		transfer.Serve(w, r, code.File(hash), hash)
	})
}
