package start

import (
	"path/filepath"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/config"
)

func newConfig(a *app) *cobra.Command {
	return command.Parent(&cobra.Command{
		Use: "config", Short: "Check and print a node's local settings",
		Long: `Shows and validates a node's local settings in DIR/node.toml. Every setting also
has an environment variable, and some have a flag on "up" and "run". The order
of precedence is flag, environment variable, file, default.

If the directory contains several nodes ("signalbox up --nodes 3"), the settings
of each are read. Cluster-wide configuration is stored in the database; see
"signalbox kinds".`,
		Example: `  signalbox config check --dir /var/lib/signalbox
  signalbox config print`,
	}, newConfigCheck(a), newConfigPrint(a), newConfigRights(a))
}

func newConfigCheck(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "check", Short: "Validate a node's settings without starting it",
		Long: `Reads DIR/node.toml and the environment as the node would, and reports every
error with its line number and the expected value.`,
		Example: `  signalbox config check
  signalbox config check --dir /var/lib/signalbox && systemctl restart signalbox`,
		Args: command.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			nodes, err := a.settingsOfBox()
			if err != nil {
				return err
			}
			files := make([]checkedFile, len(nodes))
			for i, n := range nodes {
				files[i] = checkedFile{OK: true, File: filepath.Join(n.dir, config.FileName), Exists: config.Exists(n.dir)}
				if n.warning != "" {
					a.Err.Line("Warning: %s", screen.Clean(n.warning))
				}
			}
			var result any = files
			if len(files) == 1 {
				result = files[0]
			}
			return a.Show(result, func(o *screen.Screen) {
				for _, f := range files {
					o.Line("%s", screen.Pick(f.Exists, f.File+" is valid", "there is no "+f.File+"; the default settings are valid"))
				}
			})
		},
	}
}

// checkedFile is what config check tells scripts of a node.
type checkedFile struct {
	OK     bool   `json:"ok"`
	File   string `json:"file"`
	Exists bool   `json:"exists"`
}

func newConfigPrint(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "print", Short: "Print every setting with its value and source",
		Long: `Prints each of the node's settings with its value and source: the default, a
line in DIR/node.toml, or an environment variable. Credentials in the database
DSN are hidden.`,
		Example: `  signalbox config print
  signalbox config print -o json | jq '.[] | select(.from != "default")'`,
		Args: command.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			nodes, err := a.settingsOfBox()
			if err != nil {
				return err
			}
			all := []origin{}
			for _, n := range nodes {
				for _, o := range n.origins {
					all = append(all, origin{Node: screen.Pick(len(nodes) > 1, n.name, ""), Origin: o})
				}
			}
			return a.Show(all, func(o *screen.Screen) {
				for i, n := range nodes {
					if len(nodes) > 1 {
						o.Line("%s%s", screen.Pick(i > 0, "\n", ""), o.Paint(screen.Bold, screen.Clean(n.name)+"  "+n.dir))
					}
					originTable(o, n.origins)
				}
			})
		},
	}
}

// origin is a setting as config print tells scripts.
type origin struct {
	Node string `json:"node,omitempty"` // of a folder with several nodes
	config.Origin
}

func originTable(o *screen.Screen, origins []config.Origin) {
	var rows [][]screen.Cell
	for _, x := range origins {
		from := x.From
		if x.Where != "" {
			from += " (" + x.Where + ")"
		}
		rows = append(rows, screen.Row(x.Key, x.Value, screen.Styled(screen.StyleIf(x.From == "default", screen.Dim), from), x.Env))
	}
	o.Table([]string{"SETTING", "VALUE", "SOURCE", "VARIABLE"}, rows)
}

// nodeSettings are the settings of one node of a folder.
type nodeSettings struct {
	name, dir, warning string
	origins            []config.Origin
}

// settingsOfBox reads the settings of the node in the folder, or of each of several as
// "up --nodes" would start them.
func (a *app) settingsOfBox() ([]nodeSettings, error) {
	box := command.OpenBox(a.NodeDir())
	if !box.Several() {
		cfg, origins, err := a.LoadConfig(nil)
		return []nodeSettings{{cfg.Name, cfg.Dir, cfg.Warning, origins}}, err
	}
	var out []nodeSettings
	for i, dir := range box.Folders {
		cfg, origins, err := config.Load(dir, a.envOfChild(i == 0), nil)
		if err != nil {
			return nil, command.Failf(command.ExitFailed, "invalid settings in %s:\n%w", dir, err)
		}
		out = append(out, nodeSettings{cfg.Name, cfg.Dir, cfg.Warning, origins})
	}
	return out, nil
}
