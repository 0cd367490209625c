package cli

import (
	"runtime"
	"runtime/debug"
	"strconv"

	"github.com/spf13/cobra"

	"signalbox.internal/node"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
)

// versionInfo is what "signalbox version" tells.
type versionInfo struct {
	Version  string `json:"version"`
	Commit   string `json:"commit"`
	Modified bool   `json:"modified"` // built from sources that differ from the commit
	Built    string `json:"built"`    // time of the commit
	Go       string `json:"go"`
	Platform string `json:"platform"`
	Schema   int    `json:"odb_schema"` // of the databases that it makes and speaks to
}

func newVersion(a *command.App) *cobra.Command {
	return &cobra.Command{
		Use: "version", Short: "Print version and build information",
		Long: `Prints this binary's version, source commit, Go version and supported ODB schema
version. It does not contact a cluster; "signalbox status" shows the version of
the responding node.`,
		Example: `  signalbox version
  signalbox version -o json | jq -r .commit`,
		Args: command.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			v := newVersionInfo(a)
			return a.Show(v, func(o *screen.Screen) {
				o.Facts(
					[2]string{"version", v.Version},
					[2]string{"commit", v.Commit + screen.Pick(v.Modified, " (modified)", "")},
					[2]string{"built", v.Built},
					[2]string{"go", v.Go},
					[2]string{"platform", v.Platform},
					[2]string{"ODB schema", strconv.Itoa(v.Schema)},
				)
			})
		},
	}
}

func newVersionInfo(a *command.App) versionInfo {
	v := versionInfo{Version: a.Version(), Commit: "unknown", Built: "unknown", Go: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH, Schema: node.ODBSchema()}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return v
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			v.Commit = s.Value
		case "vcs.time":
			v.Built = s.Value
		case "vcs.modified":
			v.Modified = s.Value == "true"
		}
	}
	return v
}
