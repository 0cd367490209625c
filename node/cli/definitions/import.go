package definitions

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/internal/ops/importer"
	"signalbox.internal/node/internal/ops/importer/zato"
	"signalbox.internal/odb"
)

func newImport(a *app) *cobra.Command {
	return command.Parent(&cobra.Command{
		Use: "import", Short: "Import configuration from Zato or crontabs",
		Long: `Converts another product's configuration to Signalbox definitions, and reports
what was imported, changed and skipped.`,
		Example: `  signalbox import zato enmasse.yaml --dry-run
  signalbox import crontab /etc/crontab --dry-run
  signalbox import zato --help`,
	}, newImportZato(a), newImportCrontab(a))
}

const importZatoLong = `Converts Zato enmasse files (YAML or JSON, versions 2.x to 4.x, with their
includes) to definitions: security, REST channels, outgoing REST and SQL
connections, and scheduler jobs. The import is applied atomically, as one
revision. The report lists each object once, with one of these outcomes:

  taken    imported unchanged
  changed  imported with differences, which the notes describe
  left     not imported; the report gives the reason and a remedy

If any object is skipped, the rest are still applied and the exit code is 1.
Importing the same files again changes nothing.

To migrate:
  1. Export from Zato:  zato enmasse /path/to/server1 --export --output zato.yaml
  2. Preview the import:  signalbox import zato zato.yaml --dry-run
  3. The files do not contain service code. Rewrite the services that channels
     and jobs call, and deploy them under their old names, or map the names with
     --map OLD=NEW or a --service-map file of "OLD: NEW" lines. With
     --placeholder SERVICE, channels and jobs call SERVICE until their own
     service is available.
  4. Zato does not export passwords. A definition without one refers to an
     environment variable: set it on each node, or set the password with the
     command shown in the report. Passwords found in the files are encrypted by
     the node. In password fields, $NAME, ${NAME} and Zato_Enmasse_Env.NAME become
     references; elsewhere they are expanded from this command's environment.
  5. Allow hosts on your private networks, for example with --allow 10.0.0.0/8.
  6. Exports from 4.x do not record which channels and jobs are disabled. With
     --disabled, new ones stay disabled until you enable them (signalbox set
     channel NAME enabled=true); a later import preserves their state. Enabled
     jobs start running in Signalbox, so disable them in Zato.
  7. Run the import, and repeat it as more services become ready.

With --to FILE, the definitions are written to a file for "signalbox apply"
instead of being applied, with references in place of passwords. No cluster is
required.`

// importFlags are the flags of import zato.
type importFlags struct {
	services    []string
	serviceMap  string
	placeholder string
	allow       []string
	disabled    bool
	outside     bool
}

func newImportZato(a *app) *cobra.Command {
	im := &zatoImport{importRun: &importRun{a: a, from: "Zato"}}
	cmd := &cobra.Command{
		Use: "zato FILE...", Short: "Import Zato enmasse files",
		Long: importZatoLong,
		Example: `  signalbox import zato enmasse.yaml --dry-run
  signalbox import zato enmasse.yaml --map crm.get-customer=crm.customer
  signalbox import zato security.yaml channels.json --service-map services.yaml
  signalbox import zato enmasse.yaml --placeholder migration.pending --allow 10.0.0.0/8
  signalbox import zato enmasse.yaml --to signalbox.yaml
  signalbox import zato zato.yaml --dry-run -o json | jq '.objects[] | select(.outcome == "left")'`,
		Args: command.Args(1, -1, "FILE"),
		RunE: func(cmd *cobra.Command, files []string) error {
			return im.run(cmd.Context(), files)
		},
	}
	fl, f := cmd.Flags(), &im.importFlags
	fl.StringArrayVar(&f.services, "map", nil, "map a Zato service to another name, as OLD=NEW (repeatable)")
	fl.StringVar(&f.serviceMap, "service-map", "", "file of OLD: NEW lines that map Zato service names to Signalbox names")
	fl.StringVar(&f.placeholder, "placeholder", "", "service to call instead of any service that is not deployed")
	fl.StringSliceVar(&f.allow, "allow", nil, "non-public network that outgoing connections may access (repeatable)")
	fl.BoolVar(&f.disabled, "disabled", false, "disable new channels and jobs unless the files mark them as enabled (4.x files do not)")
	fl.BoolVar(&f.outside, "follow-outside", false, "allow includes from outside the including file's folder")
	im.flags(cmd)
	_ = cmd.RegisterFlagCompletionFunc("placeholder", a.CompleteService)
	return cmd
}

// zatoImport is one run of import zato.
type zatoImport struct {
	*importRun
	importFlags
}

func (im *zatoImport) run(ctx context.Context, files []string) error {
	services, err := im.a.serviceNames(im.serviceMap, im.services)
	if err != nil {
		return err
	}
	in, err := im.read(files)
	if err != nil {
		return err
	}
	return im.importRun.run(ctx, func(current []odb.Definition) (importer.Result, error) {
		return zato.Convert(in, zato.Config{
			Current: current, Services: services, Placeholder: im.placeholder, Allow: im.allow, Disabled: im.disabled,
			References: im.to != "", LookupEnv: im.a.Env.LookupEnv,
		})
	})
}

// read reads the files with what they include.
func (im *zatoImport) read(files []string) (*zato.Input, error) {
	in := &zato.Input{}
	stdin := im.a.NewInput()
	for _, name := range files {
		text, err := stdin.Read(name)
		if err != nil {
			return nil, err
		}
		open := im.open
		if name == "-" {
			name, open = "standard input", nil
		}
		if err := in.Read(filepath.ToSlash(name), []byte(text), open); err != nil {
			if odb.KindOf(err) == odb.Denied {
				return nil, command.Failf(command.ExitFailed, "%w", err).Trying("add --follow-outside if you trust the files")
			}
			return nil, err
		}
	}
	return in, nil
}

// open reads an included file: only below the folder of the user's own file, links
// followed, unless the user has said otherwise. Files come from elsewhere, and
// what they include would end up in the configuration.
func (im *zatoImport) open(main, name string) ([]byte, error) {
	path := filepath.FromSlash(name)
	if im.outside {
		text, err := im.a.NewInput().Read(path)
		return []byte(text), err
	}
	dir := filepath.Dir(filepath.FromSlash(main))
	outside := odb.Errorf(odb.Denied, "read", name, "the file is outside the folder %s", dir)
	rel, err := filepath.Rel(dir, path)
	if err != nil || !filepath.IsLocal(rel) {
		return nil, outside
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, command.FileError(dir, err)
	}
	defer root.Close() //nolint:errcheck // nothing was written
	file, err := root.Open(rel)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, command.FileError(name, err)
	case err != nil:
		return nil, outside
	}
	defer file.Close() //nolint:errcheck // nothing was written
	return readIncluded(name, file)
}

// readIncluded reads a plain file.
func readIncluded(name string, file *os.File) ([]byte, error) {
	info, err := file.Stat()
	if err != nil {
		return nil, command.FileError(name, err)
	}
	if !info.Mode().IsRegular() {
		return nil, odb.Errorf(odb.Invalid, "read", name, "not a regular file")
	}
	text, err := command.ReadAll(io.Reader(file), command.MaxInput)
	if err != nil {
		return nil, command.FileError(name, err)
	}
	return text, nil
}
