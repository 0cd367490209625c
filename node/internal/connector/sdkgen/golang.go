package main

import (
	"cmp"
	"errors"
	"fmt"
	"go/format"
	"maps"
	"reflect"
	"slices"
	"strings"

	"signalbox.internal/node/internal/connector"
)

const (
	outputGoCalls = "node/sdk/operations.go"
	outputGoFakes = "node/sdk/sdktest/operations.go"
)

// goFiles collects the declarations of packages sdk and sdktest.
type goFiles struct {
	declared            map[string]reflect.Type // by their names in package sdk
	calls, types, fakes strings.Builder
	faults              []error
}

// goCall is an operation whose method is generated.
type goCall struct {
	op, verb, method string
	args             string  // name of its type; empty if the operation has no arguments
	durations        []field // arguments that are a time.Duration in Go and milliseconds in JSON
	result           reflect.Type
}

// generateGo returns the Go SDK's calls and fakes for the operations of each group, by verb.
func generateGo(groups map[string]map[string]connector.Operation) (map[string]string, error) {
	g := &goFiles{declared: map[string]reflect.Type{}}
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		if slices.Contains(written, group) {
			continue
		}
		var calls []goCall
		for _, verb := range slices.Sorted(maps.Keys(groups[group])) {
			op := groups[group][verb]
			if releasedMethods[group+"."+verb] == handwritten {
				g.declareReleased(group, op.Args, true)
				g.declareReleased(group, op.Result, false)
				continue
			}
			calls = append(calls, g.call(group, verb, op))
		}
		if releasedFakes[group].name != handwritten {
			g.fake(group, calls)
		}
	}
	return map[string]string{
		outputGoCalls: g.source("sdk", g.calls.String()+g.types.String()),
		outputGoFakes: g.source("sdktest", g.fakes.String()),
	}, errors.Join(g.faults...)
}

// call writes the method of Ctx for an operation.
func (g *goFiles) call(group, verb string, op connector.Operation) goCall {
	c := goCall{op: group + "." + verb, verb: title(verb)}
	c.method = cmp.Or(releasedMethods[c.op], goPrefix(group)+c.verb)
	params, fields, values := "connection string", "Connection string `json:\"connection\"`\n", "connection"
	if len(fieldsOf(op.Args)) > 0 {
		c.args = g.declare(group, op.Args, true)
		c.durations = slices.DeleteFunc(fieldsOf(op.Args), func(f field) bool { return !f.isDuration() })
		params, fields, values = params+", args "+c.args, fields+c.args+"\n", values+", args"
	}
	for _, f := range c.durations {
		fields += fmt.Sprintf("%s int64 `json:\"%s,omitempty\"`\n", f.Name, f.name)
		values += ", args." + f.durationName() + ".Milliseconds()"
	}
	in := fmt.Sprintf("%q, struct {\n%s}{%s}", c.op, fields, values)
	fmt.Fprintf(&g.calls, "\n%sfunc (c *Ctx) %s(%s) ", comment(c.method+" "+untitle(op.Help)+releasedNotes[c.op]), c.method, params)
	if op.Result.Kind() == reflect.Struct && op.Result.NumField() == 0 {
		fmt.Fprintf(&g.calls, "error {\nreturn c.Host(%s, nil)\n}\n", in)
		return c
	}
	c.result = op.Result
	fmt.Fprintf(&g.calls, "(result %s, err error) {\nerr = c.Host(%s, &result)\nreturn result, err\n}\n", g.typeOf(group, op.Result, false, ""), in)
	return c
}

// source returns a formatted file with the imports that its declarations need.
func (g *goFiles) source(pkg, declarations string) string {
	var code strings.Builder
	for line := range strings.Lines(declarations) {
		before, _, _ := strings.Cut(line, "//")
		code.WriteString(before)
	}
	var imports strings.Builder
	for _, i := range [][2]string{
		{"context.Context", `"context"`},
		{"json.RawMessage", `"encoding/json"`},
		{"json.Marshal", `"encoding/json"`},
		{"time.Duration", `"time"`},
		{"time.Time", `"time"`},
		{"hl7.Message", "\n" + `"signalbox.internal/node/library/hl7"`},
		{"sdk.", "\n" + `"signalbox.internal/node/sdk"`},
		{"service.Call", `"signalbox.internal/node/service"`},
	} {
		if strings.Contains(code.String(), i[0]) && !strings.Contains(imports.String(), i[1]) {
			imports.WriteString(i[1] + "\n")
		}
	}
	text, err := format.Source([]byte(notice + "\npackage " + pkg + "\n\nimport (\n" + imports.String() + ")\n" + declarations))
	if err != nil {
		g.faults = append(g.faults, fmt.Errorf("format package %s: %w", pkg, err))
	}
	return string(text)
}

// comment writes a text as lines of a comment.
func comment(text string) string {
	const width = 100
	var lines []string
	for word := range strings.FieldsSeq(text) {
		if len(lines) == 0 || len(lines[len(lines)-1])+len(word) >= width {
			lines = append(lines, "//")
		}
		lines[len(lines)-1] += " " + word
	}
	return strings.Join(append(lines, ""), "\n")
}

func goPrefix(group string) string { return cmp.Or(releasedPrefixes[group], title(group)) }

func untitle(text string) string {
	first := min(1, len(text))
	return strings.ToLower(text[:first]) + text[first:]
}
