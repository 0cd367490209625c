package invocationadmin

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"strconv"
	"sync"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/invocationapi"
	"signalbox.internal/odb"
)

// Bounds of calls that nobody waits for.
const (
	maxUnderWay = 64               // more are refused
	maxOutcomes = 500              // the oldest of those that ended is forgotten first
	outcomeLife = 15 * time.Minute // after the end
	maxOutcome  = 1 << 20          // larger answers are not kept
)

// outcomes keeps the calls that were started without waiting for them, for whoever
// asks how they ended. They live in this node's memory only.
type outcomes struct {
	now    func() time.Time
	ctx    context.Context //nolint:containedctx // ends the calls with the API
	cancel func()          // of ctx
	busy   sync.WaitGroup

	mu       sync.Mutex
	byCID    map[string]*outcome
	order    []string // as they were started
	under    int
	draining bool
}

type outcome struct {
	invocationapi.Invocation
	account string
}

func newOutcomes(now func() time.Time) *outcomes {
	ctx, end := context.WithCancelCause(context.Background())
	return &outcomes{now: now, ctx: ctx, cancel: func() { end(http.ErrServerClosed) }, byCID: map[string]*outcome{}}
}

// close ends the calls under way and waits for them.
func (o *outcomes) close() {
	o.cancel()
	o.wait()
}

// begin makes room for a call.
func (o *outcomes) begin(cid, name, account string) (*outcome, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.under >= maxUnderWay {
		return nil, endpoint.Reject(http.StatusServiceUnavailable, api.CodeUnavailable, "the node has reached its limit of %d concurrent asynchronous calls", o.under)
	}
	if _, taken := o.byCID[cid]; taken {
		return nil, endpoint.Reject(http.StatusConflict, api.CodeConflict, "a call with correlation ID %s already exists", cid)
	}
	o.forget()
	one := &outcome{Invocation: invocationapi.Invocation{CID: cid, Service: name, State: "running", Started: o.now().UTC()}, account: account}
	o.byCID[cid] = one
	o.order = append(o.order, cid)
	o.under++
	return one, nil
}

// forget drops what is too old or too much.
func (o *outcomes) forget() {
	kept := o.order[:0]
	for i, cid := range o.order {
		one := o.byCID[cid]
		ended := one.Finished != nil
		if ended && (len(o.order)-i > maxOutcomes || o.now().Sub(*one.Finished) > outcomeLife) {
			delete(o.byCID, cid)
			continue
		}
		kept = append(kept, cid)
	}
	o.order = kept
}

// finish keeps how a call ended.
func (o *outcomes) finish(one *outcome, answer wire.Raw, status int, failure *api.Problem) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.under--
	at := o.now().UTC()
	one.Finished, one.DurationMS = &at, float64(at.Sub(one.Started).Microseconds())/1000
	if failure != nil {
		one.State, one.Problem = "failed", failure
		one.Problem.CID, one.Problem.Title, one.Problem.Type = one.CID, http.StatusText(one.Problem.Status), "about:blank"
		return
	}
	one.State, one.Status, one.ContentType = "done", status, answer.ContentType
	switch {
	case len(answer.Body) > maxOutcome:
		one.Cut = true
	case answer.ContentType == "application/json" && json.Valid(answer.Body):
		one.Answer = bytes.TrimSpace(answer.Body)
	default:
		file := api.NewFile(answer.Body)
		one.Body = &file
	}
}

// look returns the state of a call to its caller, and to developers with the permission. foreign means that
// another account has started it.
func (o *outcomes) look(cid string, who endpoint.Caller, permission content.Permission) (seen invocationapi.Invocation, foreign, ok bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	one, ok := o.byCID[cid]
	if !ok {
		return invocationapi.Invocation{}, false, false
	}
	foreign = one.account != who.Account
	if foreign && (!who.Role.Includes(odb.Developer) || !permission.Granted()) { // its result is content
		return invocationapi.Invocation{}, false, false
	}
	seen = one.Invocation
	if p := seen.Problem; p != nil && who.Role.Level() < odb.Developer.Level() {
		less := *p
		less.Cause, less.Stack = "", ""
		seen.Problem = &less
	}
	return seen, foreign, true
}

// showInvocation tells how a call ended that was started without waiting for it.
func (h *Handlers) showInvocation(c *endpoint.Call, in wire.ID) (invocationapi.Invocation, error) {
	cid := in.ID
	seen, foreign, ok := h.outcomes.look(cid, c.Caller, c.Content())
	if !ok {
		return invocationapi.Invocation{}, endpoint.Reject(http.StatusNotFound, api.CodeNotFound,
			"call %.64q not found on this node for your account: results are retained for %v on the node that ran the call; see its log for older calls", cid, outcomeLife)
	}
	c.Notes.Looked = foreign
	return seen, nil
}

// invokeLater starts a call and answers at once.
func (h *Handlers) invokeLater(c *endpoint.Call, run *service.Call) (wire.Raw, error) {
	if _, ok := h.cfg.Services.Get(run.Service); !ok {
		return wire.Raw{}, endpoint.Reject(http.StatusNotFound, service.CodeNotFound, "service %q does not exist", run.Service)
	}
	who, done, ok := h.outcomes.detach(c)
	if !ok {
		return wire.Raw{}, endpoint.Reject(http.StatusServiceUnavailable, api.CodeUnavailable, "the node is stopping; retry on another node")
	}
	one, err := h.outcomes.begin(run.CID, run.Service, c.Caller.Account)
	if err != nil {
		done()
		return wire.Raw{}, err
	}
	c.Status = http.StatusAccepted
	go func() {
		defer done()
		answer, status, err := h.run(who, run)
		var failure *api.Problem
		if err != nil {
			failure = who.Server.Problem(err)
		}
		h.outcomes.finish(one, answer, status, failure)
	}()
	started, err := endpoint.Marshal(invocationapi.Started{CID: run.CID, Service: run.Service})
	return wire.Raw{ContentType: "application/json", Body: started}, err
}

// run calls a service and makes of its answer what the API sends.
func (h *Handlers) run(c *endpoint.Call, run *service.Call) (wire.Raw, int, error) {
	out, err := h.cfg.Invoker.Invoke(c.Context(), run)
	if err != nil {
		return wire.Raw{}, 0, serviceProblem(c, run.Service, service.AsError(err))
	}
	if run.Reply.Raw != nil {
		return wire.Raw{ContentType: cmp.Or(run.Reply.ContentType, "application/octet-stream"), Body: run.Reply.Raw}, run.Reply.Status, nil
	}
	if len(out) == 0 {
		out = []byte("null")
	}
	return wire.Raw{ContentType: "application/json", Body: out}, run.Reply.Status, nil
}

// statusHeader tells the status that a channel would answer with.
func statusHeader(h http.Header, status int) {
	if status != 0 {
		h.Set("X-Service-Status", strconv.Itoa(status))
	}
}
