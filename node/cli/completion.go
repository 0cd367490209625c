package cli

import (
	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
)

const completionLong = `Prints a shell completion script for commands and flags. If the cluster is
reachable, it also completes kinds, definition names, fields and services.

  bash        source <(signalbox completion bash)
              to install: signalbox completion bash > /etc/bash_completion.d/signalbox
              (requires the bash-completion package)
  zsh         signalbox completion zsh > "${fpath[1]}/_signalbox"
  fish        signalbox completion fish > ~/.config/fish/completions/signalbox.fish
  powershell  signalbox completion powershell | Out-String | Invoke-Expression`

func newCompletion() *cobra.Command {
	return &cobra.Command{
		Use: "completion SHELL", Short: "Generate shell completion for bash, zsh, fish or powershell",
		Long: completionLong,
		Example: `  source <(signalbox completion bash)
  signalbox completion fish > ~/.config/fish/completions/signalbox.fish`,
		Args: command.Args(1, 1, "bash, zsh, fish or powershell"), ValidArgs: []string{"bash", "zsh", "fish", "powershell"},
		RunE: func(cmd *cobra.Command, given []string) error {
			root, out := cmd.Root(), cmd.OutOrStdout()
			switch given[0] {
			case "bash":
				return root.GenBashCompletionV2(out, true)
			case "zsh":
				return root.GenZshCompletion(out)
			case "fish":
				return root.GenFishCompletion(out, true)
			case "powershell":
				return root.GenPowerShellCompletionWithDesc(out)
			}
			return command.Usagef("unsupported shell %q: must be bash, zsh, fish or powershell", given[0])
		},
	}
}
