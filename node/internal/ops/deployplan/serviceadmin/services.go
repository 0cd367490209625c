package serviceadmin

import (
	"context"
	"net/http"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/compare"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/timeseriesapi"
	"signalbox.internal/odb"
)

// listServices lists what runs and what is defined but does not run.
func (h Handlers) listServices(c *endpoint.Call, _ wire.None) (api.List[serviceapi.Service], error) {
	snap, err := c.Readable()
	if err != nil {
		return api.List[serviceapi.Service]{}, err
	}
	figures := h.serviceFigures(c.Context())
	items := []serviceapi.Service{}
	running := map[string]bool{}
	for _, info := range h.Services.List() {
		running[info.Name] = true
		items = append(items, serviceOf(info, figures))
	}
	problems := h.serviceProblems()
	for _, def := range odb.Each[*odb.ServiceSpec](snap) {
		if !running[def.Name] {
			items = append(items, idleService(def.Name, def.S, problems))
		}
	}
	for i := range items {
		items[i].Problem = problems[items[i].Name]
	}
	slices.SortFunc(items, func(x, y serviceapi.Service) int { return compareText(x.Name, y.Name) })
	return api.List[serviceapi.Service]{Items: items}, nil
}

func compareText(a, b string) int {
	switch {
	case a < b:
		return -1
	case a > b:
		return 1
	}
	return 0
}

// showService describes one service.
func (h Handlers) showService(c *endpoint.Call, in wire.Name) (serviceapi.Service, error) {
	name := odb.CleanName(in.Name)
	problems := h.serviceProblems()
	if info, ok := h.Services.Get(name); ok {
		s := serviceOf(info, h.serviceFigures(c.Context()))
		s.Problem = problems[name]
		return s, nil
	}
	snap, err := c.Readable()
	if err != nil {
		return serviceapi.Service{}, err
	}
	spec, ok := odb.Find[*odb.ServiceSpec](snap, "service", name)
	if !ok {
		return serviceapi.Service{}, endpoint.NotFound("service", name)
	}
	return idleService(name, spec, problems), nil
}

func serviceOf(info service.Info, figures map[string]timeseriesapi.Figures) serviceapi.Service {
	timeout := info.Settings.Timeout
	if timeout == 0 {
		timeout = info.Timeout
	}
	s := serviceapi.Service{
		Name: info.Name, Doc: info.Doc, Package: info.Package, Hash: info.Hash, Engine: info.Engine,
		Enabled: !info.Settings.Disabled, Running: true, TimeoutMS: timeout.Milliseconds(),
		MaxInFlight: info.Settings.MaxInFlight, ValidateOutput: info.Settings.ValidateOutput,
		Input: info.Input, Output: info.Output, InFlight: info.InFlight, Workflow: info.Workflow != nil,
	}
	if f, ok := figures[info.Name]; ok {
		s.Figures = &f
	}
	return s
}

// idleService describes a service that is defined but that the node does not run.
func idleService(name string, spec *odb.ServiceSpec, problems map[string]string) serviceapi.Service {
	s := serviceapi.Service{
		Name: name, Package: spec.Package, Hash: spec.Hash, Engine: spec.Engine, Enabled: spec.Enabled,
		TimeoutMS: spec.Timeout.Std().Milliseconds(), MaxInFlight: spec.MaxInFlight, ValidateOutput: spec.ValidateOutput,
		Problem: problems[name],
	}
	return s
}

func (h Handlers) serviceFigures(ctx context.Context) map[string]timeseriesapi.Figures {
	out := map[string]timeseriesapi.Figures{}
	for _, f := range h.Stats(ctx, false).Services {
		out[f.Service] = f
	}
	return out
}

func (h Handlers) serviceProblems() map[string]string {
	out := map[string]string{}
	for _, p := range h.Changes.Problems() {
		if p.Kind == "service" {
			out[p.Name] = p.Reason
		}
	}
	return out
}

// serviceSpec returns the definition of the service that the path names.
func serviceSpec(c *endpoint.Call, inPath string) (string, *odb.ServiceSpec, error) {
	name := odb.CleanName(inPath)
	snap, err := c.Readable()
	if err != nil {
		return name, nil, err
	}
	spec, ok := odb.Find[*odb.ServiceSpec](snap, "service", name)
	if !ok {
		return name, nil, endpoint.NotFound("service", name)
	}
	return name, spec, nil
}

// listVersions lists the versions of the service's package that have the service.
func (h Handlers) listVersions(c *endpoint.Call, in wire.Name) (api.List[serviceapi.Version], error) {
	name, spec, err := serviceSpec(c, in.Name)
	if err != nil {
		return api.List[serviceapi.Version]{}, err
	}
	items := []serviceapi.Version{}
	if spec.Package == "" { // compiled into the node: there is one version, the binary's
		items = append(items, serviceapi.Version{Engine: spec.Engine, Services: []string{name}, Current: true})
		return api.List[serviceapi.Version]{Items: items}, nil
	}
	pkgs, err := c.Env.Store.ListPackages(c.Context(), spec.Package)
	if err != nil {
		return api.List[serviceapi.Version]{}, err
	}
	for _, p := range pkgs {
		if slices.Contains(p.Services, name) {
			items = append(items, serviceapi.Version{
				Hash: p.Hash, Package: p.Name, Engine: p.Engine, Size: p.Size, Services: p.Services,
				Uploaded: p.Uploaded, By: p.By, Current: p.Hash == spec.Hash,
			})
		}
	}
	return api.List[serviceapi.Version]{Items: items}, nil
}

// showSource returns the files of a version of the service's package, without the confidential ones.
func (h Handlers) showSource(c *endpoint.Call, in serviceapi.ShowSourceInput) (serviceapi.Source, error) {
	name, spec, err := serviceSpec(c, in.Name)
	if err != nil {
		return serviceapi.Source{}, err
	}
	hash := in.Hash
	if hash == "" {
		hash = spec.Hash
	}
	if hash != spec.Hash || hash == "" { // the one in force can be read while the ODB is away
		if err := h.checkVersion(c, name, spec, hash); err != nil {
			return serviceapi.Source{}, err
		}
	}
	src, err := h.Deployer.Source(c.Context(), hash)
	if err != nil {
		return serviceapi.Source{}, err
	}
	out := serviceapi.Source{Package: src.Name, Hash: hash, Files: make(map[string]api.File, len(src.Files))}
	for path, content := range src.Files {
		if deploy.IsConfidential(path) {
			out.Withheld = append(out.Withheld, path)
		} else {
			out.Files[path] = api.NewFile(content)
		}
	}
	slices.Sort(out.Withheld)
	out.Generated = map[string]api.File{}
	for path, content := range h.Deployer.GeneratedFiles(src) {
		out.Generated[path] = api.NewFile(content)
	}
	if in.Against != "" {
		earlier, err := h.Changes.Code.ActiveFiles(c, in.Against)
		if err != nil {
			return serviceapi.Source{}, err
		}
		out.Integration = compare.Packages(earlier, deploy.PublicFiles(src.Files))
	}
	return out, nil
}

// checkVersion refuses a hash that is not a version of the service.
func (h Handlers) checkVersion(c *endpoint.Call, name string, spec *odb.ServiceSpec, hash string) error {
	if spec.Package == "" {
		return endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "service %s is compiled into the node and has no other versions", name)
	}
	pkgs, err := c.Env.Store.ListPackages(c.Context(), spec.Package)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(pkgs, func(p odb.Package) bool { return p.Hash == hash && slices.Contains(p.Services, name) }) {
		return endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "service %s has no version %.64q; GET %s/services/%s/versions lists the versions", name, hash, api.Prefix, name)
	}
	return nil
}
