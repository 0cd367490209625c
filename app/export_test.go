package app

import (
	"context"
	"crypto/tls"
	"net/http"

	"signalbox.internal/cluster/discovery"
	"signalbox.internal/frontend/api"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
)

// LockIfIdle looks once whether the user has gone.
func (a *App) LockIfIdle() { a.lockIfIdle() }

// FoundOf makes what is found of one announcement.
func (a *App) FoundOf(name, ca, node string, control []string, from string) []FoundCluster {
	return a.foundClusters([]discovery.Beacon{{Cluster: name, CA: ca, Node: node, Control: control, From: from}})
}

// CleanSaved checks what describes a cluster.
func CleanSaved(s SaveCluster) error { return s.clean() }

// UnsupportedReleaseOf judges a cluster by the version of its responding node, and by its other nodes.
func UnsupportedReleaseOf(version string, nodes ...nodeapi.Node) *api.UnsupportedRelease {
	mem := remembered{Status: &statusapi.Status{Version: version}, Nodes: nodes}
	return mem.unsupportedRelease()
}

type interceptor func(*http.Request) (*http.Response, error)

func (f interceptor) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// Intercept passes all further requests to a cluster through a function. It returns a cleanup function.
func (a *App) Intercept(id string, through func(*http.Request, http.RoundTripper) (*http.Response, error)) func() {
	c, _ := a.conn(id)
	c.mu.Lock()
	defer c.mu.Unlock()
	next := c.way
	c.way, _ = newFailover(c.saved, c.now, func() {})
	c.way.base = &http.Transport{TLSNextProto: map[string]func(string, *tls.Conn) http.RoundTripper{}}
	c.way.base.RegisterProtocol("https", interceptor(func(r *http.Request) (*http.Response, error) { return through(r, next) }))
	return next.close
}

// Reject reports that a cluster has rejected a token.
func (a *App) Reject(ctx context.Context, id, token string) {
	c, _ := a.conn(id)
	c.refused(ctx, token, "")
}
