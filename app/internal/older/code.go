package older

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/app/problem"
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/api/promote"
	"signalbox.internal/odb"
)

// code is a package of the request.
type code struct {
	source  api.Package
	planned api.PlannedPackage
}

// compareCode compares the request's packages with the active ones. The cluster computes a hash only
// when it compiles, which retained code must not require, so a differing package gets a provisional one.
func (p *plan) compareCode(ctx context.Context) (packages []odb.Package, err error) {
	var differ promote.Differ
	used := odb.UsedPackages(p.snap)
	for _, source := range p.in.Packages {
		if p.code[source.Name] != nil {
			return nil, odb.Errorf(odb.Invalid, "plan", "", "duplicate package %q", source.Name)
		}
		c := &code{source, api.PlannedPackage{Package: source.Name, Services: []string{}}}
		var active api.Source
		if i := slices.IndexFunc(used, func(u odb.Package) bool { return u.Name == source.Name }); i >= 0 {
			c.planned.Current = used[i].Hash
			if active, err = p.client.Source(ctx, used[i].Services[0], used[i].Hash); err != nil && statusOf(err) != http.StatusNotFound {
				return nil, err
			}
		}
		files, hash := contents(source.Files), c.planned.Current
		if c.planned.Files = differ.Files(contents(active.Files), files); len(c.planned.Files) > 0 {
			text, _ := json.Marshal(files) //nolint:errcheck // bytes always encode
			hash = fmt.Sprintf("%x", sha256.Sum256(text))
		}
		p.code[source.Name], packages = c, append(packages, odb.Package{Name: source.Name, Hash: hash})
	}
	return packages, nil
}

// missingVariable matches a warning of release 3e6959c, which has no code for it.
var missingVariable = regexp.MustCompile(`the variable "([^"]+)" does not exist`)

// addCodeVariables adds the missing variables that only the copied code uses.
func (p *plan) addCodeVariables() {
	names := p.out.MissingVariables
	for _, c := range p.code {
		for _, w := range c.planned.Warnings {
			if match := missingVariable.FindStringSubmatch(w.Text); match != nil && !slices.Contains(p.in.Local, "variable/"+match[1]) {
				names = append(names, match[1])
			}
		}
	}
	slices.Sort(names)
	p.out.MissingVariables = slices.Compact(names)
}

func contents(files map[string]api.File) map[string][]byte {
	out := make(map[string][]byte, len(files))
	for path, f := range files {
		out[path] = f.Bytes()
	}
	return out
}

// compile has the cluster check the copied packages, and sets their hashes, engines and services.
func (p *plan) compile(ctx context.Context, copied []odb.Package) error {
	if len(copied) == 0 {
		return nil
	}
	for _, pkg := range copied {
		p.packages = append(p.packages, p.code[pkg.Name].source)
	}
	checked, err := p.client.Check(ctx, api.CheckRequest{Packages: p.packages})
	if err != nil {
		return err
	}
	if !slices.EqualFunc(checked, copied, func(c api.CheckedPackage, pkg odb.Package) bool { return c.Package == pkg.Name }) {
		return odb.Errorf(odb.Invalid, "plan", "", "a package has another name in its signalbox.yaml; send it under that name")
	}
	for i, c := range checked {
		if len(c.Services) == 0 {
			rejection := problem.Refuse(http.StatusUnprocessableEntity, api.CodeBuild, "package %s does not compile on this cluster, which runs an older release; nothing was changed", c.Package)
			rejection.Messages = c.Messages
			return rejection
		}
		pkg, planned := &copied[i], &p.code[c.Package].planned
		pkg.Hash, pkg.Engine = c.Hash, "typescript"
		for _, s := range c.Services {
			pkg.Services = append(pkg.Services, s.Name)
			if strings.HasSuffix(s.File, ".py") {
				pkg.Engine = "python"
			}
		}
		planned.Changed, planned.Hash, planned.Services, planned.Warnings = true, c.Hash, pkg.Services, c.Warnings
		for _, m := range c.Messages {
			p.deployErrors = append(p.deployErrors, notice(api.CodeInvalid, merge.KindPackage+"/"+c.Package, "this cluster's release must deploy it before the definitions, but %s", m))
		}
	}
	return nil
}
