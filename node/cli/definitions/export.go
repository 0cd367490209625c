package definitions

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/odb"
)

func newExport(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "export [KIND | KIND/NAME]...", Short: "Export definitions as YAML",
		Long: `Prints all definitions, or the given kinds and definitions, to stdout as YAML
documents. Default values are omitted and secrets appear as references. With -o
json, the documents are printed as one array.

The output is deterministic and suitable for version control: repeated exports
are byte-identical, and "signalbox plan" reports no changes for an export.`,
		Example: `  signalbox export > config.yaml
  signalbox export channel security > edge.yaml
  signalbox export service/orders.create channel/orders.create
  signalbox export -o json | jq -r '.[] | select(.kind == "channel") | .spec.path'`,
		Args: command.Args(0, -1, "KIND or KIND/NAME"), ValidArgsFunction: a.CompleteKind(true),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, kinds []string) error {
			text, err := c.Export(ctx, kinds...)
			if err != nil {
				return fmt.Errorf("export: %w", err)
			}
			if a.Flags.Output != command.OutputJSON {
				a.Out.Write(string(text))
				return a.Out.Err
			}
			docs, err := odb.ParseDocuments("export", text)
			if err != nil {
				return err
			}
			return a.Show(documentList(docs), nil)
		}),
	}
}

// document is a definition as export writes it in JSON.
type document struct {
	Kind string          `json:"kind"`
	Name string          `json:"name"`
	Spec json.RawMessage `json:"spec"`
}

func documentList(docs []odb.Document) []document {
	out := make([]document, len(docs))
	for i, d := range docs {
		out[i] = document{d.Kind, d.Name, d.Spec}
	}
	return out
}
