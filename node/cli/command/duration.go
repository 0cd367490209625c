package command

import (
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"signalbox.internal/odb/timetable"
)

// ExtendDurations makes every duration flag of a command and its subcommands accept the
// grammar of [timetable.ParseDuration].
func ExtendDurations(cmd *cobra.Command) {
	for _, flags := range []*pflag.FlagSet{cmd.Flags(), cmd.PersistentFlags()} {
		flags.VisitAll(func(f *pflag.Flag) {
			if f.Value.Type() == "duration" {
				f.Value = durationValue{f.Value}
			}
		})
	}
	for _, sub := range cmd.Commands() {
		ExtendDurations(sub)
	}
}

type durationValue struct{ pflag.Value }

// Set implements [pflag.Value]. Each command decides what a negative value means.
func (v durationValue) Set(text string) error {
	d, err := time.ParseDuration(text)
	if err != nil {
		d, err = timetable.ParseDuration(text)
	}
	if err != nil {
		return err
	}
	return v.Value.Set(d.String())
}
