package definitions

import (
	"context"
	"path/filepath"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/importer/soapclient"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/odb"
)

func newImportWSDL(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "wsdl CONNECTION DIR", Short: "Generate a typed client from the WSDL of a SOAP connection",
		Long: `Writes a typed TypeScript client for the WSDL of an outgoing connection to the
package in DIR. Upload the WSDL first, with signalbox set and soap.wsdl=@FILE.

If DIR is missing or empty, it becomes a new package with an example service and
its test. Otherwise only the client is written. Importing again replaces the
client. Nothing is deployed, and the connection is not changed.`,
		Example: `  signalbox set outgoing erp url=https://erp.example.com/stock soap.wsdl=@stock.wsdl
  signalbox import wsdl erp stock`,
		Args: command.Args(2, 2, "CONNECTION DIR"),
		RunE: func(cmd *cobra.Command, given []string) error {
			return a.importWSDL(cmd.Context(), odb.CleanName(given[0]), given[1])
		},
	}
}

func (a *app) importWSDL(ctx context.Context, name, dir string) error {
	c, err := a.Connect()
	if err != nil {
		return err
	}
	defer c.Close()
	connection, err := c.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "outgoing", Name: name})
	if err != nil {
		return err
	}
	generated, err := soapclient.Generate(connection)
	if err != nil {
		return err
	}
	isNew, err := checkClientTarget(dir, generated)
	if err != nil {
		return err
	}
	files, err := writeClient(dir, generated, isNew)
	if err != nil {
		return err
	}
	for _, warning := range generated.Warnings {
		a.Warn("%s", warning)
	}
	return a.Show(map[string]any{"dir": dir, "files": files, "operations": generated.Operations, "warnings": generated.Warnings}, func(o *screen.Screen) {
		for _, name := range files {
			o.Line("%s", filepath.Join(dir, name))
		}
		o.Line("generated a client with %s", screen.Plural(len(generated.Operations), "operation"))
	})
}
