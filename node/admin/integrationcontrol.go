package admin

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/inventory"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/scheduler/outlook"
)

func (a *API) setIntegrationPaused(paused bool) handler {
	event := "integration resumed"
	if paused {
		event = "integration paused"
	}
	return func(c *endpoint.Call) (any, error) {
		in, _, err := a.deployedIntegration(c)
		if err != nil {
			return nil, err
		}
		if len(in.Triggers()) == 0 {
			return nil, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "integration %s has no channel or job; edit it to add a source", in.Name)
		}
		if err := a.pauseTriggers(c, in, paused); err != nil {
			return nil, err
		}
		c.Audit(event, "integration", in.Name)
		return nil, nil
	}
}

func (a *API) pauseTriggers(c *endpoint.Call, in *inventory.Integration, paused bool) error {
	err := a.controlChannels(c.Context(), in.Channels, func(control *odb.ChannelControl) {
		if control.Paused != paused {
			control.Paused, control.Since, control.By = paused, a.cfg.Now().UTC(), c.Caller.Account
		}
	})
	if err != nil {
		return err
	}
	for _, job := range in.Jobs {
		if err := a.cfg.Store.PauseJob(c.Context(), odb.JobState{Job: job.ID, Paused: paused, By: c.Caller.Account}); err != nil {
			return err
		}
		a.cfg.Scheduler.Nudge(c.Context())
	}
	return nil
}

// controlChannels stores the edited controls, and waits until this node has applied them.
func (a *API) controlChannels(ctx context.Context, channels []odb.Named[*odb.ChannelSpec], edit func(*odb.ChannelControl)) error {
	if len(channels) == 0 {
		return nil
	}
	if a.cfg.AdmitIntegrations != nil {
		if err := a.cfg.AdmitIntegrations(ctx, false); err != nil {
			return err
		}
	}
	store := pause.Store{Cursors: a.cfg.Credentials, Leases: a.cfg.Store}
	err := store.ChangeControls(ctx, func(controls map[string]odb.ChannelControl) {
		for _, d := range channels {
			control := controls[d.ID]
			edit(&control)
			controls[d.ID] = control
		}
	})
	if err != nil || a.cfg.Reconcile == nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, changeset.ActivationTimeout)
	defer cancel()
	for a.cfg.Reconcile(); backoff.Sleep(ctx, 25*time.Millisecond); {
		if stored, err := store.ReadControls(ctx); err == nil && maps.Equal(stored, a.cfg.Snapshot().ChannelControls()) {
			return nil
		}
	}
	return odb.Errorf(odb.Unavailable, "control channel", channels[0].Name, "the request is stored, but this node has not applied it yet; check with signalbox integrations")
}

func (a *API) runIntegration(c *endpoint.Call) (any, error) {
	in, _, err := a.deployedIntegration(c)
	if err != nil {
		return nil, err
	}
	if len(in.Jobs)+len(in.Polled()) == 0 {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "integration %s has no job and no enabled channel that polls; it runs when a message arrives", in.Name)
	}
	if err := a.checkNoRetry(c.Context(), in); err != nil {
		return nil, err
	}
	if err := a.pollNow(c.Context(), in); err != nil {
		return nil, err
	}
	for _, job := range in.Jobs {
		if _, err := a.jobs().AskRuns(c, job.Name, []odb.Run{{Job: job.ID, Name: job.Name, Origin: odb.ByHand, Service: job.S.Service, By: c.Caller.Account}}); err != nil {
			return nil, err
		}
		a.cfg.Scheduler.Nudge(c.Context())
	}
	c.Audit("integration run", "integration", in.Name)
	return nil, nil
}

// checkNoRetry rejects a run that would wait behind a retry, and then repeat its deliveries.
func (a *API) checkNoRetry(ctx context.Context, in *inventory.Integration) error {
	for _, job := range in.Jobs {
		runs, err := a.cfg.Store.ListRuns(ctx, odb.RunQuery{Job: job.ID, States: []odb.RunState{odb.RunPlanned}, Oldest: true})
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(runs, func(r odb.Run) bool { return r.Attempt > 0 }); i >= 0 {
			return endpoint.Reject(http.StatusConflict, api.CodeConflict,
				"integration %s has a failed run that will be retried automatically; wait for it, or first cancel the run %s of the job %s", in.Name, runs[i].ID, job.Name)
		}
	}
	return nil
}

// pollNow restarts the channels that poll. A busy one is rejected, because a restart would reset its retries.
func (a *API) pollNow(ctx context.Context, in *inventory.Integration) error {
	snap, polled := a.cfg.Snapshot(), in.Polled()
	for _, d := range polled {
		if err := snap.CheckResumed(d.Kind, d.Name); err != nil {
			return endpoint.Reject(http.StatusConflict, api.CodeConflict, "%v", err)
		}
		if snap.ChannelControls()[d.ID].Paused {
			return endpoint.Reject(http.StatusConflict, api.CodeConflict, "integration %s is paused; resume it to poll its source", in.Name)
		}
		busy := func(s api.ChannelSummary) bool { return s.Channel == d.Name && s.InFlight+s.Waiting > 0 }
		if a.cfg.Consumers != nil && slices.ContainsFunc(a.cfg.Consumers(ctx).Channels, busy) {
			return endpoint.Reject(http.StatusConflict, api.CodeConflict, "integration %s is already running; try again when it has finished", in.Name)
		}
	}
	return a.controlChannels(ctx, polled, func(control *odb.ChannelControl) { control.Polls++ })
}

// applyRetainingPause applies changes, and pauses the channel or job that they create instead of a paused one.
func (a *API) applyRetainingPause(c *endpoint.Call, reason string, changes []odb.Change, old odb.Definition) (api.Applied, error) {
	i := slices.IndexFunc(changes, func(ch odb.Change) bool { return ch.Op == odb.Create && (ch.Kind == "channel" || ch.Kind == "job") })
	if i < 0 || old.ID == "" {
		return a.cfg.Changes.Apply(c, reason, changes)
	}
	states, err := a.cfg.Store.JobStates(c.Context())
	if err != nil {
		return api.Applied{}, err
	}
	state, paused := outlook.StatesOf(states).Pause(old.ID, a.cfg.Now())
	if paused && state.Job == old.ID || a.cfg.Snapshot().ChannelControls()[old.ID].Paused {
		changes[i].ID = odb.NewID() // it must be paused before it exists
		created, in := odb.Definition{ID: changes[i].ID, Name: changes[i].Name}, &inventory.Integration{}
		if changes[i].Kind == "job" {
			in.Jobs = []odb.Named[*odb.JobSpec]{{Definition: created}}
		} else {
			in.Channels = []odb.Named[*odb.ChannelSpec]{{Definition: created}}
		}
		if err := a.pauseTriggers(c, in, true); err != nil {
			return api.Applied{}, err
		}
	}
	return a.cfg.Changes.Apply(c, reason, changes)
}
