package services

import (
	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/internal/runtime/engine/python"
)

// newTestHost returns the command that the Python test kit starts when it runs outside a worker.
func newTestHost(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "test-host", Short: "Serve the Python test kit on standard input and output", Hidden: true,
		Args: command.Args(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return python.ServeTestHost(cmd.Context(), a.Env.Stdin, a.Env.Stdout)
		},
	}
}
