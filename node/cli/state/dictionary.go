package state

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/stateapi"
	"signalbox.internal/odb"
)

func newDictionary(a *app) *cobra.Command {
	return command.Parent(&cobra.Command{
		Use: "dictionary", Short: "Import, export and query code translation tables",
		Long: `A dictionary maps the codes of one system to those of another. Services query it
through ctx.dictionary. The table is part of the definition, so "signalbox
history", "diff" and "rollback" apply to it, and "signalbox delete dictionary
NAME" deletes it.`,
		Example: `  signalbox dictionary import countries countries.csv
  signalbox dictionary translate countries PL --from erp --to shop
  signalbox dictionary export countries > countries.csv`,
	}, newImport(a), newExport(a), newTranslate(a))
}

// names completes the name of a dictionary as the first argument.
func (a *app) names(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(given) > 0 {
		return nil, cobra.ShellCompDirectiveDefault // a file
	}
	return a.DefinitionNames(cmd, "dictionary"), command.NoFiles
}

func newImport(a *app) *cobra.Command {
	var in stateapi.ImportDictionary
	cmd := &cobra.Command{
		Use: "import NAME FILE", Short: "Create or replace a dictionary from a file",
		Long: `Creates a dictionary or replaces its table. FILE is a CSV file as saved by a
spreadsheet, a JSON array of objects, or - for standard input.

The first CSV row names the systems. Each following row gives one item's code in
each system, with an empty cell where a system has none. The maximum table size
is 1 MiB. Codes are text: numbers and dates are stored as they are written.

The apostrophe that "dictionary export" puts before a code such as =A1 is
removed, unless --raw is given.`,
		Example: `  signalbox dictionary import countries countries.csv --dry-run
  signalbox dictionary import countries countries.csv
  signalbox dictionary import cities cities.csv --charset windows-1250
  signalbox dictionary import articles articles.csv --skip 2 --delimiter ';'`,
		Args: command.Args(2, 2, "NAME FILE"), ValidArgsFunction: a.names,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			var err error
			if in.Table, err = a.file(given[1]); err != nil {
				return err
			}
			done, err := c.Call(ctx, stateapi.ImportDictionaryOp, wire.WithNameAndBody(given[0], in))
			if err != nil {
				return fmt.Errorf("import %s: %w", given[1], err)
			}
			for _, note := range done.Notes {
				a.Warn("%s", screen.Clean(note))
			}
			return a.Show(done, func(o *screen.Screen) {
				word := map[bool]string{true: "would have", false: "has"}[done.DryRun]
				o.Line("dictionary %s %s %s: %d added, %d removed", screen.Clean(done.Dictionary), word, screen.Plural(done.Lines, "row"), done.Added, done.Removed)
			})
		}),
	}
	cmd.Flags().StringVar(&in.Charset, "charset", "", "character set of the file (default: as declared by the file, otherwise UTF-8)")
	cmd.Flags().StringVar(&in.Delimiter, "delimiter", "", "field delimiter: one character or tab (default: detected)")
	cmd.Flags().StringVar(&in.Quote, "quote", "", "quote character, or none if quotes are ordinary text (default: detected)")
	cmd.Flags().IntVar(&in.Skip, "skip", 0, "number of lines above the header to ignore")
	cmd.Flags().BoolVar(&in.Raw, "raw", false, "keep an apostrophe before a code that looks like a formula")
	cmd.Flags().BoolVar(&in.DryRun, "dry-run", false, "show the changes without applying them")
	cmd.Flags().StringVar(&in.Reason, "reason", "", "reason to record in the history")
	return cmd
}

// maxFile is the largest file that fits into an import request as base64. It leaves room for a
// table of the maximum size in UTF-16.
const maxFile = 3<<20 - 4<<10

// file reads a file, or standard input, without decoding it.
func (a *app) file(name string) ([]byte, error) {
	in := a.Env.Stdin
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return nil, command.FileError(name, err)
		}
		defer f.Close() //nolint:errcheck // nothing was written
		in = f
	}
	raw, err := io.ReadAll(io.LimitReader(in, maxFile+1))
	if err != nil {
		return nil, command.FileError(name, err)
	}
	if len(raw) > maxFile {
		return nil, fmt.Errorf("import %s: the file is too large: a dictionary's table is limited to %s; use a database for larger mappings", name, screen.FormatBytes(odb.MaxDictionary))
	}
	return raw, nil
}

func newExport(a *app) *cobra.Command {
	var raw bool
	cmd := &cobra.Command{
		Use: "export NAME", Short: "Export a dictionary as CSV or JSON",
		Long: `Prints the table as comma-separated UTF-8 text or, with -o json, as an array of
objects.

In CSV, a code that a spreadsheet would evaluate as a formula, such as =A1 or
+49 30 1234, gets an apostrophe before it. "dictionary import" removes it again.
Use --raw if another program reads the file.`,
		Example: `  signalbox dictionary export countries > countries.csv
  signalbox dictionary export countries -o json`,
		Args: command.Args(1, 1, "NAME"), ValidArgsFunction: a.names,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			var text []byte
			var err error
			switch {
			case a.Flags.Output != command.OutputTable:
				text, err = c.Fetch(ctx, stateapi.ExportDictionary, stateapi.ExportDictionaryInput{Name: given[0], Format: "json"})
			case raw:
				text, err = c.Fetch(ctx, stateapi.ExportDictionary, stateapi.ExportDictionaryInput{Name: given[0], Raw: true})
			default:
				text, err = c.Fetch(ctx, stateapi.ExportDictionary, stateapi.ExportDictionaryInput{Name: given[0], Format: "csv"})
			}
			if err != nil {
				return fmt.Errorf("export dictionary %s: %w", given[0], err)
			}
			return a.WriteExport(text)
		}),
	}
	cmd.Flags().BoolVar(&raw, "raw", false, "do not mark codes that look like formulas as text")
	return cmd
}

func newTranslate(a *app) *cobra.Command {
	var from, to string
	cmd := &cobra.Command{
		Use: "translate NAME CODE --from SYSTEM --to SYSTEM", Short: "Translate a code from one system to another",
		Long: `Prints the target system's code, using the same lookup as services. If there is
no translation, the exit code is 3.`,
		Example: `  signalbox dictionary translate countries PL --from erp --to shop`,
		Args:    command.Args(2, 2, "NAME CODE"), ValidArgsFunction: a.names,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if from == "" || to == "" {
				return command.Usagef("--from and --to are required: the source and target systems")
			}
			found, err := c.Call(ctx, stateapi.Translate, stateapi.TranslateInput{Name: given[0], From: from, To: to, Code: given[1]})
			if err != nil {
				return fmt.Errorf("translate %s: %w", given[1], err)
			}
			return a.Show(found, func(o *screen.Screen) { o.Line("%s", screen.Clean(found.Code)) })
		}),
	}
	cmd.Flags().StringVar(&from, "from", "", "source system")
	cmd.Flags().StringVar(&to, "to", "", "target system")
	return cmd
}
