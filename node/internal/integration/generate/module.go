package generate

import (
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/service"
)

const sdkModule = `"@signalbox/sdk/integration"`

// integrationTemplate imports the integration, so that a node which cannot compile the model rejects the package. The
// bundler would take a missing re-export for a type, and omit it.
const integrationTemplate = `// The node compiles integration.yaml whenever it loads this package.
// Model: %s
%simport { integration as model } from "../integration.yaml";

export const integration = model;
`

const queueExports = "export { %s } from \"../integration.yaml\";\n"

// queueDeclaration gives a queue its type. The SDK declares only the exports that every model has.
const queueDeclaration = "  export const %s: import(%s).Queue;\n"

// integrationCode returns [IntegrationFile]. Its stamp depends on the description, so that it shows whether the model
// has changed since.
func (g *generator) integrationCode(description string) string {
	code := fmt.Sprintf(integrationTemplate, checksum(description), inputComment(g.m.Source))
	if len(g.queues) == 0 {
		return code
	}
	code += fmt.Sprintf(queueExports, strings.Join(g.queueConstants(), ", "))
	declarations := mapped(g.queues, func(q queue) string { return fmt.Sprintf(queueDeclaration, q.constant, sdkModule) })
	return code + "\ndeclare module \"../integration.yaml\" {\n" + strings.Join(declarations, "") + "}\n"
}

func (g *generator) queueConstants() []string {
	return mapped(g.queues, func(q queue) string { return q.constant })
}

// inputComment returns the line with the settings on which the channel depends, or "" if the source fetches its records.
func inputComment(s model.Source) string {
	if s.Query != nil || s.Request != nil {
		return ""
	}
	return fmt.Sprintf("// Input: { format: %s, charset: %s, attachments: %s }\n", quote(s.Format), quote(s.Charset), quote(s.Attachments))
}

// script is an expression of the model.
type script struct {
	at, code string
	isPerRun bool
}

// expressionTemplate rejects the record for the errors that its values can cause. A retry would repeat them.
// It is not indented, because that would change a template literal with several lines.
const expressionTemplate = `(%s, meta: Data): Data => {
  try {
    return (
      %s
    );
  } catch (error) {
    const causedByRecord = [TypeError, RangeError, SyntaxError, URIError].some((type) => error instanceof type);
    throw causedByRecord ? new Invalid(%s + error) : error;
  }
},
`

func (s script) String() string {
	parameters := "record: Data, item: Data"
	if s.isPerRun {
		parameters = "_record: Data, _item: Data"
	}
	return fmt.Sprintf(expressionTemplate, parameters, s.code, quote(s.at+": "))
}

// moduleCode returns [Result.Module].
func (g *generator) moduleCode(description string) string {
	statements := []string{
		"import { compiled, type Data, Invalid } from " + sdkModule + ";",
		"const program = compiled(" + quote(description) + ", [\n" + strings.Join(mapped(g.scripts, script.String), "") + "]);",
		exportWithUses("integration", "program.integration", g.uses),
	}
	for i, q := range g.queues {
		statements = append(statements, exportWithUses(q.constant, fmt.Sprintf("program.queues[%d]!", i), q.uses))
	}
	return strings.Join(statements, "\n\n") + "\n"
}

// exportWithUses adds a function that never runs. Promotion and the flow map find dependencies by its calls.
func exportWithUses(name, part string, uses []service.Use) string {
	return fmt.Sprintf("export const %s = Object.assign(%s, { uses: (ctx) => %s });", name, part, array(mapped(uses, useCode)))
}

// The kinds of [service.Use] that are neither a connection nor a topic.
const (
	useDictionary = "dictionary"
	usePGPKey     = "security"
)

func useCode(use service.Use) string {
	name := quote(use.Name)
	switch use.Kind {
	case service.UseTopic:
		return "ctx.publish(" + name + ", null)"
	case useDictionary:
		return "ctx.dictionary(" + name + ")"
	case usePGPKey:
		return "{ pgp: { encrypt: [" + name + "] } }"
	}
	return "ctx.conn." + use.Kind + "(" + name + ")"
}

// dependOn notes what the current service uses.
func (g *generator) dependOn(kind, name string) {
	if use := (service.Use{Kind: kind, Name: name}); name != "" && !slices.Contains(g.uses, use) {
		g.uses = append(g.uses, use)
	}
}
