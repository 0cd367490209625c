package definitions

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/internal/importer"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
)

// importRun is what all imports share: what becomes of the definitions.
type importRun struct {
	a      *app
	from   string // whose files they are
	to     string
	reason string
	dryRun bool
	code   *project // deployed in the same revision; nil if there is none
}

func (im *importRun) flags(cmd *cobra.Command) {
	fl := cmd.Flags()
	fl.BoolVar(&im.dryRun, "dry-run", false, "show the report and the changes without applying them")
	fl.StringVar(&im.to, "to", "", "write the definitions to this new file instead of applying them; requires no cluster")
	fl.StringVarP(&im.reason, "reason", "m", "", "reason to record in the history")
	_ = cmd.MarkFlagFilename("to")
	cmd.MarkFlagsMutuallyExclusive("to", "dry-run")
	cmd.MarkFlagsMutuallyExclusive("to", "reason")
}

// imported is the result: the report, and what became of the definitions.
type imported struct {
	importer.Report
	Revision int64                `json:"revision,omitempty"`
	Changes  []revisionapi.Change `json:"changes"`
	DryRun   bool                 `json:"dry_run,omitempty"`
	File     string               `json:"file,omitempty"`
	Running  bool                 `json:"running,omitempty"`
	Problems []odb.Problem        `json:"problems,omitempty"`
	Code     *importedCode        `json:"code,omitempty"`
}

// run converts, and applies the definitions or writes them to a file. current is nil when
// there is no cluster to ask.
func (im *importRun) run(ctx context.Context, convert func(current []odb.Definition) (importer.Result, error)) error {
	if im.to != "" {
		result, err := convert(nil)
		if err != nil {
			return err
		}
		return im.write(result)
	}
	c, err := im.a.Connect()
	if err != nil {
		return err
	}
	defer c.Close()
	if im.code != nil {
		if err := im.code.check(ctx, c); err != nil {
			return err
		}
	}
	current, err := allDefinitions(ctx, c)
	if err != nil {
		return err
	}
	result, err := convert(current)
	if err != nil {
		return err
	}
	return im.apply(ctx, c, result, current)
}

// serviceNames reads what is called here in place of what: a file of lines OLD: NEW, and
// pairs OLD=NEW.
func (a *app) serviceNames(file string, list []string) (map[string]string, error) {
	out := map[string]string{}
	if file != "" {
		text, err := a.NewInput().Read(file)
		if err != nil {
			return nil, err
		}
		tree, err := odb.ParseYAML(text, 0)
		if err != nil {
			return nil, odb.Errorf(odb.Invalid, "read", file, "%w", err)
		}
		pairs, ok := tree.(map[string]any)
		if !ok {
			return nil, odb.Errorf(odb.Invalid, "read", file, "expected lines of the form OLD: NEW")
		}
		for old, v := range pairs {
			name, ok := v.(string)
			if !ok || name == "" {
				return nil, odb.Errorf(odb.Invalid, "read", file, "service %q is not mapped to a name", old)
			}
			out[old] = name
		}
	}
	for _, pair := range list {
		i := strings.LastIndex(pair, "=") // a command may contain "=", a service name cannot
		if i <= 0 || i == len(pair)-1 {
			return nil, command.Usagef("invalid --map %q: must be OLD=NEW", pair)
		}
		out[pair[:i]] = pair[i+1:]
	}
	return out, nil
}

// allDefinitions reads the whole configuration; it is never nil.
func allDefinitions(ctx context.Context, c *client.Client) ([]odb.Definition, error) {
	all := []odb.Definition{}
	for _, kind := range odb.KindNames() {
		defs, err := c.AllDefinitions(ctx, definitionapi.ListDefinitionsInput{Kind: kind})
		if err != nil {
			return nil, fmt.Errorf("list %s: %w", kind, err)
		}
		all = append(all, defs...)
	}
	return all, nil
}

// apply applies the documents and the code in one revision, or shows what that would change.
func (im *importRun) apply(ctx context.Context, c *client.Client, result importer.Result, current []odb.Definition) error {
	out := imported{Changes: []revisionapi.Change{}, DryRun: im.dryRun}
	var request projectapi.ApplyRequest
	if im.code != nil {
		out.Code = im.code.complete(&result, current)
		request.Packages = []api.Package{api.NewPackage(im.code.found.Name, im.code.files())}
	}
	out.Report = result.Report
	if err := odb.CheckCount(len(result.Documents)); err != nil {
		return fmt.Errorf("import: %w", err)
	}
	if len(result.Documents) > 0 {
		text, err := json.Marshal(documentList(result.Documents))
		if err != nil {
			return fmt.Errorf("write definitions: %w", err)
		}
		request.Documents = []projectapi.Document{{Name: "import", Text: string(text)}}
	}
	if out.failed() || len(request.Documents)+len(request.Packages) == 0 {
		return im.done(out)
	}
	err := im.send(ctx, c, request, &out)
	if problem, ok := errors.AsType[*api.Problem](err); ok && len(problem.Messages) > 0 && im.code != nil {
		out.Code.Errors = im.code.allLocated(problem.Messages)
	} else if err != nil {
		return fmt.Errorf("import: %w", err)
	}
	return im.done(out)
}

// send plans or applies a request, and records the outcome.
func (im *importRun) send(ctx context.Context, c *client.Client, request projectapi.ApplyRequest, out *imported) error {
	if im.dryRun {
		plan, err := c.Call(ctx, projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: command.NotNil(request.Documents), Packages: request.Packages}))
		out.Revision, out.Changes = plan.Revision, command.NotNil(plan.Changes)
		for _, p := range plan.Packages {
			out.Code.Hash, out.Code.Changed = p.Hash, p.Changed
		}
		return err
	}
	request.Documents, request.Reason = command.NotNil(request.Documents), im.why()
	applied, err := c.Call(ctx, projectapi.Apply, wire.WithBody(request))
	out.Revision, out.Changes, out.Running, out.Problems = applied.Revision, command.NotNil(applied.Changes), applied.Running, applied.Problems
	for _, p := range applied.Packages {
		out.Code.Hash, out.Code.Changed = p.Hash, p.Changed
	}
	im.a.warnProblems(applied.Problems)
	return err
}

func (im *importRun) why() string {
	if im.reason == "" {
		return "import from " + im.from
	}
	return im.reason
}

// write writes the documents to a new file.
func (im *importRun) write(result importer.Result) error {
	defs, err := result.Definitions()
	if err != nil {
		return err
	}
	text, err := odb.FormatDocuments(defs)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(im.to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return odb.Errorf(odb.Conflict, "write", im.to, "the file already exists; delete it or choose another name")
	}
	if err != nil {
		return command.FileError(im.to, err)
	}
	_, err = file.Write(text)
	if err = errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("write %s: %w", im.to, err)
	}
	return im.done(imported{Report: result.Report, Changes: []revisionapi.Change{}, File: im.to})
}
