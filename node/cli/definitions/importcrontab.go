package definitions

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/internal/importer"
	"signalbox.internal/node/internal/importer/crontab"
	"signalbox.internal/odb"
)

const importCrontabLong = `Converts each command line of a crontab to a job with the same schedule, time
zone (CRON_TZ) and random delay. Jobs call services and never run shell
commands, so you must map each command to a service. Unmapped lines and @reboot
lines are skipped. The report lists each line once, with any differences in
behavior.

To migrate:
  1. Preview the import:  crontab -l | signalbox import crontab - --dry-run
  2. Write and deploy services that replace the commands.
  3. Map commands to services with --map backup.sh=backup.nightly, or with a
     --service-map file of lines such as "backup.sh: backup.nightly". The key is
     a program name or the entire command. --service SERVICE handles all unmapped
     commands. With --commands, the service receives the command as its input,
     {"command": "…"}; any passwords in it are visible to users who can view jobs.
  4. Run the import, then remove the lines from the crontab so that the work does
     not run twice. With --disabled, the jobs stay disabled until you enable them
     (signalbox set job NAME enabled=true).

A line with a condition ([ … ] && …) or several commands is skipped unless its
service replaces the entire command. Importing a file again updates its jobs. A
line that matches an existing job only partly is skipped; --add creates a
separate job for it.

Lines in /etc/crontab and /etc/cron.d have a user field before the command. Use
--system for other files in that format.`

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
	fl.StringArrayVar(&im.services, "map", nil, "map a program or command to a service, as PROGRAM=SERVICE (repeatable)")
	fl.StringVar(&im.serviceMap, "service-map", "", "file of PROGRAM: SERVICE lines")
	fl.StringVar(&im.Service, "service", "", "service to call for all unmapped commands")
	fl.BoolVar(&im.Commands, "commands", false, "pass the command to the service as input (it may contain passwords)")
	fl.StringVar(&im.Zone, "zone", "", "time zone of the host that the files come from (default: this host's)")
	fl.BoolVar(&im.System, "system", false, "expect a user field before each command")
	fl.BoolVar(&im.Disabled, "disabled", false, "disable new jobs")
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
