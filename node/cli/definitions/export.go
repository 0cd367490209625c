package definitions

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/odb"
)

func newExport(a *app) *cobra.Command {
	var project string
	var overwrite bool
	cmd := &cobra.Command{
		Use: "export [KIND | KIND/NAME]...", Short: "Export definitions as YAML, or a project",
		Long: `Prints all definitions, or the given kinds and definitions, to stdout as YAML
documents. Default values are omitted and secrets appear as references. With -o
json, the documents are printed as one array.

The output is deterministic and suitable for version control: repeated exports
are byte-identical, and "signalbox plan" reports no changes for an export.

With --project, definitions and packages are written to a folder that can be
applied to other clusters. It contains placeholders instead of secrets, and
neither variables nor the kinds that require the admin role. In an existing
folder, only unchanged files of an earlier export are replaced or deleted. With
KIND/NAME or package/NAME, only those and what they need are exported, and the
rest of the folder is left unchanged.`,
		Example: `  signalbox export > config.yaml
  signalbox export --project shop
  signalbox export --project shop channel/orders.create
  signalbox export channel security > edge.yaml
  signalbox export service/orders.create channel/orders.create
  signalbox export -o json | jq -r '.[] | select(.kind == "channel") | .spec.path'`,
		Args: command.Args(0, -1, "KIND or KIND/NAME"), ValidArgsFunction: a.CompleteKind(true),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, kinds []string) error {
			switch {
			case project != "" && slices.ContainsFunc(kinds, func(key string) bool { return !strings.Contains(key, "/") }):
				return command.Usagef("--project accepts KIND/NAME and package/NAME, but no KIND")
			case project != "":
				return a.exportProject(ctx, c, project, kinds, overwrite)
			case overwrite:
				return command.Usagef("--overwrite requires --project")
			}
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
	cmd.Flags().StringVar(&project, "project", "", "write definitions and packages to this folder")
	_ = cmd.MarkFlagDirname("project") // the flag exists
	cmd.Flags().BoolVar(&overwrite, "overwrite", false, "with --project, also replace files that were edited since the last export")
	return cmd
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
