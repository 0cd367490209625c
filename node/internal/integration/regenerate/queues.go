package regenerate

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/odb"
)

// queueServiceOf returns the service of a document that is the channel of one of the integration's queues, or "".
func (p *Plan) queueServiceOf(d odb.Document) string {
	var spec struct{ Service string }
	if d.Kind != "channel" || json.Unmarshal(d.Spec, &spec) != nil || !strings.HasPrefix(spec.Service, model.QueueService(p.name, model.Target{})) {
		return ""
	}
	return spec.Service
}

// planDefinitions writes the channel or job, and the channels of the queues. In a project, each has its own file.
func (p *Plan) planDefinitions(name string, trigger generate.Definition, queues []generate.Definition) error {
	p.name = name
	p.matchQueues(queues)
	p.removeQueueServices(queues)
	if p.Project != "" {
		for _, d := range queues {
			if _, err := p.planFile(d); err != nil {
				return err
			}
		}
		queues = nil
	}
	var err error
	p.Definition, err = p.planFile(trigger, queues...)
	p.removeOtherKind(trigger)
	return err
}

// matchQueues gives the channels their stored names, and removes those of the queues that no longer exist.
func (p *Plan) matchQueues(queues []generate.Definition) {
	for _, file := range p.stored {
		for _, d := range file.documents {
			service := p.queueServiceOf(d)
			i := slices.IndexFunc(queues, func(q generate.Definition) bool { return q.Spec["service"] == service })
			switch {
			case service == "":
			case i >= 0:
				queues[i].Name = d.Name
			default:
				p.removeQueue(file, d.Name, service)
			}
		}
	}
}

func (p *Plan) removeQueue(file definitionFile, channel, service string) {
	id := strings.TrimPrefix(service, model.QueueService(p.name, model.Target{}))
	p.Warnings = append(p.Warnings, fmt.Sprintf("no target has the queue %s any longer; if you renamed its target, set queue_name: %s there to retain its messages; "+
		"otherwise wait until it is empty, and delete channel/%s from each cluster that has it", id, id, channel))
	if p.Project != "" && len(file.documents) == 1 {
		p.change(file.path, file.content, nil, !generate.Intact(string(file.content)))
	}
}

// removeQueueServices removes the exported definitions of the services whose queues no longer exist. An apply would
// reject them, because no package defines these services.
func (p *Plan) removeQueueServices(queues []generate.Definition) {
	for _, file := range p.stored {
		for _, d := range file.documents {
			id, hasPrefix := strings.CutPrefix(d.Name, model.QueueService(p.name, model.Target{}))
			isQueue := d.Kind == "service" && hasPrefix && id == model.Target{Name: id}.QueueID()
			if !isQueue || slices.ContainsFunc(queues, func(q generate.Definition) bool { return q.Spec["service"] == d.Name }) {
				continue
			}
			if len(file.documents) > 1 {
				p.Warnings = append(p.Warnings, fmt.Sprintf("%s: remove service/%s, because no target has that queue any longer", file.path, d.Name))
				continue
			}
			var settings map[string]any
			isEdited := json.Unmarshal(d.Spec, &settings) != nil || len(settings) > 0
			p.change(file.path, file.content, nil, isEdited)
		}
	}
}
