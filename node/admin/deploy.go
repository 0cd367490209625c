package admin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/odb"
)

// maxPackages is how many packages one deployment may have.
const maxPackages = 5000

// deploy deploys packages and answers when this node runs them.
func (a *API) deploy(c *endpoint.Call) (any, error) {
	in, err := decode[api.DeployRequest](c)
	if err != nil {
		return nil, err
	}
	reason, err := c.Reason(in.Reason)
	if err != nil {
		return nil, err
	}
	sources, err := sourcesOf(in.Packages)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, s := range sources {
		names = append(names, s.Name)
	}
	c.About("package", names...)
	if err := a.mayRun(c, sources...); err != nil {
		return nil, err
	}
	waiting := a.sampleBacklogs(c.Context(), names...)
	result, err := a.cfg.Deployer.Deploy(c.Context(), deploy.Request{Sources: sources, Actor: c.Actor(), Reason: reason, Force: in.Force, Base: in.Base})
	if err != nil {
		return nil, a.deployProblem(c, err)
	}
	return a.deployed(c, result, reason, waiting), nil
}

// deployProblem adds the cause to an inner fault: who deploys is a developer, and it
// may well be his code that does not come up.
func (a *API) deployProblem(c *endpoint.Call, err error) error {
	if stale, ok := errors.AsType[*deploy.StaleError](err); ok {
		return a.staleProblem(c, stale)
	}
	if stuck, ok := errors.AsType[*deploy.NotPreparedError](err); ok {
		return endpoint.Reject(http.StatusConflict, api.CodeConflict, "deploy: %s; nothing was switched. Fix that node, or force the deployment (--force) to take it out of rotation", stuck.Error())
	}
	p := problemOf(err)
	if p.Status >= http.StatusInternalServerError {
		p.Cause = err.Error()
		a.cfg.Log.ErrorContext(c.Context(), "deployment failed", "cid", c.CID(), "account", c.Caller.Account, "error", err.Error())
	}
	return p
}

// staleProblem is the conflict with another deployment, and says who made that one.
func (a *API) staleProblem(c *endpoint.Call, stale *deploy.StaleError) error {
	p := endpoint.Reject(http.StatusConflict, api.CodeConflict, "deploy: %s; nothing was changed", stale.Error())
	now := api.DeployedVersion{Package: stale.Package, Hash: stale.Current}
	if snap, err := c.Readable(); err == nil {
		now.Service = serviceOfPackage(snap, stale.Package)
	}
	if now.Service != "" {
		log, err := a.cfg.Store.History(c.Context(), odb.HistoryQuery{Kind: "service", Name: now.Service, Limit: 1})
		if err == nil && len(log) > 0 {
			now.Revision, now.At, now.By = log[0].Revision, log[0].At, log[0].Actor.Name
		}
	}
	if raw, err := endpoint.Marshal(now); err == nil {
		p.Current = raw
	}
	return p
}

// serviceOfPackage returns the name of one service of a package.
func serviceOfPackage(snap *odb.Snapshot, pkg string) string {
	for _, s := range odb.Each[*odb.ServiceSpec](snap) {
		if s.S.Package == pkg {
			return s.Name
		}
	}
	return ""
}

// sourcesOf checks names and paths and decodes the files.
func sourcesOf(in []api.Package) ([]deploy.Source, error) {
	var faults odb.Faults
	if len(in) == 0 {
		faults.Add("/packages", "at least one package is required")
	}
	if len(in) > maxPackages {
		faults.Add("/packages", "got %d packages; at most %d are allowed", len(in), maxPackages)
		return nil, faults.Err("deploy", "")
	}
	out := make([]deploy.Source, len(in))
	seen := map[string]bool{}
	for i, p := range in {
		at := "/packages/" + strconv.Itoa(i)
		name := odb.CleanName(p.Name)
		if err := odb.CheckName(name); err != nil {
			faults.Add(at+"/name", "%v", err)
		}
		if seen[name] {
			faults.Add(at+"/name", "duplicate package %.50q", name)
		}
		seen[name] = true
		if len(p.Files) == 0 {
			faults.Add(at+"/files", "the package has no files")
		}
		out[i] = deploy.Source{Name: name, Files: make(map[string][]byte, len(p.Files))}
		for file, content := range p.Files {
			checkFile(file, content, at+"/files/"+endpoint.EscapePointer(file), &faults)
			out[i].Files[file] = content.Bytes()
		}
	}
	return out, faults.Err("deploy", "")
}

func checkFile(name string, content api.File, at string, faults *odb.Faults) {
	if !deploy.IsPlainPath(name) {
		faults.Add(at, "must be a clean, slash-separated relative path")
	}
	if content.Text != "" && len(content.Base64) > 0 {
		faults.Add(at, "text and base64 are mutually exclusive")
	}
}

// deployed makes the answer and says whether this node runs the new code.
func (a *API) deployed(c *endpoint.Call, result deploy.Result, reason string, waiting backlogSamples) api.Deployed {
	out := api.Deployed{Revision: result.Revision, Services: []string{}, Nodes: []api.DeployedNode{}}
	var names []string
	changed := false
	for _, p := range result.Packages {
		names = append(names, p.Package)
		out.Services = append(out.Services, p.Services...)
		changed = changed || p.Changed
	}
	out.Package = strings.Join(names, ",")
	node := api.DeployedNode{Name: a.cfg.Node, OK: true}
	if err := a.inForce(c.Context(), result); err != nil {
		node.OK, node.Error = false, err.Error()
	}
	a.warnOfBacklogs(result, waiting)
	out.Packages, out.Nodes = deployedOf(result.Packages), append(out.Nodes, node)
	if changed {
		c.Audit("packages deployed", "revision", result.Revision, "packages", len(names), "first", names[0], "reason", reason)
		a.cfg.Events.Publish(api.Event{Type: events.Deploy, Revision: result.Revision, Actor: c.Caller.Account, Text: endpoint.Shorten(names)})
	}
	return out
}

// inForce checks that this node runs exactly the code that was deployed.
func (a *API) inForce(ctx context.Context, result deploy.Result) error {
	ctx, cancel := context.WithTimeout(ctx, settle)
	defer cancel()
	if err := a.cfg.Changed(ctx, result.Revision); err != nil {
		return fmt.Errorf("revision %d was saved, but this node has not applied it: %w", result.Revision, err)
	}
	problems := a.serviceProblems()
	for _, p := range result.Packages {
		for _, name := range p.Services {
			if reason, bad := problems[name]; bad {
				return fmt.Errorf("service %s: %s", name, reason)
			}
			if info, ok := a.cfg.Services.Get(name); !ok || info.Hash != p.Hash {
				return fmt.Errorf("service %s: this node is not running version %.12s", name, p.Hash)
			}
		}
	}
	return nil
}

// rollbackService puts an earlier version of the service's package into force.
func (a *API) rollbackService(c *endpoint.Call) (any, error) {
	in, err := decode[api.RollbackService](c)
	if err != nil {
		return nil, err
	}
	reason, err := c.Reason(in.Reason)
	if err != nil {
		return nil, err
	}
	name, spec, err := a.serviceSpec(c)
	if err != nil {
		return nil, err
	}
	hash := in.Hash
	if hash == "" && spec.Package != "" {
		if hash, err = a.versionBefore(c, name, spec.Hash); err != nil {
			return nil, err
		}
	}
	if err := a.checkVersion(c, name, spec, hash); err != nil {
		return nil, err
	}
	if err := a.mayActivate(c, hash); err != nil {
		return nil, err
	}
	waiting := a.sampleBacklogs(c.Context(), spec.Package)
	result, err := a.cfg.Deployer.Activate(c.Context(), hash, c.Actor(), reason)
	if err != nil {
		return nil, a.deployProblem(c, err)
	}
	return a.deployed(c, result, reason, waiting), nil
}

// versionBefore finds in the change log what the service ran before.
func (a *API) versionBefore(c *endpoint.Call, name, now string) (string, error) {
	log, err := a.cfg.Store.History(c.Context(), odb.HistoryQuery{Kind: "service", Name: name, Limit: 1000})
	if err != nil {
		return "", err
	}
	for _, r := range log {
		for _, e := range r.Changes {
			if e.Kind != "service" || e.Name != name || e.Before == nil {
				continue
			}
			spec, err := odb.Decode("service", e.Before)
			if err != nil {
				continue // written by another version of the product
			}
			if s, ok := spec.(*odb.ServiceSpec); ok && s.Hash != "" && s.Hash != now {
				return s.Hash, nil
			}
		}
	}
	return "", endpoint.Reject(http.StatusConflict, api.CodeConflict, "service %s has no previous version", name)
}
