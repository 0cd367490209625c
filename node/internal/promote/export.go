package promote

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
)

const opExport = "export project"

// Export returns the portable part of a configuration. It omits the kinds for which omit is true.
// stored lists the packages in the ODB.
func Export(snap *odb.Snapshot, stored []odb.Package, omit func(kind string) bool) (projectapi.Project, error) {
	out := projectapi.Project{Revision: snap.Revision(), Definitions: []projectapi.ProjectDefinition{}, Packages: []projectapi.ProjectPackage{}}
	out.Source = &projectapi.ProjectSource{Revision: snap.Revision(), Definitions: map[string]projectapi.SourceDefinition{}}
	runtime := merge.NewRuntimeFields()
	for d := range snap.All() {
		if omit(d.Kind) {
			continue
		}
		out.Source.Definitions[d.Key()] = projectapi.SourceDefinition{ID: d.ID, Revision: d.Revision}
		text, err := portable(d, runtime)
		if err != nil {
			return out, odb.Errorf(odb.Conflict, opExport, d.Key(), "this node cannot read the definition; use a node with the newest release: %v", err)
		}
		out.Definitions = append(out.Definitions, projectapi.ProjectDefinition{Kind: d.Kind, Name: d.Name, Text: string(text)})
	}
	used := odb.UsedPackages(snap)
	slices.SortStableFunc(used, func(a, b odb.Package) int { return cmp.Compare(a.Name, b.Name) })
	declared := ServicesByHash(stored)
	for i, p := range used {
		if i > 0 && used[i-1].Name == p.Name {
			return out, odb.Errorf(odb.Conflict, opExport, "package "+p.Name,
				"the services %s and %s run different versions, but a project contains one; deploy the package again", used[i-1].Services[0], p.Services[0])
		}
		for _, name := range declared[p.Hash] {
			if !slices.Contains(p.Services, name) {
				out.Warnings = append(out.Warnings, fmt.Sprintf("package %s defines the deleted service %s, which applying the project creates again", p.Name, name))
			}
		}
		out.Source.Definitions[merge.KindPackage+"/"+p.Name] = projectapi.SourceDefinition{}
		out.Packages = append(out.Packages, projectapi.ProjectPackage{Package: p.Name, Hash: p.Hash, Services: p.Services})
	}
	return out, nil
}

// ServicesByHash returns the services that each version of a package defines.
func ServicesByHash(stored []odb.Package) map[string][]string {
	services := make(map[string][]string, len(stored))
	for _, p := range stored {
		services[p.Hash] = p.Services
	}
	return services
}

// portable formats a definition without its secrets, its run-time fields and, for a service, without its code's version.
func portable(d odb.Definition, runtime merge.RuntimeFields) ([]byte, error) {
	spec, err := odb.Decode(d.Kind, runtime.Retain(d.Kind, d.Spec, nil)) // a copy, because snapshots share their specs
	if err != nil {
		return nil, err
	}
	changed := hideSecrets(spec) || len(runtime[d.Kind]) > 0
	if s, ok := spec.(*odb.ServiceSpec); ok && s.Engine != "go" {
		s.Engine, s.Package, s.Hash, changed = "typescript", "", "", true // defaults are not encoded
	}
	if changed {
		var encoded json.RawMessage
		if encoded, err = odb.Encode(spec); err != nil {
			return nil, err
		}
		d.Spec = encoded
	}
	return odb.FormatDocuments([]odb.Definition{d})
}
