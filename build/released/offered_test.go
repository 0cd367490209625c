package released_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/cli"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
)

// lines returns the lines of a release's file.
func lines(t *testing.T, release, name string) []string {
	t.Helper()
	f, err := os.Open(filepath.Join(release, name))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close() //nolint:errcheck // only read
	var out []string
	for s := bufio.NewScanner(f); s.Scan(); {
		out = append(out, s.Text())
	}
	return out
}

// signalbox runs a command in this process.
func signalbox(t *testing.T, args ...string) (string, int) {
	t.Helper()
	var out strings.Builder
	code := cli.Main(t.Context(), cli.Env{Args: args, Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out})
	return out.String(), code
}

var flagName = regexp.MustCompile(`--[a-z][\w-]*`)

// TestCommands: every released command and flag is there.
func TestCommands(t *testing.T) {
	t.Parallel()
	for _, line := range lines(t, lastRelease, "commands.txt") {
		command, flags, _ := strings.Cut(line, " |")
		help, code := signalbox(t, append(strings.Fields(command)[1:], "--help")...)
		if _, usage, _ := strings.Cut(help, "Usage:"); code != 0 || !strings.Contains(usage, command) {
			t.Errorf("the command %s is gone (exit code %d)", command, code)
			continue
		}
		have := flagName.FindAllString(help, -1)
		for _, flag := range flagName.FindAllString(flags, -1) {
			if !slices.Contains(have, flag) {
				t.Errorf("the flag %s of %s is gone", flag, command)
			}
		}
	}
}

// TestKindsAndRoutes checks every released field of a kind, route and field of a response.
func TestKindsAndRoutes(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	openAPI, err := n.API.Fetch(t.Context(), statusapi.OpenAPI, wire.None{})
	if err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(lastRelease, "kind-*.json"))
	if err != nil || len(files) == 0 {
		t.Errorf("%s has no kinds: %v", lastRelease, err)
	}
	for _, file := range files {
		kind := strings.TrimSuffix(strings.TrimPrefix(filepath.Base(file), "kind-"), ".json")
		text, code := signalbox(t, "kinds", kind, "-o", "json", "--url", n.Control, "--ca", n.CA, "--token", n.Token)
		if code != 0 {
			t.Errorf("kinds %s: %s", kind, text)
			continue
		}
		c := comparison{old: read(t, file), now: parse(t, text)}
		c.kind(kind)
		c.report(t)
	}
	c := comparison{old: read(t, filepath.Join(lastRelease, "openapi.json")), now: parse(t, string(openAPI))}
	c.routes()
	c.report(t)
}

type object = map[string]any

func parse(t *testing.T, text string) object {
	t.Helper()
	var v object
	if err := json.Unmarshal([]byte(text), &v); err != nil {
		t.Fatalf("%v in %.200s", err, text)
	}
	return v
}

func read(t *testing.T, file string) object {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return parse(t, string(text))
}

// comparison finds what an old document of schemas has and a new one lacks.
type comparison struct {
	old, now object
	sent     bool            // clients send what is described; else they read it
	seen     map[string]bool // shared schemas that were compared
	faults   []string
}

func (c *comparison) report(t *testing.T) {
	t.Helper()
	for _, f := range c.faults {
		t.Error(f)
	}
}

func (c *comparison) fault(format string, args ...any) {
	c.faults = append(c.faults, fmt.Sprintf(format, args...))
}

// at returns the object at a path of keys; nil when there is none.
func at(v any, path ...string) object {
	for _, key := range path {
		o, _ := v.(object)
		v = o[key]
	}
	o, _ := v.(object)
	return o
}

// kind compares two outputs of "signalbox kinds NAME -o json".
func (c *comparison) kind(name string) {
	if len(at(c.old, "schema", "properties")) == 0 {
		c.fault("the released kind %s has no fields", name)
	}
	c.sent, c.seen = true, map[string]bool{}
	c.schema("kind "+name, at(c.old, "schema"), at(c.now, "schema"))
}

// routes compares the operations of two OpenAPI documents.
func (c *comparison) routes() {
	for path, operations := range at(c.old, "paths") {
		for method := range operations.(object) {
			name := strings.ToUpper(method) + " " + path
			was, is := at(operations, method), at(c.now, "paths", path, method)
			if is == nil {
				c.fault("the route %s is gone", name)
				continue
			}
			c.parameters(name, was, is)
			c.sent, c.seen = true, map[string]bool{}
			c.contents(name+", body", at(was, "requestBody"), at(is, "requestBody"))
			c.sent, c.seen = false, map[string]bool{}
			for status := range at(was, "responses") {
				if at(is, "responses", status) == nil && status < "400" {
					c.fault("%s no longer answers %s", name, status)
					continue
				}
				c.contents(name+", answer "+status, at(was, "responses", status), at(is, "responses", status))
			}
		}
	}
}

func (c *comparison) parameters(name string, was, is object) {
	have := map[string]bool{}
	list, _ := is["parameters"].([]any)
	for _, p := range list {
		have[fmt.Sprint(at(p)["in"], " ", at(p)["name"])] = true
	}
	list, _ = was["parameters"].([]any)
	for _, p := range list {
		if key := fmt.Sprint(at(p)["in"], " ", at(p)["name"]); !have[key] {
			c.fault("%s no longer takes the parameter %s", name, key)
		}
	}
}

func (c *comparison) contents(name string, was, is object) {
	for mediaType, content := range at(was, "content") {
		now := at(is, "content", mediaType)
		if now == nil && is != nil {
			c.fault("%s is no longer %s", name, mediaType)
		}
		if now != nil {
			c.schema(name, at(content, "schema"), at(now, "schema"))
		}
	}
}

// schema compares two schemas: no field, no value and no promise may be gone.
func (c *comparison) schema(name string, was, is object) {
	if ref, ok := was["$ref"].(string); ok {
		if c.seen[ref] {
			return
		}
		c.seen[ref] = true
		was = c.resolve(c.old, was)
	}
	is = c.resolve(c.now, is)
	if was == nil || is == nil {
		if was != nil {
			c.fault("%s is gone", name)
		}
		return
	}
	if a, b := was["type"], is["type"]; a != nil && b != nil && fmt.Sprint(a) != fmt.Sprint(b) {
		c.fault("%s was of type %v and is of type %v", name, a, b)
	}
	if values, _ := is["enum"].([]any); values != nil {
		for _, v := range asList(was["enum"]) {
			if !slices.Contains(values, v) && c.sent {
				c.fault("%s no longer takes %v", name, v)
			}
		}
	}
	c.required(name, requiredByDefault(was), slices.Concat(requiredByDefault(is), requiredWithReleasedValues(was, is)))
	for field, s := range at(was, "properties") {
		now, there := at(is, "properties")[field]
		if !there && !isRemoved(name+"."+field) {
			c.fault("%s: the field %s is gone", name, field)
		}
		if at(s) != nil && at(now) != nil { // else it may be anything
			c.schema(name+"."+field, at(s), at(now))
		}
	}
	for _, inner := range []string{"items", "additionalProperties"} {
		if at(was, inner) != nil {
			c.schema(name+"[]", at(was, inner), at(is, inner))
		}
	}
	c.alternatives(name, was, is)
	c.variants(name, was, is)
}

// alternatives requires a compatible "anyOf" alternative for each released one.
func (c *comparison) alternatives(name string, was, is object) {
	current := asList(is["anyOf"])
	if len(current) == 0 {
		current = []any{is}
	}
	for _, old := range asList(was["anyOf"]) {
		var closest []string // the shortest list of differences
		for i, now := range current {
			trial := comparison{old: c.old, now: c.now, sent: c.sent, seen: maps.Clone(c.seen)}
			trial.schema(name, at(old), at(now))
			if i == 0 || len(trial.faults) < len(closest) {
				closest = trial.faults
			}
			if len(closest) == 0 {
				break
			}
		}
		c.faults = append(c.faults, closest...)
	}
}

// variants compares the rules that depend on a field's value, such as a channel's transport.
// A released variant must not require a new field or forbid one that it allowed.
func (c *comparison) variants(name string, was, is object) {
	for _, rule := range asList(was["allOf"]) {
		condition := at(rule, "if", "properties")
		old, _ := variantOf(was, condition)
		now, found := variantOf(is, condition)
		if !found {
			continue
		}
		variant := fmt.Sprintf("%s with %v", name, condition)
		c.required(variant, old.required, slices.Concat(now.required, requiredWithReleasedValues(was, is)))
		for field := range at(was, "properties") {
			if now.forbidden[field] && !old.forbidden[field] {
				c.fault("%s: the field %s is no longer allowed", variant, field)
			}
		}
	}
}

// variantRules are the rules of a schema under one condition.
type variantRules struct {
	required  []any
	forbidden map[string]bool
}

// variantOf combines all rules with a condition, and reports whether there are any.
func variantOf(schema, condition object) (rules variantRules, found bool) {
	rules = variantRules{required: asList(schema["required"]), forbidden: map[string]bool{}}
	for _, rule := range asList(schema["allOf"]) {
		if !reflect.DeepEqual(condition, at(rule, "if", "properties")) {
			continue
		}
		found = true
		rules.required = slices.Concat(rules.required, asList(at(rule, "then")["required"]))
		for field, allowed := range at(rule, "then", "properties") {
			if allowed == false {
				rules.forbidden[field] = true
			}
		}
	}
	return rules, found
}

// required: what clients send gets no new duty; what they read keeps what was promised.
func (c *comparison) required(name string, was, is []any) {
	if c.sent {
		was, is = is, was
	}
	for _, field := range was {
		if slices.Contains(is, field) {
			continue
		}
		if c.sent {
			c.fault("%s: the field %v has become required", name, field)
		} else {
			c.fault("%s: the field %v is no longer always there", name, field)
		}
	}
}

// requiredByDefault returns the required fields of a schema and of its default variants, which
// are those that apply when the field in their condition is absent.
func requiredByDefault(schema object) []any {
	required := asList(schema["required"])
	for _, variant := range asList(schema["allOf"]) {
		if at(variant, "if")["required"] == nil {
			required = slices.Concat(required, asList(at(variant, "then")["required"]))
		}
	}
	return required
}

func asList(v any) []any {
	list, _ := v.([]any)
	return list
}

// resolve follows a reference within a document.
func (c *comparison) resolve(document, s object) object {
	for {
		ref, ok := s["$ref"].(string)
		if !ok {
			return s
		}
		s = at(document, strings.Split(strings.TrimPrefix(ref, "#/"), "/")...)
	}
}

// TestComparison: what is gone is found.
func TestComparison(t *testing.T) {
	t.Parallel()
	const document = `{"components":{"schemas":{"A":{"type":"object","required":["x"],"properties":{"x":{"type":"string","enum":["a","b"]},"y":{"items":{"$ref":"#/components/schemas/A"}}}}}},
"paths":{"/a":{"post":{"parameters":[{"in":"query","name":"q"}],"requestBody":{"content":{"application/json":{"schema":{"$ref":"#/components/schemas/A"}}}},"responses":{"200":{"content":{"application/json":{"schema":{"$ref":"#/components/schemas/A"}}}}}}}}}`
	for change, want := range map[string]string{
		"":                                  "",
		`"post"` + "→" + `"put"`:            "the route POST /a is gone",
		`"name":"q"` + "→" + `"name":"r"`:   "POST /a no longer takes the parameter query q",
		`"enum":["a","b"]→"enum":["a","c"]`: "POST /a, body.x no longer takes b",
		`"required":["x"]→"required":["x","y"]`:                  "POST /a, body: the field y has become required",
		`"required":["x"]→"required":[]`:                         "POST /a, answer 200: the field x is no longer always there",
		`"type":"string"→"type":"integer"`:                       "POST /a, body.x was of type string and is of type integer",
		`"y":{"items":{"$ref":"#/components/schemas/A"}}→"z":{}`: "POST /a, body: the field y is gone",
	} {
		from, to, _ := strings.Cut(change, "→")
		c := comparison{old: parse(t, document), now: parse(t, strings.Replace(document, from, to, 1))}
		c.routes()
		if got := strings.Join(c.faults, "\n"); !strings.Contains(got, want) || (want == "") != (got == "") {
			t.Errorf("%s: %q, want %q", change, got, want)
		}
	}
}

// TestKindComparison checks that breaking edits to a released kind are reported.
func TestKindComparison(t *testing.T) {
	t.Parallel()
	const file = lastRelease + "/kind-security.json"
	basic := func(schema object) object { return at(asList(schema["allOf"])[0], "then") }
	for want, edit := range map[string]func(schema object){
		"the field realm is gone":              func(s object) { delete(at(s, "properties"), "realm") },
		"the field realm has become required":  func(s object) { basic(s)["required"] = []any{"password", "realm"} },
		"the field realm is no longer allowed": func(s object) { at(basic(s), "properties")["realm"] = false },
		"key was of type string": func(s object) {
			key := at(s, "properties", "key")
			key["anyOf"] = asList(key["anyOf"])[1:]
		},
	} {
		c := comparison{old: read(t, file), now: read(t, file)}
		edit(at(c.now, "schema"))
		c.kind("security")
		if !strings.Contains(strings.Join(c.faults, "\n"), want) {
			t.Errorf("reported %q, want %q", c.faults, want)
		}
	}
}
