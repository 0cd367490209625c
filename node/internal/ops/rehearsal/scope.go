package rehearsal

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb"
)

// source is a channel or job that exists and is enabled in both versions.
type source struct {
	Kind    string `json:"kind"`
	Name    string `json:"name"`     // in the current version
	NewName string `json:"new_name"` // in the proposed version
	Service string `json:"service"`  // in the proposed version
	Certain bool   `json:"certain"`  // it uses a changed definition by name, not only by a computed one
	// Reshaped is set if a changed setting or connection can alter its messages in a way that no sample shows.
	Reshaped bool `json:"reshaped"`
}

// scope is what a change affects: the sources to rehearse, and what their samples cannot show.
type scope struct {
	Sources   []source  `json:"sources"`
	Omissions omissions `json:"omissions"`
}

// analysis computes the scope of a proposal.
type analysis struct {
	scope
	before, after *odb.Snapshot
	renamed       map[string]string // new names by old key
	deleted       map[string]bool
	reshaping     []string // the keys of changed channels and connections; see [source.Reshaped]
	changed       []string // keys, under their old and new names
}

// scopeOf returns the scope of a proposal.
func scopeOf(ctx context.Context, cfg Config, p Proposal) scope {
	a := analysis{before: p.Before, after: promote.After(p.Before, p.Planned), renamed: map[string]string{}, deleted: map[string]bool{}}
	for _, c := range p.Planned {
		switch c.Op {
		case odb.Rename:
			a.renamed[c.Key()] = c.NewName
		case odb.Delete:
			a.deleted[c.Key()] = true
		default:
		}
	}
	for _, c := range p.Planned {
		a.addChange(c)
	}
	deps := newDependencies(ctx, cfg, p, a.after, a.changed)
	a.addSources(deps)
	a.addUnreached(deps)
	if len(a.Sources)+len(a.Omissions) == 0 {
		a.Omissions.add(rehearsalapi.Omission{Reason: rehearsalapi.ReasonUnaffected})
	}
	return a.scope
}

// addChange records a change unless it is only descriptive, with an omission for what samples cannot show.
func (a *analysis) addChange(c odb.PlannedChange) {
	fields := effectiveFields(a.before, c, a.renamed)
	if c.Op == odb.Update && len(fields) == 0 {
		return
	}
	newName := cmp.Or(c.NewName, c.Name)
	a.changed = append(a.changed, c.Key())
	if c.Op == odb.Rename {
		a.changed = append(a.changed, c.Kind+"/"+newName)
	}
	if c.Kind == kindOutgoing && len(fields) > 0 || c.Kind == kindChannel && slices.ContainsFunc(fields, reshapesMessages) {
		a.reshaping = append(a.reshaping, c.Key())
	}
	switch c.Kind {
	case kindChannel, kindJob:
		_, was := enabledService(a.before, c.Kind, c.Name)
		_, is := enabledService(a.after, c.Kind, newName)
		was, is = was && c.Op != odb.Create, is && c.Op != odb.Delete
		switch {
		case was && is:
			a.omitFields(c, c.Name, fields)
		case is:
			a.Omissions.add(rehearsalapi.Omission{Source: newName, Reason: rehearsalapi.ReasonNewSource})
		case was:
			a.Omissions.add(rehearsalapi.Omission{Source: c.Name, Reason: rehearsalapi.ReasonRemovedSource})
		}
	case kindService, odb.KindVariable, "dictionary":
		if c.Op == odb.Update || c.Op == odb.Rename {
			a.omitFields(c, "", fields)
		}
	default:
		if c.Op == odb.Update {
			a.omitFields(c, "", fields)
		} else {
			a.omitSetting("", c.Key(), fmt.Sprintf("The change %ss %s, and samples cannot show the effect.", c.Op, c.Key()))
		}
	}
}

func (a *analysis) omitFields(c odb.PlannedChange, source string, pointers []string) {
	if names := unrehearsedFields(c.Kind, pointers); len(names) > 0 {
		a.omitSetting(source, c.Key(), fmt.Sprintf("The change alters %s of %s, and samples cannot show the effect.", endpoint.Shorten(names), c.Key()))
	}
}

func (a *analysis) omitSetting(source, key, why string) {
	a.Omissions.add(rehearsalapi.Omission{Source: source, Reason: rehearsalapi.ReasonSetting, Detail: key, Text: why + " " + reviewAdvice})
}

// addSources adds the channels and jobs that may use a changed definition.
func (a *analysis) addSources(deps *dependencies) {
	affected, certain := deps.possibleUsers.reach(a.changed...), deps.users.reach(a.changed...)
	reshaped := deps.possibleUsers.reach(a.reshaping...)
	for d := range a.before.All() {
		newName := cmp.Or(a.renamed[d.Key()], d.Name)
		_, was := enabledService(a.before, d.Kind, d.Name)
		service, is := enabledService(a.after, d.Kind, newName)
		remains := was && is && !a.deleted[d.Key()]
		isAffected := affected[d.Key()] || affected[d.Kind+"/"+newName]
		switch {
		case !remains || !isAffected:
		case hasTools(a.before, d.Kind, d.Name) || hasTools(a.after, d.Kind, newName):
			a.omitSetting(d.Name, d.Key(), "The change affects "+d.Key()+", and the calls of MCP tools are not rehearsed.")
		default:
			isCertain := certain[d.Key()] || certain[d.Kind+"/"+newName]
			a.Sources = append(a.Sources, source{
				Kind: d.Kind, Name: d.Name, NewName: newName, Service: service, Certain: isCertain, Reshaped: reshaped[d.Key()],
			})
		}
	}
}

func hasTools(snap *odb.Snapshot, kind, name string) bool {
	spec, ok := odb.Find[*odb.ChannelSpec](snap, kind, name)
	return ok && spec.Body == odb.BodyMCP
}

// addUnreached adds an omission for each affected service that no channel or job calls, and for each changed
// variable or dictionary whose users are unknown.
func (a *analysis) addUnreached(deps *dependencies) {
	var entries []string
	for _, snap := range []*odb.Snapshot{a.before, a.after} {
		for d := range snap.All() {
			if _, enabled := enabledService(snap, d.Kind, d.Name); enabled {
				entries = append(entries, d.Key())
			}
		}
	}
	reached := deps.uses.reach(entries...)
	for _, key := range slices.Sorted(maps.Keys(deps.users.reach(a.changed...))) {
		kind, name, _ := strings.Cut(key, "/")
		_, existed := a.before.Get(kind, name)
		switch {
		case reached[key]:
		case kind == kindService:
			a.omitSetting("", key, "The change affects "+key+", which no channel or job is known to call.")
		case (kind == odb.KindVariable || kind == "dictionary") && existed && len(deps.users[key]) == 0:
			a.omitSetting("", key, "The change alters "+key+", which no channel or job is known to use.")
		}
	}
}

// enabledService returns the service of an enabled channel or job.
func enabledService(snap *odb.Snapshot, kind, name string) (service string, enabled bool) {
	if spec, ok := odb.Find[*odb.ChannelSpec](snap, kind, name); ok {
		return spec.Service, spec.Enabled
	}
	if spec, ok := odb.Find[*odb.JobSpec](snap, kind, name); ok {
		return spec.Service, spec.Enabled
	}
	return "", false
}
