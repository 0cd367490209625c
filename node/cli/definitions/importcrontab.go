package definitions

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/importer"
	"signalbox.internal/node/importer/crontab"
	"signalbox.internal/odb"
)

const importCrontabLong = `Reads crontabs and makes a job of each line that starts a command, with the same
schedule, zone (CRON_TZ) and random delay. Jobs call services, and no command is run:
say which service does a command's work. Lines without one are left out, and so is
@reboot. The report names each line once, and says what is different.

How to migrate:
  1. Look:  crontab -l | signalbox import crontab - --dry-run
  2. Write services that do what the commands did, and deploy them.
  3. Name them: --map backup.sh=backup.nightly, or --service-map with a file of lines
     "backup.sh: backup.nightly"; before the = stands a program or the whole command.
     With --service SERVICE one service does all others; with --commands it gets the
     command as its input, {"command": "…"}. Commands may have passwords in them, which
     everybody could read who may see jobs.
  4. Import; then take the lines out of the crontab, or both will do the work. With
     --disabled the jobs are off until you switch them on (signalbox set job NAME enabled=true).

A line with a condition ([ … ] && …) or several commands is left out unless its service
replaces the whole command. Importing a file again updates its jobs. A line that may or
may not belong to an existing job is left out; --add creates a separate job for it.

In /etc/crontab and /etc/cron.d a user stands before each command; --system says so of
other files.`

// crontabImport is one run of import crontab.
type crontabImport struct {
	*importRun
	crontab.Config
	services   []string
	serviceMap string
}

func newImportCrontab(a *app) *cobra.Command {
	im := &crontabImport{importRun: &importRun{a: a, from: "a crontab"}}
	cmd := &cobra.Command{
		Use: "crontab FILE...", Short: "Import crontabs",
		Long: importCrontabLong,
		Example: `  crontab -l | signalbox import crontab - --dry-run
  signalbox import crontab /etc/crontab --map backup.sh=backup.nightly --disabled
  signalbox import crontab jobs.txt --service legacy.run --commands --zone Europe/Warsaw
  signalbox import crontab jobs.txt --service legacy.run --to jobs.yaml`,
		Args: command.Args(1, -1, "FILE"),
		RunE: func(cmd *cobra.Command, files []string) error {
			return im.run(cmd.Context(), files)
		},
	}
	fl := cmd.Flags()
	fl.StringArrayVar(&im.services, "map", nil, "call a service in place of a program or command: PROGRAM=SERVICE; may be given more than once")
	fl.StringVar(&im.serviceMap, "service-map", "", "file with lines PROGRAM: SERVICE")
	fl.StringVar(&im.Service, "service", "", "service that is called in place of all other commands")
	fl.BoolVar(&im.Commands, "commands", false, "give services the command as input; it may have passwords in it")
	fl.StringVar(&im.Zone, "zone", "", "time zone of the box that the files are from (default: the one of this box)")
	fl.BoolVar(&im.System, "system", false, "a user stands before each command")
	fl.BoolVar(&im.Disabled, "disabled", false, "switch new jobs off")
	fl.BoolVar(&im.Add, "add", false, "create a separate job for a line that resembles an existing job but does not match it")
	im.flags(cmd)
	_ = cmd.RegisterFlagCompletionFunc("service", a.CompleteService)
	return cmd
}

func (im *crontabImport) run(ctx context.Context, names []string) error {
	var err error
	if im.Services, err = im.a.serviceNames(im.serviceMap, im.services); err != nil {
		return err
	}
	if im.Zone == "" {
		im.Zone = boxZone(im.a.Env.LookupEnv)
	}
	var files []crontab.File
	stdin := im.a.NewInput()
	for _, name := range names {
		text, err := stdin.Read(name)
		if err != nil {
			return err
		}
		if name == "-" {
			name = crontab.Stdin
		}
		files = append(files, crontab.File{Name: filepath.ToSlash(name), Text: text})
	}
	return im.importRun.run(ctx, func(current []odb.Definition) (importer.Result, error) {
		im.Current = current
		return crontab.Convert(files, im.Config), nil
	})
}

// boxZone is the name of the time zone that this box is set to; UTC if it does not say.
func boxZone(lookupEnv func(string) (string, bool)) string {
	name, _ := lookupEnv("TZ")
	if name = strings.TrimPrefix(name, ":"); name == "" {
		name, _ = os.Readlink("/etc/localtime")
	}
	if _, after, ok := strings.Cut(name, "zoneinfo/"); ok {
		name = after
	}
	if name == "" || name == "Etc/UTC" || filepath.IsAbs(name) {
		return "UTC"
	}
	return name
}
