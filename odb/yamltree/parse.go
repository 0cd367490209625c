// Package yamltree reads untrusted YAML as the values that the same data in JSON would give:
// maps, slices, strings, booleans, nil and [encoding/json.Number].
//
// Time and memory grow linearly with the text, whose size the caller limits. An error names its
// position and never quotes a value, which may be a secret.
package yamltree

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	"go.yaml.in/yaml/v4/plugin/loaderlimits"

	"signalbox.internal/odb/textfile"
)

// MaxDepth is the limit of nested lists and objects.
const MaxDepth = 50

// ErrTooDeep is the reason for rejecting a document that exceeds [MaxDepth].
var ErrTooDeep = fmt.Errorf("nesting exceeds %d levels", MaxDepth)

var limitDepth = yaml.WithPlugin(loaderlimits.New(loaderlimits.DepthFunc(func(depth int, _ *loaderlimits.DepthContext) error {
	if depth > MaxDepth {
		return ErrTooDeep
	}
	return nil
})))

// Error is the type of all errors that have a position.
type Error struct {
	Line, Column int // from 1
	Reason       string
}

// Error implements error.
func (e *Error) Error() string {
	return fmt.Sprintf("line %d, column %d: %s", e.Line, e.Column, e.Reason)
}

// Options say how a text is read.
type Options struct {
	Line int // the number of lines of the file before the text

	// Extended accepts merge keys, tags, and numbers such as 0x1F, 010 and 1_000.
	// It ignores all documents but the first.
	Extended bool
}

// Document is a parsed YAML document.
type Document struct {
	text    string
	root    *yaml.Node // nil if the document is empty
	options Options
	masked  bool
}

// Parse checks the syntax of a text that has one document. [Document.Value] checks the rest.
func Parse(text string, o Options) (*Document, error) {
	d := &Document{text: text, options: o}
	source := maskSpecial(text)
	for left := maxRepairs(text, o); ; left-- {
		err := d.load(source)
		if err == nil {
			return d, nil
		}
		e, isSyntax := errors.AsType[*yaml.LoadError](err)
		if !isSyntax {
			return nil, err
		}
		repaired := repair(source, e)
		if repaired == source || left == 0 {
			return nil, d.syntaxError(e)
		}
		source = repaired
	}
}

// load parses source, which is the text after masking and repairs.
func (d *Document) load(source string) error {
	d.root, d.masked = nil, source != d.text
	loader, err := yaml.NewLoader(strings.NewReader(source), limitDepth)
	if err != nil {
		return err
	}
	for d.root == nil || !d.options.Extended {
		var document yaml.Node
		switch err := loader.Load(&document); {
		case errors.Is(err, io.EOF):
			return nil
		case errors.As(err, new(*yaml.LoadError)):
			return err
		case err != nil:
			return fmt.Errorf("the document at line %d is not valid YAML", d.options.Line+1)
		case document.Content[0].Tag == "!!null":
		case d.root != nil:
			return d.errorAt(&document, "a second document starts here, but only one is allowed")
		default:
			d.root = document.Content[0]
		}
	}
	return nil
}

// ErrorAt returns an error at a top-level key. If there is no such key, it is at the
// start of the document, which must not be empty.
func (d *Document) ErrorAt(key, reason string) error {
	at, line := d.root, d.root.Line
	for pair := range slices.Chunk(d.root.Content, 2) {
		if d.root.Kind == yaml.MappingNode && pair[0].Value == key {
			at, line = pair[0], pair[1].Line
		}
	}
	return d.errorAt(at, "%s%s", reason, textfile.YAMLSpaceHint(d.text, line))
}

func (d *Document) errorAt(n *yaml.Node, format string, args ...any) error {
	return &Error{Line: d.options.Line + n.Line, Column: n.Column, Reason: fmt.Sprintf(format, args...)}
}

// syntaxError explains an error of the parser, and replaces its messages that quote the text.
func (d *Document) syntaxError(e *yaml.LoadError) error {
	at, reason := e.Mark, e.Message
	if e.Stage == yaml.ScannerStage && (strings.Contains(reason, "end of stream") || strings.Contains(reason, "expected ':'")) {
		at, reason = e.ContextMark, reason+" "+e.ContextMsg // the quote or key that is incomplete
	}
	switch advice := quoteAdvice(d.text, at.Line); {
	case advice != "":
		reason = "invalid YAML" + advice
	case e.Stage == yaml.ComposerStage:
		reason = "no anchor is defined before this alias; put quotes around a value that starts with *"
	case strings.HasSuffix(reason, "YAML tag"):
		reason = unsupportedTag
	case e.ContextMark.Line > 0 && e.ContextMark.Line < at.Line:
		reason += fmt.Sprintf(" %s that starts at line %d", e.ContextMsg, d.options.Line+e.ContextMark.Line)
	}
	reason += textfile.YAMLSpaceHint(d.text, at.Line)
	return &Error{Line: d.options.Line + at.Line, Column: at.Column, Reason: reason}
}

// unquoted matches values such as */5, *.csv and @daily, but not an alias such as *name.
var unquoted = regexp.MustCompile(`(?:: |- |\[|, ) *(?:(\*)(?:[^\w-]|$)|(@))`)

// quoteAdvice explains a value on a line that starts with a reserved character, or returns "".
func quoteAdvice(text string, line int) string {
	for l := range strings.Lines(text) {
		if line--; line != 0 {
			continue
		}
		if m := unquoted.FindStringSubmatchIndex(l); m != nil && !strings.ContainsAny(l[:m[1]], `"'#`) {
			return fmt.Sprintf("; a value cannot start with %c, so put the value in quotes", l[max(m[2], m[4])])
		}
	}
	return ""
}
