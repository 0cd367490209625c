// Package rehearse runs undeployed code with sample input or the stored input of a message. A trial has
// its own invoker, so it appears in no statistics, logs or traces, and it leaves the message unchanged.
package rehearse

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/secrets"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/trialapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

const (
	maxTime   = time.Minute
	maxOutput = 64 << 10
)

// Messages rebuilds the calls of stored messages; *failures.Manager implements it.
type Messages interface {
	// Replay passes run the call of a message, or the reason why its channel rejects the input.
	Replay(ctx context.Context, id string, run func(ctx context.Context, c *service.Call, invalid error)) (warning *base.Notice, err error)
}

// Config is what a runner needs.
type Config struct {
	Messages Messages
	Services *deploy.Manager
	Local    map[string]service.Operation   // operations without effects outside the call
	External []map[string]service.Operation // operations that only a live trial may run
	Timeout  time.Duration                  // of services that set none
	Memory   pipeline.MemoryLimit
	Spool    *service.Spool
	// PeekCache replaces cache.get in a rehearsal, and must not count as a use of the item.
	PeekCache service.Operation
	// Position returns the stored position of a deployed service, at which its trials and rehearsals read. It can be nil.
	Position func(ctx context.Context, service string, field store.PositionField) (store.Position, error)
}

// Runner runs trials. It is safe for concurrent use.
type Runner struct{ cfg Config }

// New returns a runner.
func New(cfg Config) *Runner {
	withhold := secrets.Lookup(secrets.Withhold)
	groups := []map[string]service.Operation{withhold.Operations()}
	for _, group := range cfg.External {
		groups = append(groups, withhold.Inserting(group))
	}
	cfg.External = groups
	return &Runner{cfg}
}

// Run calls the service of a message with the code of src instead of that package's deployed
// version. A failure of the code is a result. A package that does not compile is an
// [*engine.BuildError]. The code can return its input, so p must grant access to content.
func (r *Runner) Run(ctx context.Context, src deploy.Source, message string, live bool, p content.Permission) (trialapi.Trial, error) {
	if err := p.Require("try message"); err != nil {
		return trialapi.Trial{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, maxTime)
	defer cancel()
	var out trialapi.Trial
	var failure error
	warning, err := r.cfg.Messages.Replay(ctx, message, func(ctx context.Context, c *service.Call, invalid error) {
		if invalid != nil {
			failure = odb.Errorf(odb.Invalid, "try message", message, "its channel rejects it before any code runs: %s", service.AsError(invalid).Message)
			return
		}
		out, failure = r.call(ctx, src, c, live)
	})
	if warning != nil {
		out.Warning, out.Notices = warning.Text, []base.Notice{*warning}
	}
	return out, errors.Join(err, failure)
}

// Call is like [Runner.Run] for a call that the caller has built. An unknown service is a result
// with status 404.
func (r *Runner) Call(ctx context.Context, src deploy.Source, c *service.Call, live bool) (trialapi.Trial, error) {
	ctx, cancel := context.WithTimeout(ctx, maxTime)
	defer cancel()
	return r.call(ctx, src, c, live)
}

func (r *Runner) call(ctx context.Context, src deploy.Source, c *service.Call, live bool) (trialapi.Trial, error) {
	services, err := r.cfg.Services.Undeployed(ctx, src)
	if err != nil {
		return trialapi.Trial{}, err
	}
	defer services.Close()
	rec := &recorder{live: live}
	host, err := service.NewHost(r.cfg.Local, rec.guard(r.cfg.External))
	if err != nil {
		return trialapi.Trial{}, fmt.Errorf("prepare trial: %w", err)
	}
	invoker := service.NewInvoker(service.Config{
		Registry: services, Host: host.With(r.cfg.Memory).With(r.atStoredPosition(rec.stores(nil))), Tracer: trace.New(rec), Log: slog.New(rec), Timeout: r.cfg.Timeout, Spool: r.cfg.Spool,
	})
	start := time.Now()
	reply, err := invoker.Invoke(ctx, c)
	out := trialapi.Trial{Service: c.Service, TookMS: float64(time.Since(start).Microseconds()) / 1000, Status: cmp.Or(c.Reply.Status, http.StatusOK)}
	rec.mu.Lock()
	defer rec.mu.Unlock()
	out.Operations, out.Log = slices.Clone(rec.operations), slices.Clone(rec.lines)
	if err != nil {
		out.Status, out.Code, out.Error, out.Place = rec.fault.Status, rec.fault.Code, textlimit.Bytes(rec.fault.Message, maxText), rec.fault.Place
		origin, _ := services.Get(rec.origin)
		out.Package = origin.Package
	} else {
		out.Output = outputOf(c.Reply, reply)
	}
	out.Outcome = outcomeOf(out.Status, rec.blocked)
	return out, nil
}

// outcomeOf reports a blocked operation even if the code caught its error, because the code then
// took a different path than it would in production.
func outcomeOf(status int, blocked bool) string {
	switch {
	case blocked:
		return trialapi.TrialBlocked
	case status >= http.StatusInternalServerError:
		return messageapi.MessageFailed
	case status >= http.StatusBadRequest:
		return messageapi.MessageRefused
	}
	return messageapi.MessageDone
}

func outputOf(reply service.Reply, body []byte) *messageapi.Content {
	media := "application/json"
	if reply.Raw != nil {
		body, media = reply.Raw, cmp.Or(reply.ContentType, "application/octet-stream")
	}
	out := &messageapi.Content{Type: media, Size: int64(len(body))}
	start := body[:min(len(body), maxOutput)]
	if utf8.Valid(body) {
		out.Text = strings.ToValidUTF8(string(start), "")
	} else {
		out.Base64 = start
	}
	return out
}
