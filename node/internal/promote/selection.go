package promote

import (
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
)

// Needs maps each definition and package to those that it needs directly, all as KIND/NAME.
// inCode lists the definitions that the code of a service names.
func Needs(snap *odb.Snapshot, inCode func(service string) []string) map[string][]string {
	needs, userConfigs := map[string][]string{}, map[string][]string{}
	for _, d := range odb.Each[*odb.UserConfigSpec](snap) { // code reads them without naming them
		userConfigs[d.S.Package] = append(userConfigs[d.S.Package], d.Key())
	}
	for _, d := range odb.Each[odb.Spec](snap) {
		key := d.Key()
		for _, ref := range odb.Refs(d.S) {
			needs[key] = append(needs[key], ref.Kind+"/"+ref.Name)
		}
		if c, ok := d.S.(*odb.ChannelSpec); ok && model.QueueOf(c) != "" { // its integration cannot deliver without it
			needs["service/"+c.Service] = append(needs["service/"+c.Service], key)
		}
		if s, ok := d.S.(*odb.ServiceSpec); ok {
			needs[key] = slices.Concat(needs[key], inCode(d.Name), userConfigs[s.Package])
		}
	}
	return needs
}

// Narrow reduces a project to the selected definitions and packages, and to what they need. A
// selected service includes its package. A topic's subscribers are not needed by its publishers.
func Narrow(p projectapi.Project, selected []string, needs map[string][]string) (projectapi.Project, error) {
	packageOf := map[string]string{}
	for _, pkg := range p.Packages {
		key := merge.KindPackage + "/" + pkg.Package
		for _, name := range pkg.Services {
			service := "service/" + name
			packageOf[service], needs[service], needs[key] = key, append(needs[service], key), append(needs[key], service)
		}
	}
	chosen, included := map[string]bool{}, map[string]projectapi.SourceDefinition{}
	for _, key := range selected {
		kind, name, _ := strings.Cut(key, "/")
		key = kind + "/" + odb.CleanName(name)
		if _, ok := p.Source.Definitions[key]; !ok {
			return p, odb.Errorf(odb.NotFound, opExport, key, "it does not exist, or projects do not contain its kind; use KIND/NAME or package/NAME")
		}
		chosen[key], chosen[packageOf[key]] = true, true
	}
	for queue := slices.Collect(maps.Keys(chosen)); len(queue) > 0; queue = queue[1:] {
		identity, exported := p.Source.Definitions[queue[0]]
		if _, seen := included[queue[0]]; exported && !seen {
			identity.Dependency = !chosen[queue[0]]
			included[queue[0]] = identity
			queue = append(queue, needs[queue[0]]...)
		}
	}
	if restore, ok := p.Source.Definitions[merge.RestoreKey]; ok {
		included[merge.RestoreKey] = restore
	}
	omitted := func(key string) bool { _, ok := included[key]; return !ok }
	p.Source.Definitions, p.Source.Partial, p.Source.LastDeletion = included, true, 0
	p.Definitions = slices.DeleteFunc(p.Definitions, func(d projectapi.ProjectDefinition) bool { return omitted(d.Kind + "/" + d.Name) })
	p.Packages = slices.DeleteFunc(p.Packages, func(pkg projectapi.ProjectPackage) bool { return omitted(merge.KindPackage + "/" + pkg.Package) })
	return p, nil
}
