package nodes

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/deviceapi"
	"signalbox.internal/odb/shellword"
)

const (
	maxRegisterList     = 2 << 20
	maxChannelRegisters = 1000
)

func newRegistersImport(a *app) *cobra.Command {
	var skip bool
	cmd := &cobra.Command{
		Use: "import FILE [OPTION=VALUE...]", Short: "Convert a CSV or xlsx register list to channel settings",
		Long: `Prints modbus.registers and readings.values for the spec of a channel. If the file
is ambiguous, the error lists the options to add. The option numbering is required:
zero (addresses as written), one (register 1 is address 0) or modicon (40001 is holding:0).`,
		Example: `  signalbox registers import meter.xlsx numbering=modicon
  signalbox registers import meter.csv numbering=one table=input column.name=Label`,
		Args: command.Args(1, -1, "FILE"),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			in, err := registerImport(given[0], given[1:])
			if err != nil {
				return err
			}
			list, err := parseRegisterList(ctx, c, in, skip)
			if err = cmp.Or(err, missingOptions(list.Options)); err != nil {
				return err
			}
			if len(list.Ignored) > 0 {
				a.Warn("unused columns: %s", screen.Clean(strings.Join(list.Ignored, ", ")))
			}
			var valid []deviceapi.Register
			for _, r := range list.Rows {
				if r.Register == nil {
					a.Warn("row %d: %s", r.Row, screen.Clean(r.Error))
				} else {
					valid = append(valid, *r.Register)
				}
			}
			if len(valid) == 0 || len(valid) < len(list.Rows) && !skip {
				return command.Failf(command.ExitFailed, "%d of %d rows are valid; correct the others, or omit them with --skip-invalid", len(valid), len(list.Rows))
			}
			if len(valid) > maxChannelRegisters {
				a.Warn("the list has %d registers, but a channel can have at most %d; use only those that you need", len(valid), maxChannelRegisters)
			}
			return a.Show(valid, func(o *screen.Screen) { showRegisterSettings(o, valid) })
		}),
	}
	cmd.Flags().BoolVar(&skip, "skip-invalid", false, "report invalid rows, and convert the others")
	return cmd
}

// parseRegisterList treats repeated names as invalid rows if those are skipped, unless an option says otherwise.
func parseRegisterList(ctx context.Context, c *client.Client, in deviceapi.RegisterImport, skipInvalid bool) (deviceapi.RegisterList, error) {
	list, err := c.Call(ctx, deviceapi.ParseRegisterList, wire.WithBody(in))
	asks := slices.ContainsFunc(list.Options, func(o deviceapi.RegisterOption) bool { return o.Name == "duplicates" && o.Value == "" })
	if err != nil || !asks || !skipInvalid {
		return list, err
	}
	in.Options["duplicates"] = "first"
	return c.Call(ctx, deviceapi.ParseRegisterList, wire.WithBody(in))
}

func registerImport(name string, options []string) (deviceapi.RegisterImport, error) {
	in := deviceapi.RegisterImport{Options: map[string]string{}}
	for _, option := range options {
		key, value, ok := strings.Cut(option, "=")
		if !ok {
			return in, command.Usagef("%q must be OPTION=VALUE, such as numbering=one", option)
		}
		in.Options[key] = value
	}
	f, err := os.Open(name)
	if err != nil {
		return in, command.FileError(name, err)
	}
	defer f.Close() //nolint:errcheck // nothing was written
	if in.File, err = command.ReadAll(f, maxRegisterList); err != nil {
		return in, command.FileError(name, err)
	}
	return in, nil
}

func missingOptions(options []deviceapi.RegisterOption) error {
	var missing []string
	for _, o := range options {
		if o.Value == "" {
			missing = append(missing, screen.Clean(shellword.Quote(o.Name)+"="+strings.Join(o.Choices, "|")))
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return command.Usagef("the file can be read in several ways; add %s", strings.Join(missing, " and "))
}

func showRegisterSettings(o *screen.Screen, registers []deviceapi.Register) {
	o.Line("modbus:")
	o.Line("  registers:")
	for _, r := range registers {
		o.Line("    %q: %q", r.Name, r.Register)
	}
	converted := slices.DeleteFunc(slices.Clone(registers), func(r deviceapi.Register) bool { return r == deviceapi.Register{Name: r.Name, Register: r.Register} })
	if len(converted) > 0 {
		o.Line("readings:")
		o.Line("  values:")
	}
	for _, r := range converted {
		var missing string
		if r.Missing != "" {
			missing = ", missing: [" + strings.ReplaceAll(screen.Clean(r.Missing), " ", ", ") + "]"
		}
		o.Line("    %q: {scale: %s, offset: %s, unit: %q, deadband: %s%s}", r.Name, registerText(cmp.Or(r.Scale, 1)), registerText(r.Offset), r.Unit, registerText(r.Deadband), missing)
	}
}
