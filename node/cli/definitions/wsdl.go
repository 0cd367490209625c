package definitions

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/importer/soapclient"
	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/wire/generatorapi"
	"signalbox.internal/odb"
)

// wsdlSummary is the JSON output of the wsdl command.
type wsdlSummary struct {
	Port       string                       `json:"port"`
	Version    string                       `json:"version"`
	Address    string                       `json:"address"`
	Imports    []string                     `json:"imports"`
	Operations []generatorapi.WSDLOperation `json:"operations"`
	Warnings   []string                     `json:"warnings"`
}

func newWSDL(a *app) *cobra.Command {
	var port string
	var settings bool
	cmd := &cobra.Command{
		Use: "wsdl FILE", Short: "Check a WSDL file and list its operations",
		Long: `Reads a WSDL and the local files that it imports, lists the operations of one port
with the properties of their input and output, and names unsupported constructs.
A property is marked with ? if it is optional and with [] if it is an array.
The command needs no cluster and downloads nothing.

To upload a WSDL, use signalbox set with soap.wsdl=@FILE. For a definition file,
append the output of --settings to the definition.`,
		Example: `  signalbox wsdl orders.wsdl
  signalbox wsdl orders.wsdl --settings > soap.yaml`,
		Args: command.Args(1, 1, "FILE"),
		RunE: func(_ *cobra.Command, given []string) error {
			text, imports, err := readWSDL(given[0], func(text string) { a.Warn("%s", text) })
			if err != nil {
				return err
			}
			s, err := wsdl.Load(wsdl.Source{WSDL: text, Imports: imports, Port: port})
			if err != nil {
				return odb.Errorf(odb.Invalid, "read", given[0], "%w", err)
			}
			for _, warning := range s.Warnings {
				a.Warn("%s", screen.Clean(warning))
			}
			if settings {
				_, err := fmt.Fprint(a.Env.Stdout, wsdlSettings(text, imports, port))
				return err
			}
			summary := summarize(s, imports)
			return a.Show(summary, summary.show)
		},
	}
	cmd.Flags().StringVar(&port, "port", "", "WSDL port or binding (default: the first one)")
	cmd.Flags().BoolVar(&settings, "settings", false, "print the soap settings as YAML for a definition file")
	return cmd
}

func summarize(s *wsdl.Service, imports []odb.WSDLImport) wsdlSummary {
	out := wsdlSummary{Port: s.Port, Version: s.Version, Address: s.Address, Imports: []string{}, Warnings: append([]string{}, s.Warnings...)}
	for _, doc := range imports {
		out.Imports = append(out.Imports, doc.Location)
	}
	out.Operations = soapclient.Operations(s)
	return out
}

func (s wsdlSummary) show(o *screen.Screen) {
	o.Line("%s", screen.Clean(strings.TrimSpace("Port "+s.Port+" (SOAP "+s.Version+") "+s.Address)))
	for _, location := range s.Imports {
		o.Line("Imports %s", screen.Clean(location))
	}
	for _, op := range s.Operations {
		signature := "(" + strings.Join(op.Input, ", ") + ") -> (" + strings.Join(op.Output, ", ") + ")"
		switch {
		case op.Unsupported != "":
			signature = " is unavailable"
		case op.Output == nil:
			signature = "(" + strings.Join(op.Input, ", ") + "), one-way"
		}
		o.Line("  %s", screen.Clean(op.Name+signature))
	}
}

// wsdlSettings returns the soap object, indented as a field of a definition's spec.
func wsdlSettings(text string, imports []odb.WSDLImport, port string) string {
	block := func(indent, text string) string {
		if strings.ContainsFunc(text, func(r rune) bool { return r != '\n' && r != '\t' && !strconv.IsGraphic(r) }) {
			return strconv.Quote(text) + "\n" // a YAML block cannot contain such characters
		}
		return "|-\n" + indent + strings.ReplaceAll(text, "\n", "\n"+indent) + "\n"
	}
	var b strings.Builder
	b.WriteString("  soap:\n")
	if port != "" {
		b.WriteString("    port: " + strconv.Quote(port) + "\n")
	}
	b.WriteString("    wsdl: " + block("      ", text))
	if len(imports) > 0 {
		b.WriteString("    imports:\n")
	}
	for _, doc := range imports {
		b.WriteString("      - location: " + strconv.Quote(doc.Location) + "\n        content: " + block("          ", doc.Content))
	}
	return b.String()
}
