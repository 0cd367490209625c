// Package pauseflags has the flags with which the commands restore and setup keep a restored cluster
// from disturbing its original.
package pauseflags

import (
	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
)

// Flags are --paused, --start-tunnels and --replace-cluster.
type Flags struct{ Paused, StartTunnels, ReplaceCluster bool }

// Add defines the flags on cmd.
func (f *Flags) Add(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.Paused, "paused", false, "the restored cluster contacts no other system until signalbox resume")
	cmd.Flags().BoolVar(&f.StartTunnels, "start-tunnels", false, "with --paused, start the tunnels anyway; prompts on a terminal if omitted")
	cmd.Flags().BoolVar(&f.ReplaceCluster, "replace-cluster", false, "the original cluster is gone, so take over its OAuth 2 refresh tokens; otherwise the restored cluster needs its own")
}

// Resolve validates the flags and, on a terminal, asks whether tunnels start.
func (f *Flags) Resolve(a *command.App, cmd *cobra.Command) error {
	if f.StartTunnels && !f.Paused {
		return command.Usagef("--start-tunnels requires --paused")
	}
	if f.Paused && !cmd.Flags().Changed("start-tunnels") {
		f.StartTunnels = a.Confirm("start the tunnels, so that a site behind a relay stays reachable (no for a test copy)") == nil
	}
	return nil
}
