package integrationadmin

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
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/message"
	"signalbox.internal/scheduler/outlook"
)

var (
	runAwaitsRetry = message.Template{
		Code: "run_awaits_retry",
		Text: "integration {name} has a failed run that will be retried automatically; wait for it, or first cancel the run {run} of the job {job}, after which a new run can repeat its deliveries",
	}
	pollPaused = message.Template{Code: "poll_paused", Text: "integration {name} is paused; resume it to poll its source"}
	pollBusy   = message.Template{Code: "poll_busy", Text: "integration {name} is already running; try again when it has finished"}
)

func (h Handlers) pauseIntegration(c *endpoint.Call, in wire.Name) (wire.None, error) {
	return wire.None{}, h.setPaused(c, in.Name, true, "integration paused")
}

func (h Handlers) resumeIntegration(c *endpoint.Call, in wire.Name) (wire.None, error) {
	return wire.None{}, h.setPaused(c, in.Name, false, "integration resumed")
}

func (h Handlers) setPaused(c *endpoint.Call, name string, paused bool, event string) error {
	in, _, err := h.deployedIntegration(c, name)
	if err != nil {
		return err
	}
	if len(in.Triggers()) == 0 {
		return endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "integration %s has no channel or job; edit it to add a source", in.Name)
	}
	if err := h.pauseTriggers(c, in, paused); err != nil {
		return err
	}
	if err := h.pauseQueues(c, in, paused); err != nil {
		return err
	}
	c.Audit(event, "integration", in.Name)
	return nil
}

func (h Handlers) pauseTriggers(c *endpoint.Call, in *inventory.Integration, paused bool) error {
	err := h.controlChannels(c.Context(), in.Channels, func(control *odb.ChannelControl) { h.setControl(c, control, paused) })
	if err != nil {
		return err
	}
	for _, job := range in.Jobs {
		if err := h.Env.Store.PauseJob(c.Context(), odb.JobState{Job: job.ID, Paused: paused, By: c.Caller.Account}); err != nil {
			return err
		}
		h.Jobs.Scheduler.Nudge(c.Context())
	}
	return nil
}

// controlChannels stores the edited controls, and waits until this node has applied them.
func (h Handlers) controlChannels(ctx context.Context, channels []odb.Named[*odb.ChannelSpec], edit func(*odb.ChannelControl)) error {
	if len(channels) == 0 {
		return nil
	}
	err := h.Controls.ChangeControls(ctx, func(controls map[string]odb.ChannelControl) {
		for _, d := range channels {
			control := controls[d.ID]
			edit(&control)
			controls[d.ID] = control
		}
	})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, changeset.ActivationTimeout)
	defer cancel()
	for h.Reconcile(); backoff.Sleep(ctx, 25*time.Millisecond); {
		if stored, err := h.Controls.ReadControls(ctx); err == nil && maps.Equal(stored, h.Env.Running().ChannelControls()) {
			return nil
		}
	}
	return odb.Errorf(odb.Unavailable, "control channel", channels[0].Name, "the request is stored, but this node has not applied it yet; check with signalbox integrations")
}

func (h Handlers) runIntegration(c *endpoint.Call, request wire.Name) (wire.None, error) {
	in, _, err := h.deployedIntegration(c, request.Name)
	if err != nil {
		return wire.None{}, err
	}
	if len(in.Jobs)+len(in.Polled()) == 0 {
		return wire.None{}, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "integration %s has no job and no enabled channel that polls; it runs when a message arrives", in.Name)
	}
	if err := h.checkNoRetry(c.Context(), in); err != nil {
		return wire.None{}, err
	}
	if err := h.pollNow(c.Context(), in); err != nil {
		return wire.None{}, err
	}
	for _, job := range in.Jobs {
		if _, err := h.Jobs.AskRuns(c, job.Name, []odb.Run{{Job: job.ID, Name: job.Name, Origin: odb.ByHand, Service: job.S.Service, By: c.Caller.Account}}); err != nil {
			return wire.None{}, err
		}
		h.Jobs.Scheduler.Nudge(c.Context())
	}
	c.Audit("integration run", "integration", in.Name)
	return wire.None{}, nil
}

// checkNoRetry rejects a run that would wait behind a retry, and then repeat its deliveries.
func (h Handlers) checkNoRetry(ctx context.Context, in *inventory.Integration) error {
	for _, job := range in.Jobs {
		runs, err := h.Env.Store.ListRuns(ctx, odb.RunQuery{Job: job.ID, States: []odb.RunState{odb.RunPlanned}, Oldest: true})
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(runs, func(r odb.Run) bool { return r.Attempt > 0 }); i >= 0 {
			return endpoint.RejectWith(http.StatusConflict, api.CodeConflict, runAwaitsRetry.New("name", in.Name, "run", runs[i].ID, "job", job.Name))
		}
	}
	return nil
}

// pollNow restarts the channels that poll. A busy one is rejected, because a restart would reset its retries.
func (h Handlers) pollNow(ctx context.Context, in *inventory.Integration) error {
	snap, polled := h.Env.Running(), in.Polled()
	for _, d := range polled {
		if err := snap.CheckResumed(d.Kind, d.Name); err != nil {
			return endpoint.Reject(http.StatusConflict, api.CodeConflict, "%v", err)
		}
		if snap.ChannelControls()[d.ID].Paused {
			return endpoint.RejectWith(http.StatusConflict, api.CodeConflict, pollPaused.New("name", in.Name))
		}
		busy := func(s channelapi.ChannelSummary) bool { return s.Channel == d.Name && s.InFlight+s.Waiting > 0 }
		if slices.ContainsFunc(h.Consumers(ctx).Channels, busy) {
			return endpoint.RejectWith(http.StatusConflict, api.CodeConflict, pollBusy.New("name", in.Name))
		}
	}
	return h.controlChannels(ctx, polled, func(control *odb.ChannelControl) { control.Polls++ })
}

// retainPause pauses a channel or job that the changes create in place of a paused one, and sets its ID in them.
func (h Handlers) retainPause(c *endpoint.Call, changes []odb.Change, old odb.Definition) error {
	i := slices.IndexFunc(changes, createsTrigger)
	if i < 0 || old.ID == "" {
		return nil
	}
	states, err := h.Env.Store.JobStates(c.Context())
	if err != nil {
		return err
	}
	state, paused := outlook.StatesOf(states).Pause(old.ID, h.Env.Now())
	if paused && state.Job == old.ID || h.Env.Running().ChannelControls()[old.ID].Paused {
		changes[i].ID = odb.NewID() // it must be paused before it exists
		created, in := odb.Definition{ID: changes[i].ID, Name: changes[i].Name}, &inventory.Integration{}
		if changes[i].Kind == "job" {
			in.Jobs = []odb.Named[*odb.JobSpec]{{Definition: created}}
		} else {
			in.Channels = []odb.Named[*odb.ChannelSpec]{{Definition: created}}
		}
		if err := h.pauseTriggers(c, in, true); err != nil {
			return err
		}
	}
	return nil
}
