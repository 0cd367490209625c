package start

import (
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/config"
	"signalbox.internal/odb/hostfs"
)

const (
	// unitFolder is where systemd looks for what is added to the service of the packages.
	unitFolder = "/etc/systemd/system/signalbox.service.d"
	rightsFile = "rights.conf"
	// firstFree is the first port that any process may listen on.
	firstFree = 1024
)

// rights is what the settings of a node need of the system.
type rights struct {
	File         string   `json:"file"`         // that gives them
	Capabilities []string `json:"capabilities"` // by the names of systemd; none: there is no file
	For          []string `json:"for"`          // settings
	packets      bool     // it speaks ARP
}

func newConfigRights(a *app) *cobra.Command {
	dir := unitFolder
	cmd := &cobra.Command{
		Use: "rights", Short: "Grant the systemd service the capabilities that the node needs",
		Long: `The packaged systemd unit (signalbox.service) runs with minimal privileges. Two
settings require additional capabilities: floating_address, and any port below
1024.

This command reads the node's settings and writes a drop-in file that grants
those capabilities, or removes the file if none are required. Run it as root,
then restart the service.`,
		Example: `  signalbox config rights --dir /var/lib/signalbox
  systemctl daemon-reload && systemctl restart signalbox`,
		Args: command.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			nodes, err := a.settingsOfBox()
			if err != nil {
				return err
			}
			r := rights{File: filepath.Join(dir, rightsFile), Capabilities: []string{}, For: []string{}}
			for _, n := range nodes {
				r.add(n.origins)
			}
			if err := r.write(); err != nil {
				return command.Failf(command.ExitFailed, "grant capabilities to the service: %w; run the command as root, or specify a folder with --unit-folder", err)
			}
			return a.Show(r, r.show)
		},
	}
	cmd.Flags().StringVar(&dir, "unit-folder", unitFolder, "systemd drop-in directory of the service")
	return cmd
}

// add adds what the settings of a node need.
func (r *rights) add(settings []config.Origin) {
	for _, s := range settings {
		var needs []string
		switch s.Key {
		case "floating_address":
			if s.Value != "" {
				needs, r.packets = []string{"CAP_NET_ADMIN", "CAP_NET_RAW"}, true
			}
		case "traffic", "control", "gossip":
			_, text, _ := net.SplitHostPort(s.Value)
			if port, err := strconv.Atoi(text); err == nil && port > 0 && port < firstFree {
				needs = []string{"CAP_NET_BIND_SERVICE"}
			}
		}
		if needs == nil {
			continue
		}
		r.Capabilities, r.For = append(r.Capabilities, needs...), append(r.For, s.Key)
	}
	slices.Sort(r.Capabilities)
	r.Capabilities = slices.Compact(r.Capabilities)
}

// write writes the file, or removes it when nothing is needed.
func (r *rights) write() error {
	if runtime.GOOS != "linux" {
		return errors.New("systemd is available only on Linux")
	}
	if len(r.Capabilities) == 0 {
		if err := hostfs.Remove(r.File); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	all := strings.Join(r.Capabilities, " ")
	text := "# Written by \"signalbox config rights\" for " + strings.Join(r.For, ", ") + " in node.toml.\n" +
		"[Service]\nCapabilityBoundingSet=" + all + "\nAmbientCapabilities=" + all + "\n"
	if r.packets {
		text += "RestrictAddressFamilies=AF_PACKET\n"
	}
	if err := os.MkdirAll(filepath.Dir(r.File), 0o755); err != nil {
		return err
	}
	return os.WriteFile(r.File, []byte(text), 0o644)
}

func (r *rights) show(o *screen.Screen) {
	if len(r.Capabilities) == 0 {
		o.Line("the node's settings require no capabilities; %s is not needed", r.File)
		return
	}
	o.Line("%s grants the capabilities required by %s: %s", r.File, strings.Join(r.For, ", "), strings.Join(r.Capabilities, ", "))
	o.Line("Now run: systemctl daemon-reload && systemctl restart signalbox")
}
