package command

import "github.com/spf13/cobra"

// NeedsSupportedOS makes a command that creates or runs a member fail before it changes anything if
// the operating system is too old.
func NeedsSupportedOS(cmd *cobra.Command) *cobra.Command {
	cmd.PreRunE = func(*cobra.Command, []string) error { return checkOS() }
	return cmd
}
