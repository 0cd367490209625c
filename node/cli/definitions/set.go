package definitions

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/deviceapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textfile"
)

const setLong = `Updates the given fields of a definition, or creates the definition if it does
not exist. Other fields are unchanged. With -f, the file replaces the entire
spec, and any field arguments are applied on top of it.

  field=value        string, number, true/false, duration (2s) or size (1MiB)
  list=a,b           replace the items of a list
  list=@FILE         replace them with the lines of a local file
  list+=a  list-=a   add or remove one item
  object.field=value set a nested field; map.NAME=value sets a map entry
  list.0.field=value set a field of a list element
  field:=JSON        any JSON value; field:=null resets the field to its default
  field=@FILE        contents of a local file; @- reads standard input
  field:='{"var":"NAME"}'  bind the field to a variable

The node encrypts a secret before storing it. A secret can also be a reference:

  password=-         prompt without echo (or read standard input)
  password=@FILE     contents of a local file
  password=env:NAME  environment variable on each node
  password=file:PATH file on each node
  password=cred:NAME systemd credential on each node (LoadCredential= in the unit)

"signalbox kinds KIND" lists the fields. A concurrent change by another user is
never overwritten: the command fails with a conflict (exit code 4).`

func newSet(a *app) *cobra.Command {
	var file, reason string
	var certificate bool
	cmd := &cobra.Command{
		Use: "set KIND NAME [field=value]...", Short: "Create or update a definition",
		Long: setLong,
		Example: `  signalbox set channel hello path=/hello service=hello.say
  signalbox set channel hello security=partners,internal rate_limit.requests=100
  signalbox set channel hello security-=internal timeout=5s
  signalbox set security partners type=basic username=acme password=-
  signalbox set outgoing erp type=http url=https://erp.example headers.X-Team=shop
  signalbox set channel hello -f hello.yaml --reason "as agreed with ACME"`,
		Args: command.Args(2, -1, "KIND and NAME"), ValidArgsFunction: a.completeSet,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			s := setter{a: a, c: c, in: a.NewInput(), kind: given[0], name: odb.CleanName(given[1]), file: file, reason: reason}
			if certificate {
				return s.runWithCertificate(ctx, given[2:])
			}
			return s.run(ctx, given[2:])
		}),
	}
	cmd.Flags().StringVarP(&file, "file", "f", "", "file containing the spec or the whole definition, or - for standard input")
	cmd.Flags().StringVarP(&reason, "reason", "m", "", "reason to record in the history")
	cmd.Flags().BoolVar(&certificate, "generate-certificate", false, "for an OPC UA connection: set opcua.certificate and opcua.key to a new self-signed pair")
	return cmd
}

// setter is one run of set.
type setter struct {
	a          *app
	c          *client.Client
	in         *command.Input
	kind, name string
	file       string
	reason     string
}

func (s *setter) key() string { return s.kind + "/" + s.name }

// runWithCertificate also sets a generated client certificate and its key.
func (s *setter) runWithCertificate(ctx context.Context, given []string) error {
	if s.kind != "outgoing" {
		return command.Usagef("set %s: --generate-certificate applies only to outgoing connections of type opcua", s.key())
	}
	pair, err := s.c.Call(ctx, deviceapi.GenerateClientCertificate, wire.Name{Name: s.name})
	if err != nil {
		return fmt.Errorf("generate a certificate for %s: %w", s.key(), err)
	}
	return s.run(ctx, append(given, "opcua.certificate="+pair.Certificate, "opcua.key:="+string(pair.Key)))
}

func (s *setter) run(ctx context.Context, given []string) error {
	if len(given) == 0 && s.file == "" {
		return command.Usagef("set %s: nothing to change; pass field=value or -f FILE", s.key()).Trying("signalbox kinds %s", s.kind)
	}
	var edits []edit
	for _, g := range given {
		e, err := parseEdit(g)
		if err != nil {
			return err
		}
		if s.kind == "outgoing" && e == (edit{"type", "=", "soap"}) {
			return command.Failf(command.ExitFailed, "set %s: a SOAP connection has the type http", s.key()).Trying("type=http url=URL soap.wsdl=@FILE")
		}
		edits = append(edits, e)
	}
	kind, err := s.c.Call(ctx, definitionapi.ShowKind, definitionapi.ShowKindInput{Kind: s.kind})
	if err != nil {
		return lookFor(fmt.Errorf("get kind %s: %w", s.kind, err), "")
	}
	d, err := s.current(ctx)
	if err != nil {
		return err
	}
	if d.Spec, err = s.spec(d, kind.Fields, edits); err != nil {
		return err
	}
	return s.write(ctx, d)
}

// current returns the definition as it is; version 0 when there is none.
func (s *setter) current(ctx context.Context) (odb.Definition, error) {
	d, err := s.c.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: s.kind, Name: s.name})
	if command.ExitCode(err) == command.ExitNotFound {
		return odb.Definition{Kind: s.kind, Name: s.name}, nil
	}
	if err != nil {
		return d, fmt.Errorf("get %s: %w", s.key(), err)
	}
	return d, nil
}

// spec returns what the spec shall be.
func (s *setter) spec(d odb.Definition, fields []odb.Field, edits []edit) (json.RawMessage, error) {
	raw := d.Spec
	if s.file != "" {
		var err error
		if raw, err = s.fileSpec(fields); err != nil {
			return nil, err
		}
	}
	if len(raw) == 0 {
		raw = json.RawMessage("{}")
	}
	tree, err := command.DecodeJSON(string(raw))
	spec, ok := tree.(map[string]any)
	if err != nil || !ok {
		return nil, command.Failf(command.ExitFailed, "set %s: the spec is not an object", s.key())
	}
	ed := editor{fields: fields, read: s.in.Read, secret: s.in.Secret, warn: s.warn}
	var faults []error
	for _, e := range edits {
		faults = append(faults, ed.apply(spec, e))
	}
	if err := errors.Join(faults...); err != nil {
		return nil, fmt.Errorf("set %s: %w", s.key(), err)
	}
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(spec); err != nil {
		return nil, fmt.Errorf("set %s: %w", s.key(), err)
	}
	return b.Bytes(), nil
}

// fileSpec reads a file that holds a spec, or a definition of this kind and name.
func (s *setter) fileSpec(fields []odb.Field) (json.RawMessage, error) {
	text, err := s.in.Read(s.file)
	if err != nil {
		return nil, err
	}
	docs, err := odb.ParseDocuments(s.file, []byte(text))
	if err == nil {
		switch {
		case len(docs) == 0:
			return nil, command.Usagef("read %s: no definitions found", s.file)
		case len(docs) != 1:
			return nil, command.Usagef("read %s: the file contains %s, but set accepts only one", s.file, screen.Plural(len(docs), "definition")).Trying("signalbox apply -f %s", screen.Quote(s.file))
		case docs[0].Kind != s.kind || odb.CleanName(docs[0].Name) != s.name:
			return nil, command.Usagef("read %s: the file defines %s/%s, not %s", s.file, docs[0].Kind, docs[0].Name, s.key()).Trying("signalbox apply -f %s", screen.Quote(s.file))
		}
		return docs[0].Spec, nil
	}
	bare, bareErr := command.YAMLToJSON(textfile.Lines(text))
	if bareErr != nil || looksLikeDocument(bare, fields) {
		return nil, err
	}
	return bare, nil
}

// looksLikeDocument reports whether an object was meant as a whole definition:
// it has a spec, and the kind has no field of that name.
func looksLikeDocument(raw json.RawMessage, fields []odb.Field) bool {
	var obj map[string]json.RawMessage
	if json.Unmarshal(raw, &obj) != nil {
		return true
	}
	if _, ok := obj["spec"]; !ok {
		return false
	}
	for _, f := range fields {
		if f.Name == "spec" {
			return false
		}
	}
	return true
}

func (s *setter) warn(text string) {
	s.a.Warn("%s", text)
}

func (s *setter) write(ctx context.Context, d odb.Definition) error {
	w, err := s.c.UpdateDefinition(ctx, d, s.reason)
	if err != nil {
		err = fmt.Errorf("set %s: %w", s.key(), err)
		if command.ExitCode(err) == command.ExitConflict {
			review := "the current version with signalbox get " + s.kind + " " + screen.Quote(s.name)
			if d.Version == 0 { // the definition may not exist
				review = "the existing definitions with signalbox list " + s.kind
			}
			return command.Failf(command.ExitConflict, "%w", err).Trying("review %s, then retry; nothing was changed", review)
		}
		if removals := removalsFor(err); removals != "" && d.Version > 0 {
			return command.Failf(command.ExitCode(err), "%w", err).Trying("to remove stored settings that no longer apply, add %s", removals)
		}
		return err
	}
	s.a.warnProblems(w.Problems)
	s.a.warnAll(w.Warnings)
	s.a.StateConsequences(w.Consequences, w.Warnings...)
	return s.a.Show(w, func(o *screen.Screen) {
		what := "unchanged"
		if w.Changed {
			what = screen.Pick(d.Version == 0, "created", "updated")
		}
		o.Line("%s %s %s (version %d, revision %d)", s.kind, screen.Clean(w.Name), what, w.Version, w.Revision)
	})
}

// removalsFor returns the edits that remove the fields that err rejects as inapplicable.
func removalsFor(err error) string {
	p, ok := errors.AsType[*api.Problem](err)
	if !ok {
		return ""
	}
	var edits []string
	for _, f := range p.Errors {
		if path, inSpec := strings.CutPrefix(f.Pointer, "/spec/"); inSpec && f.Inapplicable() {
			edits = append(edits, screen.Quote(strings.ReplaceAll(path, "/", ".")+":=null"))
		}
	}
	return strings.Join(edits, " ")
}

// warnProblems tells which of the changed definitions are not in force.
func (a *app) warnProblems(problems []odb.Problem) {
	for _, p := range problems {
		a.Warn("%s/%s is saved but not active: %s", p.Kind, screen.Clean(p.Name), screen.Clean(p.Reason))
	}
}

func (a *app) warnAll(warnings []string) {
	for _, w := range warnings {
		a.Warn("%s", screen.Clean(w))
	}
}

// completeSet completes KIND, NAME, then fields and their values.
func (a *app) completeSet(cmd *cobra.Command, given []string, typed string) ([]string, cobra.ShellCompDirective) {
	if len(given) < 2 {
		return a.CompleteDefinition(cmd, given, typed)
	}
	var kind definitionapi.Kind
	a.Ask(cmd, func(ctx context.Context, c *client.Client) ([]string, error) {
		var err error
		kind, err = c.Call(ctx, definitionapi.ShowKind, definitionapi.ShowKindInput{Kind: given[0]})
		return nil, err
	})
	field, _, hasValue := strings.Cut(typed, "=")
	for _, f := range kind.Fields {
		if hasValue && f.Name == field {
			return a.fieldValues(cmd, f), command.NoFiles
		}
	}
	return fieldWords("", kind.Fields), command.NoFiles | cobra.ShellCompDirectiveNoSpace
}

func fieldWords(prefix string, fields []odb.Field) []string {
	var words []string
	for _, f := range fields {
		if f.Type == odb.TypeObject {
			words = append(words, fieldWords(prefix+f.Name+".", f.Fields)...)
			continue
		}
		words = append(words, prefix+f.Name+screen.Pick(f.Type == odb.TypeMap, ".", "=")+"\t"+f.Title)
	}
	return words
}

func (a *app) fieldValues(cmd *cobra.Command, f odb.Field) []string {
	values := f.Enum
	switch {
	case f.Ref != "":
		values = a.DefinitionNames(cmd, f.Ref)
	case f.Type == odb.TypeBoolean:
		values = []string{"true", "false"}
	}
	var words []string
	for _, v := range values {
		words = append(words, f.Name+"="+v)
	}
	return words
}
