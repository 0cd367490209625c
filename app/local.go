package app

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"signalbox.internal/app/internal/localnode"
	"signalbox.internal/app/problem"
	"signalbox.internal/frontend/api"
	adminapi "signalbox.internal/node/api"
)

// localDir is the folder of the local cluster in the app's directory.
const localDir = "local"

// LocalCluster is the state of the cluster that the app runs on this computer.
type LocalCluster struct {
	Available bool   `json:"available" jsonschema:"the node binary is installed with the app"`
	Exists    bool   `json:"exists" jsonschema:"the cluster has been created and not reset"`
	Running   bool   `json:"running"`
	Demo      bool   `json:"demo"`
	Cluster   string `json:"cluster,omitempty" jsonschema:"ID of the saved cluster; absent if it is not in the list"`
	Traffic   string `json:"traffic,omitempty" jsonschema:"base URL of its channels while it is running"`
	Dir       string `json:"dir" jsonschema:"data directory of the node"`
	Problem   string `json:"problem,omitempty" jsonschema:"why the node exited without being stopped"`
}

// StartLocal asks the app to start the local cluster.
type StartLocal struct {
	Demo bool `json:"demo,omitempty" jsonschema:"deploy the demo; applies only when the cluster is created"`
}

func (a *App) getLocal(*http.Request) (any, error) {
	s := a.local.Status()
	out := LocalCluster{Available: a.cfg.NodeBinary != "", Exists: s.Exists, Running: s.Running, Demo: s.Demo, Dir: a.local.DataDir(), Problem: s.Problem}
	if _, err := a.conn(s.Cluster); err == nil {
		out.Cluster = s.Cluster
	}
	if s.Running {
		out.Traffic = s.Traffic
	}
	return out, nil
}

// changeLocal runs one operation on the local cluster at a time and returns the new state.
// The operation is canceled when the app exits, but not when the page is reloaded.
func (a *App) changeLocal(do func(context.Context, *http.Request) error) answer {
	return func(r *http.Request) (any, error) {
		a.changingLocal.Lock()
		defer a.changingLocal.Unlock()
		run := a.running()
		if run == nil || run.Err() != nil {
			return nil, context.Canceled
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), nodeStartTimeout)
		defer cancel()
		stop := context.AfterFunc(run, cancel) //nolint:contextcheck // see above
		defer stop()
		if err := do(ctx, r); err != nil {
			return nil, err
		}
		return a.getLocal(r)
	}
}

func (a *App) startLocal(ctx context.Context, r *http.Request) error {
	in, err := problem.Decode[StartLocal](r)
	if err != nil {
		return err
	}
	return a.openLocal(ctx, in.Demo)
}

func (a *App) stopLocal(context.Context, *http.Request) error {
	a.local.Stop()
	a.wakeAll()
	return nil
}

func (a *App) restartLocal(ctx context.Context, _ *http.Request) error {
	if !a.local.Status().Exists {
		return problem.Refuse(http.StatusNotFound, adminapi.CodeNotFound, "there is no local cluster to restart; start one first")
	}
	a.local.Stop()
	return a.openLocal(ctx, false)
}

// openLocal starts the node if necessary, saves its cluster and signs in.
func (a *App) openLocal(ctx context.Context, demo bool) error {
	if a.cfg.NodeBinary == "" {
		return problem.Refuse(http.StatusServiceUnavailable, adminapi.CodeUnavailable, "cannot start the local cluster: the signalbox binary is not installed with the app; reinstall the app")
	}
	ready, err := a.local.Start(ctx, demo)
	if err != nil {
		return problem.Refuse(http.StatusServiceUnavailable, adminapi.CodeUnavailable, "cannot start the local cluster: %v", err)
	}
	c, err := a.saveLocal(ctx, ready)
	if err != nil {
		return err
	}
	c.poke()
	if ready.Token == "" || c.previous(ctx).Token != "" {
		return nil
	}
	err = c.signIn(ctx, api.SignIn{Token: ready.Token})
	if p, ok := errors.AsType[*adminapi.Problem](err); ok && p.Status == http.StatusUnauthorized {
		return nil // the user revoked the token and signs in with a password
	}
	return err
}

// saveLocal adds the local cluster to the list, or updates the address of its entry.
func (a *App) saveLocal(ctx context.Context, ready localnode.Ready) (*conn, error) {
	link, err := parseLink(ready.Link)
	if err != nil {
		return nil, err
	}
	urls, fingerprint := []string{ready.Control}, link.Cluster.Fingerprint
	c, err := a.conn(a.local.Status().Cluster)
	if err != nil {
		c, err = a.conn(a.list.of(fingerprint).ID)
	}
	if err != nil {
		c, err = a.add(SaveCluster{Name: a.unusedName(link.Cluster.Name), URLs: urls, Fingerprint: fingerprint}) //nolint:contextcheck // its worker uses the context of Run
	}
	if err != nil {
		return nil, err
	}
	if err := a.local.SetCluster(c.id); err != nil {
		return nil, err
	}
	c.mu.Lock()
	saved := c.saved
	c.mu.Unlock()
	if slices.Equal(saved.URLs, urls) && saved.Fingerprint == fingerprint {
		return c, nil
	}
	saved.URLs, saved.Fingerprint = urls, fingerprint
	return c, a.edit(ctx, c, saved)
}

// resetLocal deletes the local cluster with its data, its entry in the list and its credential.
func (a *App) resetLocal(ctx context.Context, r *http.Request) error {
	c, notListed := a.conn(a.local.Status().Cluster)
	if notListed == nil {
		if err := c.allowReset(r); err != nil {
			return err
		}
	}
	if err := a.local.Reset(); err != nil {
		return problem.Refuse(http.StatusServiceUnavailable, adminapi.CodeUnavailable, "cannot delete the local cluster: %v; close any program that uses its files and try again", err)
	}
	if notListed != nil {
		return nil //nolint:nilerr // the user has already removed the entry
	}
	if _, err := a.remove(c); err != nil { //nolint:contextcheck // its timer outlives the request
		return err
	}
	if removed := a.takeRemoved(c.id); removed != nil {
		removed.timer.Stop()
		a.forget(ctx, c)
	}
	return nil
}

// allowReset applies the entry's read-only and protected settings.
func (c *conn) allowReset(r *http.Request) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.saved.ReadOnly:
		return problem.Refuse(http.StatusForbidden, api.CodeReadOnly, "%s is read-only; change that in its settings before you reset it", c.saved.Name)
	case c.saved.Protected && !confirms(r.Header.Get(confirmHeader), c.saved.Name):
		return problem.Refuse(http.StatusPreconditionRequired, api.CodeConfirm, "%s is protected: confirm with its name in the %s header", c.saved.Name, confirmHeader)
	}
	return nil
}

// watchedClusters omits a local cluster that was stopped on purpose, which is not an outage.
func (a *App) watchedClusters() []api.Cluster {
	return slices.DeleteFunc(a.clusters(), func(c api.Cluster) bool { return c.Stopped })
}

// markStopped sets Stopped on the local cluster if its node was stopped or has not been started.
func (a *App) markStopped(clusters ...api.Cluster) []api.Cluster {
	s := a.local.Status()
	for i, c := range clusters {
		clusters[i].Stopped = c.ID == s.Cluster && !s.Running && s.Problem == "" && c.State != api.StateUp
		if clusters[i].Stopped { // it starts with the app's own binary
			clusters[i].Unsupported = nil
		}
	}
	return clusters
}

// closeLocal waits for a running operation and stops the node.
func (a *App) closeLocal() {
	a.changingLocal.Lock()
	defer a.changingLocal.Unlock()
	a.local.Stop()
}
