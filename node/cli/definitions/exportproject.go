package definitions

import (
	"context"
	"errors"
	"fmt"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/ops/project/folder"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
)

// exportedProject is the JSON output of export --project.
type exportedProject struct {
	Revision    int64 `json:"revision"`
	Definitions int   `json:"definitions"`
	Packages    int   `json:"packages"`
	folder.Result
}

// exportProject writes the cluster's project to a folder. It downloads everything first.
func (a *app) exportProject(ctx context.Context, c *client.Client, dir string, keys []string, overwrite bool) error {
	p, err := c.Call(ctx, projectapi.ExportProject, projectapi.ExportProjectInput{Definition: keys})
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	export := folder.Export{Source: p.Source, Definitions: p.Definitions, Overwrite: overwrite}
	for _, pkg := range p.Packages {
		if len(pkg.Services) == 0 {
			return fmt.Errorf("export: the cluster lists no service for the package %s", pkg.Package)
		}
		src, err := c.Call(ctx, serviceapi.ShowSource, serviceapi.ShowSourceInput{Name: pkg.Services[0], Hash: pkg.Hash})
		if err != nil {
			return fmt.Errorf("export: read package %s: %w", pkg.Package, err)
		}
		files := make(map[string][]byte, len(src.Files))
		for name, file := range src.Files {
			files[name] = file.Bytes()
		}
		export.Packages = append(export.Packages, deploy.Source{Name: pkg.Package, Files: files})
	}
	result, err := folder.Write(dir, export)
	if _, edited := errors.AsType[*folder.EditedError](err); edited {
		return command.Failf(command.ExitConflict, "%w", err).Trying("apply these changes first, or commit them and add --overwrite to replace them")
	}
	if err != nil {
		return err
	}
	result.Warnings = append(p.Warnings, result.Warnings...)
	a.warnAll(result.Warnings)
	return a.Show(exportedProject{p.Revision, len(p.Definitions), len(p.Packages), result}, func(o *screen.Screen) {
		for _, name := range result.Deleted {
			o.Line("deleted %s", screen.Clean(name))
		}
		o.Line("exported %s and %s of revision %d to %s: %s written, %d deleted", screen.Plural(len(p.Definitions), "definition"),
			screen.Plural(len(p.Packages), "package"), p.Revision, screen.Clean(dir), screen.Plural(len(result.Written), "file"), len(result.Deleted))
	})
}
