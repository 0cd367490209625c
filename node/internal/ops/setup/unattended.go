package setup

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/bootstrap"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/wire/hostapi"
	"signalbox.internal/odb/backoff"
)

// Unattended sets up cfg.Dir without waiting for a client. It joins the cluster of token, or
// creates a cluster if token is empty. It can be repeated after an interruption.
func Unattended(ctx context.Context, cfg Config, token string) error {
	settings, _, err := config.Load(cfg.Dir, cfg.Env, cfg.Flags)
	if err != nil {
		return err
	}
	dir, values, log := settings.Dir, map[string]string{"name": settings.Name}, cmp.Or(cfg.Log, slog.Default())
	action := hostapi.SetupInit
	if token != "" {
		action = hostapi.SetupJoin
	}
	if err := beginAttempt(dir, action); err != nil {
		return err
	}
	if token == "" {
		err = bootstrap.Init(ctx, bootstrap.Config{Dir: dir, Values: values, Env: cfg.Env, Log: log})
	} else {
		err = joinWhenReachable(ctx, joining.Config{Dir: dir, Values: values, Env: cfg.Env, Token: token, Log: log})
	}
	if err != nil {
		return err
	}
	return RemoveState(dir)
}

// joinWhenReachable retries while no member responds, because containers start in any order.
func joinWhenReachable(ctx context.Context, cfg joining.Config) error {
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	log := cfg.Log.With("component", "setup")
	cfg.Waiting = func(code, _ string) {
		log.InfoContext(ctx, "waiting for an administrator to approve this host with signalbox joins", "code", code)
	}
	for attempt := 0; ; attempt++ {
		_, err := joining.Join(ctx, cfg)
		if !isTemporary(err) {
			return err
		}
		log.WarnContext(ctx, "cannot reach the cluster; retrying", "error", err)
		if !backoff.Sleep(ctx, backoff.Policy{First: 250 * time.Millisecond, Max: 10 * time.Second}.Delay(attempt)) {
			return err
		}
	}
}

func isTemporary(err error) bool {
	if p, ok := errors.AsType[*api.Problem](err); ok {
		return p.Status >= http.StatusBadGateway
	}
	return errors.Is(err, client.ErrUnreachable) && !errors.Is(err, cluster.ErrUnexpectedCA)
}
