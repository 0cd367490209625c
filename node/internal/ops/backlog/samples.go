package backlog

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

// Limits of the waiting messages that one deployment reads, for all channels together.
const (
	sampleBytes = 16 << 20
	sampleTime  = 5 * time.Second
)

// backlogSample is the oldest waiting messages of a channel.
type backlogSample struct {
	topicapi.Subscription
	inputs [][]byte
	err    error // why there are not more
}

// Samples holds some of the work that waits for the services of some packages.
type Samples struct {
	messages map[string][]backlogSample // of the channels that call a service, by its name
	targets  map[string]targetBacklog
	runs     workflow.Sample
	first    string // the service whose warnings say that runs is incomplete
}

// Sample reads the messages and workflow runs that wait for the services of some packages. It precedes a
// deployment, because the new code may turn them into dead letters or park them immediately.
func (k Checker) Sample(ctx context.Context, packages ...string) Samples {
	runs, first := k.sampleRuns(ctx, packages)
	return Samples{messages: k.sampleMessages(ctx, packages), targets: k.sampleTargets(ctx, packages), runs: runs, first: first}
}

func (k Checker) sampleMessages(ctx context.Context, packages []string) map[string][]backlogSample {
	affected := queuedChannels(k.Env.Running(), packages)
	if len(affected) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, sampleTime)
	defer cancel()
	all, err := k.Topics.Subscriptions(ctx)
	if err != nil {
		k.Env.Log.WarnContext(ctx, "cannot check waiting messages against the new code", "error", err)
	}
	all = slices.DeleteFunc(all, func(s topicapi.Subscription) bool { return !affected[s.ID] || s.Depth == 0 })
	samples := map[string][]backlogSample{}
	for _, s := range all {
		sample := backlogSample{Subscription: s}
		sample.inputs, sample.err = k.Topics.WaitingInputs(ctx, s.ID, sampleBytes/int64(len(all)))
		samples[s.Service] = append(samples[s.Service], sample)
	}
	return samples
}

// queuedChannels returns the IDs of the channels that store messages for a service of the packages.
func queuedChannels(snap *odb.Snapshot, packages []string) map[string]bool {
	ids := map[string]bool{}
	if snap == nil {
		return ids
	}
	for _, c := range odb.Each[*odb.ChannelSpec](snap) {
		if !c.S.Queued() {
			continue
		}
		if s, ok := odb.Find[*odb.ServiceSpec](snap, "service", c.S.Service); ok && slices.Contains(packages, s.Package) {
			ids[c.ID] = true
		}
	}
	return ids
}

// Warnings reports the open runs, and the channels with waiting messages, that violate the input schema of a service.
func (samples Samples) Warnings(name string, schema json.RawMessage) (all []engine.Message) {
	for _, text := range samples.runs.Warnings(name, schema) {
		all = append(all, engine.Message{Text: text})
	}
	if samples.runs.Incomplete() && name == samples.first {
		all = append(all, engine.Message{Text: uncheckedRuns})
	}
	if len(samples.messages[name]) == 0 {
		return all
	}
	validator, err := service.NewValidator(schema)
	if err != nil || validator == nil { // an invalid schema fails the deployment
		return all
	}
	for _, s := range samples.messages[name] {
		if text := s.warning(validator); text != "" {
			all = append(all, engine.Message{Text: text})
		}
	}
	return all
}

func (s backlogSample) warning(validator *service.Validator) string {
	var invalid int
	var example odb.Faults
	for _, input := range s.inputs {
		if len(input) == 0 {
			input = []byte("null")
		}
		valid := true
		validator.Validate(input, func(v service.Violation) {
			valid = false
			if example == nil {
				example.Add(v.Pointer(), "%s", v.Message)
			}
		})
		if !valid {
			invalid++
		}
	}
	if invalid == 0 && s.err != nil {
		return fmt.Sprintf("channel %s: cannot check the waiting messages against the input schema of %s: %v", s.Channel, s.Service, s.err)
	}
	if invalid == 0 {
		return ""
	}
	checked := fmt.Sprint(len(s.inputs))
	if int64(len(s.inputs)) < s.Depth {
		checked = fmt.Sprintf("the oldest %d (of %d)", len(s.inputs), s.Depth)
	}
	return fmt.Sprintf("channel %s: %d of %s waiting messages fail the new input schema of %s (%.200s) and will become dead letters; "+
		"deploy a schema that accepts them, or disable the channel until then", s.Channel, invalid, checked, s.Service, example.Error())
}
