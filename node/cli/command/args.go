package command

import (
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/screen"
	"signalbox.internal/odb"
)

// Args checks the number of arguments and names those that are missing. usage
// is the part of the command's use line that tells them.
func Args(least, most int, usage string) cobra.PositionalArgs {
	return func(_ *cobra.Command, given []string) error {
		switch {
		case len(given) < least:
			return Usagef("expected %s, got %s", usage, screen.Pick(len(given) == 0, "no arguments", screen.Plural(len(given), "argument")))
		case most >= 0 && len(given) > most:
			return Usagef("unexpected argument %q; %s", given[most], screen.Pick(usage == "", "this command takes no arguments", "expected only "+usage))
		}
		return nil
	}
}

// NoArgs is for commands without arguments.
func NoArgs(_ *cobra.Command, given []string) error {
	if len(given) > 0 {
		return Usagef("unexpected argument %q; this command takes no arguments", given[0])
	}
	return nil
}

// NeedsNoChild marks a command that works without one of those below it.
const NeedsNoChild = "needs no child"

// Alone lets a parent do something of its own when no command below it is given.
func Alone(c *cobra.Command, run func(*cobra.Command, []string) error) *cobra.Command {
	refuse := c.RunE
	c.Annotations = map[string]string{NeedsNoChild: "yes"}
	c.RunE = func(cmd *cobra.Command, given []string) error {
		if len(given) > 0 {
			return refuse(cmd, given)
		}
		return run(cmd, given)
	}
	return c
}

// Parent is a command that only has commands below it.
func Parent(c *cobra.Command, children ...*cobra.Command) *cobra.Command {
	c.AddCommand(children...)
	c.RunE = func(cmd *cobra.Command, given []string) error {
		var names []string
		for _, child := range children {
			names = append(names, child.Name())
		}
		choice := strings.Join(names, ", ")
		if len(given) == 0 {
			return Usagef("%s requires a subcommand: %s", cmd.CommandPath(), choice).Trying("%s --help", cmd.CommandPath())
		}
		near := odb.Nearest(given[0], names)
		if near != "" {
			return Usagef("unknown command %q for %s", given[0], cmd.CommandPath()).Trying("%s %s", cmd.CommandPath(), near)
		}
		return Usagef("unknown command %q for %s; available commands: %s", given[0], cmd.CommandPath(), choice)
	}
	return c
}
