package older

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"signalbox.internal/app/problem"
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/api/promote"
	"signalbox.internal/odb"
)

// export returns the project with the IDs that the cluster itself will use after its upgrade.
func (t Transport) export(ctx context.Context, clusterID string, query url.Values) (p api.Project, err error) {
	revision, err := strconv.ParseInt(cmp.Or(query.Get("revision"), "0"), 10, 64)
	if err != nil || revision < 0 {
		return p, problem.Refuse(http.StatusBadRequest, api.CodeBadRequest, "revision must be a positive integer")
	}
	status, err := t.Client.Status(ctx)
	if err != nil {
		return p, err
	}
	snap, err := t.snapshot(ctx, revision)
	if err != nil {
		return p, err
	}
	if p, err = promote.Export(snap, nil, isOmitted); err != nil {
		return p, err
	}
	p.Source.ID, p.Source.Name = clusterID, status.Cluster
	history, err := t.Client.History(ctx, api.HistoryQuery{Before: p.Revision + 1, Limit: 1000})
	if err != nil {
		return p, err
	}
	annotate(p.Source, history.Items)
	if !query.Has("definition") {
		return p, nil
	}
	return t.narrow(ctx, snap, p, query["definition"])
}

func isOmitted(kind string) bool { return kind == odb.KindVariable || merge.IsProtected(kind) }

// annotate adds the former names and the last deletion. The history, newest first, has no IDs.
func annotate(source *api.ProjectSource, history []api.Revision) {
	current := map[string]string{} // maps a key at the visited revision to today's
	claimed := map[string]bool{}   // a name belongs to the definition that had it last
	for key := range source.Definitions {
		current[key], claimed[key] = key, true
	}
	for _, r := range history {
		earlier := map[string]string{} // one revision can swap names
		for _, c := range r.Changes {
			former := c.Kind + "/" + cmp.Or(c.OldName, c.Name)
			if c.Op == odb.Delete && !isOmitted(c.Kind) {
				source.LastDeletion, earlier[former], claimed[former] = max(source.LastDeletion, r.Revision), "", true
			} else if c.Op == odb.Rename {
				key := current[c.Kind+"/"+c.Name]
				if d, exists := source.Definitions[key]; exists && !claimed[former] {
					d.FormerNames = append(d.FormerNames, c.OldName)
					source.Definitions[key] = d
				}
				earlier[former], claimed[former] = key, true
			}
		}
		maps.Copy(current, earlier)
	}
}

// narrow reduces a project to a selection. Each service costs a request, so it asks only about
// those in the result, until that stops growing.
func (t Transport) narrow(ctx context.Context, snap *odb.Snapshot, whole api.Project, selected []string) (api.Project, error) {
	services, err := t.Client.Services(ctx)
	if err != nil {
		return whole, err
	}
	running := map[string]string{} // hashes
	for _, s := range services {
		running[s.Name] = s.Hash
	}
	inCode := map[string][]string{}
	for {
		p, source, asked := whole, *whole.Source, len(inCode)
		p.Source, p.Definitions, p.Packages = &source, slices.Clone(p.Definitions), slices.Clone(p.Packages)
		p, err := promote.Narrow(p, selected, promote.Needs(snap, func(service string) []string { return inCode[service] }))
		if err != nil {
			return p, err
		}
		for _, pkg := range p.Packages {
			for _, service := range pkg.Services {
				if _, done := inCode[service]; done {
					continue
				}
				calls, err := t.Client.Calls(ctx, service) // of the running version
				if err != nil && statusOf(err) != http.StatusNotFound {
					return p, err
				}
				inCode[service] = keysOf(calls.Calls)
				if !calls.Known || running[service] != pkg.Hash {
					whole.Warnings = append(whole.Warnings, "cannot determine what the code of service "+service+" uses; select those definitions too")
				}
			}
		}
		if len(inCode) == asked {
			return p, nil
		}
	}
}

// keysOf returns the definitions that calls name.
func keysOf(calls []api.ServiceCall) (keys []string) {
	for _, c := range calls {
		if !slices.Contains([]string{"service", "cache", "dictionary", "topic", odb.KindVariable}, c.Kind) {
			c.Kind = "outgoing" // a group of connection operations
		}
		keys = append(keys, c.Kind+"/"+c.Name)
	}
	return keys
}
