package console

import (
	"context"
	"net/http"
	"net/url"
	"sync"
	"time"

	"signalbox.internal/frontend/api"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/node/wire/statusapi"
)

const (
	soon      = 15 * time.Minute // before its end a session is told to end soon
	askTime   = time.Second      // for the state of the nodes: one that hangs holds no page up
	pollFor   = 25 * time.Second
	lookAgain = 3 * time.Second // whether who waits is signed in, still or by now
)

// signedIn returns who the browser has signed in as.
func (c *Console) signedIn(r *http.Request) (signinapi.Me, bool) {
	me, _, ok := c.session(r)
	return me, ok
}

// session is who, or why the session has ended; both empty: there was none.
func (c *Console) session(r *http.Request) (me signinapi.Me, ended string, ok bool) {
	if _, err := r.Cookie(access.ConsoleCookie(r)); err != nil {
		return me, "", false
	}
	got := c.ask(r.Context(), r, target{method: http.MethodGet, path: "/me"})
	if got.read(&me) {
		return me, "", true
	}
	return me, got.detail(), false
}

// show describes the cluster to the browser. Strangers hear its name and authority,
// which the handshake shows anyway.
func (c *Console) show(r *http.Request) api.Cluster {
	now := c.cfg.Now().UTC()
	at := "https://" + r.Host
	out := api.Cluster{
		ID: c.id, Name: c.cfg.Cluster, URLs: []string{at}, URL: at, Fingerprint: "sha256:" + c.cfg.Fingerprint(),
		State: api.StateUp, Since: c.cfg.Started.UTC(), Seen: &now, Addresses: []api.Address{{URL: at, InUse: true, State: api.StateUp}},
	}
	me, ended, ok := c.session(r)
	out.SignInEnded = ended
	if !ok {
		return out
	}
	out.SignedInAs, out.Role, out.Expires = me.Account, string(me.Role), me.Expires
	out.ExpiresSoon = me.Expires != nil && me.Expires.Sub(now) < soon
	out.Status = c.clusterStatus(r, now)
	return out
}

// clusterStatus is what the cluster says of itself; nil when it says nothing.
func (c *Console) clusterStatus(r *http.Request, now time.Time) *api.Known {
	ctx, cancel := context.WithTimeout(r.Context(), askTime)
	defer cancel()
	var status, nodes *apiAnswer
	var wg sync.WaitGroup
	wg.Go(func() { status = c.ask(ctx, r, target{method: http.MethodGet, path: "/status"}) })
	wg.Go(func() { nodes = c.ask(ctx, r, target{method: http.MethodGet, path: "/nodes"}) })
	wg.Wait()
	out := &api.Known{At: now, Nodes: []nodeapi.Node{}}
	var list adminapi.List[nodeapi.Node]
	if !status.read(&out.Status) {
		return nil
	}
	if nodes.read(&list) {
		out.Nodes = list.Items
	}
	return out
}

// outside is the cursor of a browser that nobody has signed in with.
const outside = "outside"

// events is the long poll of the pages: what the node tells of, and the end of the
// session.
func (c *Console) events(w http.ResponseWriter, r *http.Request) {
	cursor := r.URL.Query().Get("after")
	me, ok := c.signedIn(r)
	if !ok {
		c.strange(w, r, cursor)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), pollFor)
	defer cancel()
	if me.Expires != nil {
		if left := me.Expires.Sub(c.cfg.Now()) - soon; left > 0 && left < pollFor {
			ctx, cancel = context.WithTimeout(r.Context(), left)
			defer cancel()
		}
	}
	events, refused := c.await(ctx, r, cursor)
	switch {
	case refused == nil:
	case refused.status == http.StatusUnauthorized: // the session was ended meanwhile
		c.strange(w, r, cursor)
		return
	default:
		refused.send(w)
		return
	}
	out := api.Changes{Changes: []api.Change{}, Cursor: events.Cursor, Reset: events.Reset}
	if len(events.Events) > 0 {
		out.Changes = append(out.Changes, api.Change{Type: api.ChangeCluster, Cluster: c.id}, api.Change{Type: api.ChangeStatus, Cluster: c.id})
	}
	if r.Context().Err() == nil && me.Expires != nil && me.Expires.Sub(c.cfg.Now()) <= soon && ctx.Err() != nil {
		out.Changes = append(out.Changes, api.Change{Type: api.ChangeSignIn, Cluster: c.id})
	}
	answer(w, out)
}

// await asks for what happened after a cursor until there is something. It asks anew
// every few seconds, so that a session that was ended elsewhere is refused soon.
func (c *Console) await(ctx context.Context, r *http.Request, cursor string) (statusapi.Events, *apiAnswer) {
	for first := cursor; ; {
		turn, done := context.WithTimeout(ctx, lookAgain)
		got := c.ask(turn, r, target{method: http.MethodGet, path: "/events", query: url.Values{"after": {cursor}}})
		done()
		var events statusapi.Events
		if !got.read(&events) {
			return statusapi.Events{}, got
		}
		if first == "" || events.Reset || len(events.Events) > 0 || ctx.Err() != nil {
			return events, nil
		}
		cursor = events.Cursor
	}
}

// strange lets a browser wait that nobody has signed in with. It hears of nothing but
// that it is so.
func (c *Console) strange(w http.ResponseWriter, r *http.Request, cursor string) {
	out := api.Changes{Changes: []api.Change{}, Cursor: outside}
	switch cursor {
	case "":
	case outside:
		select {
		case c.waiting <- struct{}{}:
			defer func() { <-c.waiting }()
		default:
			problem.Write(w, r, problem.Doc{Status: http.StatusServiceUnavailable, Code: adminapi.CodeUnavailable, Detail: "too many browsers are waiting for a sign-in", RetryAfter: 5 * time.Second})
			return
		}
		select {
		case <-time.After(lookAgain): // who has signed in meanwhile comes with a cookie then
		case <-c.closed:
		case <-r.Context().Done():
		}
	default: // it was signed in
		out.Changes = append(out.Changes, api.Change{Type: api.ChangeSignIn, Cluster: c.id})
	}
	answer(w, out)
}
