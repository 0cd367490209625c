package definitions

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/cli/skeleton"
	"signalbox.internal/node/internal/importer/openapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/generatorapi"
	"signalbox.internal/odb"
)

const importOpenAPILong = `Creates the HTTP connection NAME, and writes a typed TypeScript client for it to
the package in DIR. FILE is an OpenAPI 3.0, 3.1 or Swagger 2.0 document in
JSON or YAML, of up to 16 MiB. References to other documents are never loaded.

If DIR is missing or empty, it becomes a new package with an example service and
its test. Otherwise only the client is written. Importing again replaces the
client; an existing connection is never changed. Nothing is deployed.

Parts of the document that are invalid or unsupported cause warnings.`

// openAPIImport is one run of import openapi.
type openAPIImport struct {
	a                   *app
	name, url, security string
	allow               []string
	clientOnly          bool
}

func newImportOpenAPI(a *app) *cobra.Command {
	im := &openAPIImport{a: a}
	cmd := &cobra.Command{
		Use: "openapi FILE DIR", Short: "Create a connection and a typed client from an OpenAPI document",
		Long: importOpenAPILong,
		Example: `  signalbox import openapi carrier.yaml --name carrier shipping
  signalbox import openapi erp.json --name erp --url https://erp.example --security erp.key orders
  signalbox import openapi erp.json --name erp --client-only orders`,
		Args: command.Args(2, 2, "FILE DIR"),
		RunE: func(cmd *cobra.Command, given []string) error {
			return im.run(cmd.Context(), given[0], given[1])
		},
	}
	fl := cmd.Flags()
	fl.StringVar(&im.name, "name", "", "name of the connection (required)")
	fl.StringVar(&im.url, "url", "", "base URL of the API (default: the document's first absolute server URL)")
	fl.StringVar(&im.security, "security", "", "existing security definition that the connection authenticates with")
	fl.StringSliceVar(&im.allow, "allow", nil, "non-public network that the connection may access (repeatable)")
	fl.BoolVar(&im.clientOnly, "client-only", false, "write the files, but create no connection; requires no cluster")
	for _, flag := range []string{"url", "security", "allow"} {
		cmd.MarkFlagsMutuallyExclusive("client-only", flag)
	}
	return cmd
}

func (im *openAPIImport) run(ctx context.Context, file, dir string) error {
	if im.name = odb.CleanName(im.name); im.name == "" {
		return command.Usagef("--name is required: it names the connection that the client calls")
	}
	document, err := im.a.NewInput().Read(file)
	if err != nil {
		return err
	}
	generated, err := openapi.Generate(generatorapi.GenerateClientRequest{Name: im.name, Document: document})
	if err != nil {
		return err
	}
	isNew, err := checkClientTarget(dir, generated)
	if err != nil {
		return err
	}
	connection := "skipped"
	if !im.clientOnly {
		if connection, err = im.createConnection(ctx, generated.URL); err != nil {
			return err
		}
	}
	files, err := writeClient(dir, generated, isNew)
	if err != nil {
		return err
	}
	return im.show(generated, dir, files, connection)
}

// checkClientTarget reports whether dir is missing or empty. It fails if the client would
// replace a file that was not generated.
func checkClientTarget(dir string, generated generatorapi.GeneratedClient) (isNew bool, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, command.FileError(dir, err)
	}
	if len(entries) == 0 {
		if _, err := skeleton.NameOf(dir); err != nil {
			return false, command.Usagef("create package %s: %w", dir, err)
		}
		return true, nil
	}
	path := filepath.Join(dir, filepath.FromSlash(generated.Path))
	header, _, _ := strings.Cut(generated.Source, "\n")
	old, err := os.ReadFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return false, command.FileError(path, err)
	case !strings.HasPrefix(string(old), header):
		return false, odb.Errorf(odb.Conflict, "write", path, "the file exists and is not a generated client; rename it, or use another connection name")
	}
	return false, nil
}

// writeClient writes a client, and for a new package also its example. It returns the names of the files.
func writeClient(dir string, generated generatorapi.GeneratedClient, isNew bool) ([]string, error) {
	sources := map[string]string{}
	if isNew {
		sources = generated.Example
	}
	sources[generated.Path] = generated.Source
	return skeleton.Sources(dir, sources, isNew)
}

// createConnection returns "created", or "unchanged" if the connection exists.
func (im *openAPIImport) createConnection(ctx context.Context, documentURL string) (string, error) {
	c, err := im.a.Connect()
	if err != nil {
		return "", err
	}
	defer c.Close()
	existing, err := c.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "outgoing", Name: im.name})
	if err == nil {
		return "unchanged", im.checkExisting(existing)
	}
	if problem, ok := errors.AsType[*api.Problem](err); !ok || problem.Code != api.CodeNotFound {
		return "", err
	}
	if im.url = cmp.Or(im.url, documentURL); im.url == "" {
		return "", command.Usagef("the document has no absolute server URL; specify one with --url")
	}
	return "created", im.create(ctx, c)
}

func (im *openAPIImport) create(ctx context.Context, c *client.Client) error {
	spec, err := json.Marshal(struct {
		URL      string   `json:"url"`
		Security string   `json:"security,omitempty"`
		Allow    []string `json:"allow,omitempty"`
	}{im.url, im.security, im.allow})
	if err != nil {
		return fmt.Errorf("encode connection: %w", err)
	}
	written, err := c.Call(ctx, definitionapi.CreateDefinitionOp, definitionapi.CreateDefinitionInput{Kind: "outgoing", Body: definitionapi.CreateDefinition{Name: im.name, Spec: spec, Reason: "import from an OpenAPI document"}})
	im.a.warnProblems(written.Problems)
	return err
}

func (im *openAPIImport) checkExisting(existing odb.Definition) error {
	var spec struct{ Type string }
	if err := json.Unmarshal(existing.Spec, &spec); err != nil {
		return fmt.Errorf("read outgoing %s: %w", im.name, err)
	}
	if cmp.Or(spec.Type, "http") != "http" {
		return odb.Errorf(odb.Conflict, "create outgoing", im.name, "a connection of type %s has this name; choose another --name", spec.Type)
	}
	if im.url != "" || im.security != "" || len(im.allow) > 0 {
		im.a.Warn("outgoing %s already exists, so --url, --security and --allow are ignored; change it with signalbox set", im.name)
	}
	return nil
}

func (im *openAPIImport) show(generated generatorapi.GeneratedClient, dir string, files []string, connection string) error {
	for _, warning := range generated.Warnings {
		im.a.Warn("%s", warning)
	}
	result := map[string]any{
		"dir": dir, "files": files, "connection": connection, "operations": generated.Operations,
		"authentication": generated.Authentication, "warnings": generated.Warnings,
	}
	return im.a.Show(result, func(o *screen.Screen) {
		for _, name := range files {
			o.Line("%s", filepath.Join(dir, name))
		}
		o.Line("generated a client with %s", screen.Plural(len(generated.Operations), "operation"))
		if connection != "created" {
			return
		}
		o.Line("created outgoing %s for %s", im.name, im.url)
		if im.security == "" {
			for _, hint := range generated.Authentication {
				o.Line("to authenticate with %s", hint)
			}
		}
	})
}
