package nodes

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/deviceapi"
)

func newRegisters(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "registers", Short: "Read Modbus registers, or import a register list",
		Long:    "Helps to set up a Modbus channel. These commands change nothing.",
		Example: "  signalbox registers read meters holding:0",
		Args:    command.Args(0, 0, ""),
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newRegistersRead(a), newRegistersImport(a))
	return cmd
}

func newRegistersRead(a *app) *cobra.Command {
	var q deviceapi.RegisterQuery
	var scale, offset float64
	var missing []string
	cmd := &cobra.Command{
		Use: "read CONNECTION REGISTER...", Short: "Read Modbus registers once",
		Long: `A register is TABLE:ADDRESS[:TYPE[:ORDER]]. A number of 32 or 64 bits is shown in
every byte order. If a register cannot be read, the exit code is 1.`,
		Example: "  signalbox registers read meters input:0:float32 holding:8 --unit 2",
		Args:    command.Args(2, -1, "CONNECTION REGISTER..."),
		ValidArgsFunction: func(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(given) > 0 {
				return nil, command.NoFiles
			}
			return a.DefinitionNames(cmd, "outgoing"), command.NoFiles
		},
	}
	cmd.RunE = a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
		if scale == 0 || q.Unit == 0 && cmd.Flags().Changed("unit") {
			return command.Usagef("--scale and --unit must not be 0; omit them to use their defaults")
		}
		for _, register := range given[1:] {
			q.Registers = append(q.Registers, deviceapi.Register{Name: register, Register: register, Scale: scale, Offset: offset, Missing: strings.Join(missing, " ")})
		}
		values, err := c.Call(ctx, deviceapi.ReadRegisters, wire.WithNameAndBody(given[0], q))
		if err == nil {
			err = a.Show(values, func(o *screen.Screen) { showRegisters(o, values.Items) })
		}
		for _, v := range values.Items {
			if v.NoValue {
				a.Note("%s", screen.Clean(v.Error))
			} else if err == nil && v.Error != "" {
				err = command.Failf(command.ExitFailed, "cannot read %s: %s", screen.Clean(v.Name), screen.Clean(v.Error))
			}
		}
		return err
	})
	cmd.Flags().IntVar(&q.Unit, "unit", 0, "unit ID; default: that of the connection")
	cmd.Flags().StringVar(&q.Node, "node", "", "the node that reads; a serial connection always uses its own")
	cmd.Flags().Float64Var(&scale, "scale", 1, "multiply each value by this factor")
	cmd.Flags().Float64Var(&offset, "offset", 0, "add this to each scaled value")
	cmd.Flags().StringSliceVar(&missing, "missing", nil, "raw numbers that mean \"no value\", such as 0x8000")
	return cmd
}

func showRegisters(o *screen.Screen, values []deviceapi.RegisterValue) {
	var rows [][]screen.Cell
	for _, v := range values {
		var orders []string
		for _, order := range slices.Sorted(maps.Keys(v.Orders)) {
			orders = append(orders, order+"="+registerText(v.Orders[order]))
		}
		words := strings.Trim(fmt.Sprintf("%04X", v.Words), "[]")
		rows = append(rows, screen.Row(v.Name, registerText(v.Value), screen.OrDash(words), screen.OrDash(strings.Join(orders, " "))))
	}
	o.Table([]string{"REGISTER", "VALUE", "RAW", "BYTE ORDERS"}, rows)
}

func registerText(value any) string {
	switch v := value.(type) {
	case nil:
		return "-"
	case float64:
		if plain := strconv.FormatFloat(v, 'f', -1, 64); len(plain) <= 20 {
			return plain
		}
	}
	return screen.Clean(fmt.Sprint(value))
}

func newSerialPorts(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "serial-ports NODE", Short: "List the serial ports of a node",
		Long:    "Lists the values for modbus.serial.device. No port is opened.",
		Example: "  signalbox serial-ports edge-1",
		Args:    command.Args(1, 1, "NODE"),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			ports, err := c.List(ctx, deviceapi.ListSerialPorts, wire.Name{Name: given[0]})
			if err != nil {
				return err
			}
			if len(ports) == 0 {
				a.Warn("no serial ports; plug in the adapter, and check that the node has access to it")
			}
			return a.Show(ports, func(o *screen.Screen) {
				for _, port := range ports {
					o.Line("%s", screen.Clean(port))
				}
			})
		}),
	}
}
