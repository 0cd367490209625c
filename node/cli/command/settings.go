package command

import (
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/config"
)

// LoadConfig reads the settings of the node that flags and environment name.
func (a *App) LoadConfig(flags map[string]string) (config.Config, []config.Origin, error) {
	return a.LoadFrom(a.NodeDir(), flags)
}

// LoadFrom reads the settings of the node in a folder.
func (a *App) LoadFrom(dir string, flags map[string]string) (config.Config, []config.Origin, error) {
	cfg, origins, err := config.Load(dir, a.Env.LookupEnv, flags)
	if err != nil {
		return cfg, nil, Failf(ExitFailed, "invalid node settings:\n%w", err)
	}
	return cfg, origins, nil
}

// SettingFlags are the flags of a command that stand for settings of the node.
type SettingFlags map[string]*string // by key

// AddSettings adds the flags of settings to a command.
func AddSettings(cmd *cobra.Command, keys ...string) SettingFlags {
	flags := SettingFlags{}
	for _, s := range config.Settings() {
		for _, key := range keys {
			if s.Key == key && s.Flag != "" {
				flags[key] = cmd.Flags().String(s.Flag, "", fmt.Sprintf("%s (%s)", s.Help, s.Env))
				if key == "cluster" { // --name was its name, while SIGNALBOX_NAME is the node's
					cmd.Flags().StringVar(flags[key], "name", "", "Alias for --cluster. To set the node's name, use --node")
					cmd.MarkFlagsMutuallyExclusive("cluster", "name")
				}
			}
		}
	}
	_ = cmd.RegisterFlagCompletionFunc("log-level", Fixed("debug", "info", "warn", "error"))
	_ = cmd.RegisterFlagCompletionFunc("roles", Fixed("server,scheduler", "server", "scheduler", "balancer"))
	_ = cmd.RegisterFlagCompletionFunc("log-format", Fixed("text", "json"))
	return flags
}

// Given returns the settings whose flags were typed, by key.
func (f SettingFlags) Given(cmd *cobra.Command) map[string]string {
	out := map[string]string{}
	for _, s := range config.Settings() {
		if p, ok := f[s.Key]; ok && (cmd.Flags().Changed(s.Flag) || s.Key == "cluster" && cmd.Flags().Changed("name")) {
			out[s.Key] = *p
		}
	}
	return out
}
