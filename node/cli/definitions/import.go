package definitions

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/internal/importer"
	"signalbox.internal/node/internal/importer/zato"
	"signalbox.internal/odb"
)

func newImport(a *app) *cobra.Command {
	return command.Parent(&cobra.Command{
		Use: "import", Short: "Import configuration from Zato, crontabs, OpenAPI or WSDL documents",
		Long: `Converts another product's configuration to Signalbox definitions, and reports
what was imported, changed and skipped.`,
		Example: `  signalbox import zato enmasse.yaml --dry-run
  signalbox import crontab /etc/crontab --dry-run
  signalbox import openapi carrier.yaml --name carrier shipping
  signalbox import zato --help`,
	}, newImportZato(a), newImportCrontab(a), newImportOpenAPI(a), newImportWSDL(a))
}

const importZatoLong = `Converts Zato enmasse files (YAML or JSON, versions 2.x to 4.x, with their
includes) to definitions: security, channels (REST, SOAP, WebSocket, AMQP, Kafka,
IMAP and file transfer), outgoing connections, publish/subscribe, caches and
scheduler jobs. They are applied atomically, as one revision.

If a PATH is a folder or a .py file, it is the project's code, which is deployed
as a Python package in the same revision. Unless you specify enmasse files, those
in the folder with "enmasse" in their path are used. INI files in user-conf
folders become encrypted userconfig definitions, which services read as
self.user_config. None of these files, nor env.ini, is stored in the package.

The report lists each object once, under one of these headings. The second column
is the outcome in JSON.

  Imported               taken    it is unchanged
  Imported with changes  changed  the notes describe the differences
  Skipped                left     the report gives the reason and a remedy
  Not needed             ignored  Zato created it for its own use

For code, it also lists missing libraries, unsupported API, classes that are not
deployed, and the environment variables, paths and configuration that it needs.

If the code has errors, nothing is changed. If any object is skipped, the rest
are still applied. In both cases, the exit code is 1.
Importing the same files again changes nothing.

To migrate:
  1. Export from Zato:  zato enmasse /path/to/server1 --export --output zato.yaml
  2. Preview the import:  signalbox import zato zato.yaml --dry-run
  3. Add the folder with the services' code, and set python in node.toml on
     every node. To call other services instead, map the names with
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
required, and code cannot be imported.`

// importFlags are the flags of import zato.
type importFlags struct {
	services    []string
	serviceMap  string
	placeholder string
	allow       []string
	disabled    bool
	outside     bool
	userConfig  []string
	exclude     []string
	profile     string
}

func newImportZato(a *app) *cobra.Command {
	im := &zatoImport{importRun: &importRun{a: a, from: "Zato"}}
	cmd := &cobra.Command{
		Use: "zato PATH...", Short: "Import a Zato project's code and enmasse files",
		Long: importZatoLong,
		Example: `  signalbox import zato enmasse.yaml --dry-run
  signalbox import zato myproject
  signalbox import zato myproject --exclude '*.zip' --user-config stock=settings.ini
  signalbox import zato services enmasse.yaml --user-config user-conf --profile 3.0
  signalbox import zato enmasse.yaml --map crm.get-customer=crm.customer
  signalbox import zato security.yaml channels.json --service-map services.yaml
  signalbox import zato enmasse.yaml --placeholder migration.pending --allow 10.0.0.0/8
  signalbox import zato enmasse.yaml --to signalbox.yaml
  signalbox import zato zato.yaml --dry-run -o json | jq '.objects[] | select(.outcome == "left")'`,
		Args: command.Args(1, -1, "PATH"),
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
	fl.StringArrayVar(&f.userConfig, "user-config", nil, "INI file, folder of them, or NAME=FILE, to provide as self.user_config (repeatable)")
	fl.StringArrayVar(&f.exclude, "exclude", nil, "files or folders of the project to omit, by name or relative path, with * and ? (repeatable)")
	fl.StringVar(&f.profile, "profile", "", "Zato version whose behavior the code expects: 3.0, 3.2 or 4.1 (default: chosen for each service)")
	im.flags(cmd)
	_ = cmd.RegisterFlagCompletionFunc("placeholder", a.CompleteService)
	return cmd
}

// zatoImport is one run of import zato.
type zatoImport struct {
	*importRun
	importFlags
	included []string // the files that enmasse files include
}

func (im *zatoImport) run(ctx context.Context, files []string) error {
	services, err := im.a.serviceNames(im.serviceMap, im.services)
	if err != nil {
		return err
	}
	in, err := im.readAll(files)
	if err != nil {
		return err
	}
	return im.importRun.run(ctx, func(current []odb.Definition) (importer.Result, error) {
		var code *zato.Code
		if im.code != nil {
			code = im.code.code()
		}
		return zato.Convert(in, zato.Config{
			Current: current, Services: services, Placeholder: im.placeholder, Allow: im.allow, Disabled: im.disabled,
			References: im.to != "", LookupEnv: im.a.Env.LookupEnv, Code: code,
		})
	})
}

// readAll reads the configuration, and the code if a path has any.
func (im *zatoImport) readAll(paths []string) (*zato.Input, error) {
	dir, files, err := splitProject(paths)
	switch {
	case err != nil:
		return nil, err
	case dir == "" && (im.profile != "" || len(im.userConfig)+len(im.exclude) > 0):
		return nil, command.Usagef("--profile, --user-config and --exclude require the project's code; specify its folder")
	case dir == "":
		return im.read(files)
	case im.to != "":
		return nil, command.Usagef("--to cannot import code; specify only the enmasse files, and deploy %s with signalbox deploy", dir)
	case !slices.Contains([]string{"", "3.0", "3.2", "4.1"}, im.profile):
		return nil, command.Usagef("invalid --profile %q: must be 3.0, 3.2 or 4.1", im.profile)
	}
	if im.code, err = readProject(dir, im.exclude); err != nil {
		return nil, err
	}
	if len(files) == 0 {
		files = im.withoutIncluded(im.code.enmasseFiles())
	}
	if len(files) == 0 {
		im.code.notes = append(im.code.notes, "No enmasse file was found. To import channels, connections and jobs, specify it after the folder.")
	}
	in, err := im.read(files)
	if err != nil {
		return nil, err
	}
	im.code.omit(slices.Concat(files, im.included))
	if im.profile != "" {
		im.code.setProfile(im.profile)
	}
	return in, im.code.readUserConfig(im.a, im.userConfig)
}

// withoutIncluded returns the files that no other one includes.
func (im *zatoImport) withoutIncluded(files []string) []string {
	for _, name := range files {
		_, _ = im.read([]string{name}) //nolint:errcheck // the error recurs, unless the file is an include
	}
	return slices.DeleteFunc(files, func(name string) bool { return slices.Contains(im.included, filepath.Clean(name)) })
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
	im.included = append(im.included, filepath.Clean(path))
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
