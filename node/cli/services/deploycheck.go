package services

import (
	"context"
	"fmt"

	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
)

// dryRun has the cluster compile packages and shows what deploying them would do.
func (d *deployer) dryRun(ctx context.Context, found []deploy.Found, packages []api.Package) error {
	checked, err := d.c.List(ctx, serviceapi.CheckPackages, wire.WithBody(serviceapi.CheckRequest{Packages: packages}))
	if err != nil {
		return fmt.Errorf("deploy: %w", err)
	}
	faults := 0
	for i := range checked {
		p := &checked[i]
		if f := find(found, p.Package); f != nil && len(f.Errors) > 0 { // the cluster only knows that they are missing
			p.OK, p.Messages = false, buildMessages(f.Name, f.Errors)
		}
		faults += len(p.Messages)
		d.a.StateConsequences(p.Consequences)
	}
	if err := d.a.Show(command.NotNil(checked), func(o *screen.Screen) { checkTable(o, found, checked) }); err != nil {
		return err
	}
	if faults > 0 {
		for _, p := range checked {
			for _, m := range p.Messages {
				showPlace(d.a.Err, find(found, m.Package), m)
			}
		}
		return command.Failf(command.ExitFailed, "deploy: %s, nothing was changed", screen.Plural(faults, "error"))
	}
	return nil
}

// checkTable tells what each package would change.
func checkTable(o *screen.Screen, found []deploy.Found, checked []serviceapi.CheckedPackage) {
	for _, p := range checked {
		for _, w := range p.Warnings {
			showPlace(o, find(found, w.Package), w)
		}
		switch {
		case !p.OK:
			o.Line("package %s %s", screen.Clean(p.Package), o.Paint(screen.Red, "cannot be deployed"))
			continue
		case len(p.Changes) == 0:
			o.Line("package %s is already deployed, version %s", screen.Clean(p.Package), screen.ShortHash(p.Hash))
		default:
			o.Line("package %s can be deployed, version %s", screen.Clean(p.Package), screen.ShortHash(p.Hash))
		}
		for _, c := range p.Changes {
			o.Line("  %s service %s", c.Op, screen.Clean(c.Service))
		}
	}
}
