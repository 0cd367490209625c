package generate

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

const integrationFile, mainFile = IntegrationFile, MainFile

var render = flag.String("render", "", "write the generated packages to this folder, for the type checker")

// cases returns the files of each archive in testdata.
func cases(t testing.TB) map[string]map[string]string {
	paths, _ := filepath.Glob("testdata/*.txtar")
	all := map[string]map[string]string{}
	for _, path := range paths {
		archive, err := txtar.ParseFile(path)
		if err != nil {
			t.Fatal(err)
		}
		files := map[string]string{}
		for _, f := range archive.Files {
			files[f.Name] = string(f.Data)
		}
		all[strings.TrimSuffix(filepath.Base(path), ".txtar")] = files
	}
	return all
}

func mustParse(t *testing.T, text string) model.Model {
	t.Helper()
	m, err := Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func mustLoad(t *testing.T, r Result) *pipeline.Integration {
	t.Helper()
	program, err := Load(r.Description, nil)
	if err != nil {
		t.Fatal(err)
	}
	return program.Integration
}

// mapRecord returns the JSON of what the first target receives for a record that has passed the steps.
func mapRecord(t *testing.T, in *pipeline.Integration, record any) string {
	t.Helper()
	run := &pipeline.Run{Call: pipeline.NewCall(pipeline.Environment{}), Meta: &pipeline.Meta{}}
	results, err := in.Targets[0].Map(run, record, run.Meta)
	if err != nil {
		t.Fatal(err)
	}
	return value.JSON(results)
}

// sourceOf returns the files that a node builds.
func sourceOf(name string, r Result) engine.Source {
	source := engine.Source{Name: name, Files: map[string][]byte{engine.ModelModule: []byte(r.Module)}}
	for path, text := range r.Files {
		source.Files[path] = []byte(text)
	}
	return source
}

const resultsTest = `
import { preview as previewCase } from "@signalbox/sdk/integration";
test("results", () => {
  const ctx = fakeCtx({ dictionaries: { units: "erp,factor\npc,1.125\nkg,2" }, conn: { sql: { db: () => [{ cost: "3.125" }] } } });
  for (const { writer } of integration.targets) delete writer.show;
  const got = previewCase(ctx, JSON.parse(%s), integration);
  const reasons = %s.split("\n").filter(Boolean);
  expect(got.rejected.map(({ reason }, i) => (i in reasons && reason.includes(reasons[i]) ? reasons[i] : reason))).toEqual(reasons);
  expect(JSON.stringify(got.targets.map((stage) => stage.records))).toBe(JSON.stringify(JSON.parse(%s)));
});`

// TestGeneratedCode runs each case's records through its code, and runs the generated tests.
func TestGeneratedCode(t *testing.T) {
	e, err := quickjs.New(quickjs.Config{Models: Load, LoadTimeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	for name, c := range cases(t) {
		t.Run(name, func(t *testing.T) {
			r := Generate(mustParse(t, c[model.File]))
			if Valid(r.Problems) != (name != "incomplete") {
				t.Fatalf("problems: %v", r.Problems)
			}
			if *render != "" {
				files := fstest.MapFS{}
				for path, text := range r.Files {
					files[name+"/"+path] = &fstest.MapFile{Data: []byte(text)}
				}
				if err := os.CopyFS(*render, files); err != nil {
					t.Fatal(err)
				}
			}
			r.Files[testFile] += fmt.Sprintf(resultsTest, quote(c["records"]), quote(c["rejected"]), quote(c["results"]))
			report, err := e.Test(t.Context(), sourceOf(name, r), engine.TestOptions{Timeout: time.Minute})
			if err != nil || len(report.Tests) < 2 {
				t.Errorf("ran %d tests: %v", len(report.Tests), err)
			}
			for _, test := range report.Tests {
				if !test.OK {
					t.Errorf("%s: %+v", test.Name, test.Error)
				}
			}
		})
	}
}

func TestProblems(t *testing.T) {
	const (
		source = "source: {channel: {security: key}, decimal: comma}\n"
		target = "targets: {name: t, publish: {broker: topic, topic: t}, unchanged: true}\n"
	)
	step := func(text string) string { return source + target + "steps: [" + text + "]" }
	to := func(text string) string { return source + "targets: {name: t, connection: c, " + text + "}" }
	field := func(text string) string { return to("http: {method: POST}, fields: [" + text + "]") }
	table := func(mode, f string) string {
		return to("sql: {driver: postgres, table: t, " + mode + "}, fields: " + f)
	}
	for _, c := range [][2]string{
		{source + target, ""},
		{target, "source one_of"},
		{source, "targets required"},
		{target + "source: {channel: {}}", "source.channel.security channel_public warning"},
		{target + "source: {channel: {path: {var: path}}}", ""},
		{target + "source: {channel: {pth: /a}}", "source.channel.pth invalid"},
		{target + "source: {channel: {body: {a: b}}}", "source.channel.body setting_generated"},
		{target + "source: {channel: {transport: file, connection: c, file: {batch: 5}}, format: csv}", "source.channel.file.batch setting_generated"},
		{target + "source: {job: {interval: 1h, payload: {login: {password: x}}}}", "source.job.payload.login.password secret"},
		{target + "source: {job: {interval: 1h}, request: {connection: c, path: '/a?api_key=x'}}", "source.request.path secret"},
		{target + "source: {job: {interval: 1h}, request: {connection: c, path: '/a?code=DE'}}", ""},
		{target + "source: {job: {interval: 1h}, format: csv, request: {connection: c, paging: {style: page}}}", "source.request.paging inapplicable"},
		{target + "source: {job: {interval: 1h}, format: csv, request: {connection: c, params: {a: $meta.file}}}", "source.request.params.a field_per_run"},
		{"source: {channel: {transport: imap, connection: c}, format: bytes, entries: '*'}\ntargets: [{name: t, connection: d, file: {name: a, format: bytes}}]", "source.entries inapplicable"},
		{"source: {channel: {transport: file, connection: c, file: {subfolders: 1}}, format: bytes}\ntargets: [{name: t, connection: c, file: {name: a, format: bytes}}]", "targets.0.connection target_in_source"},
		{target + "source: {job: {interval: 1h}, charset: klingon}", "source.charset invalid"},
		{target + "source: {job: {interval: 1h}, query: {connection: db, sql: SELECT 1}, date_format: yyyy-dd-MM}", "source.date_format invalid"},
		{target + "source: {job: {interval: 1h, timeout: 25h}}", "source.job.timeout limit"},
		{target + "source: {job: {interval: 1h}, sheet: a}", "source.sheet inapplicable warning"},
		{step("{filter: {expression: 'a); (b'}}"), "steps.0.filter.expression expression"},
		{step("{filter: {expression: 'await a'}}"), "steps.0.filter.expression expression"},
		{step("{filter: {field: a, is: less, other: b}}"), "steps.0.filter.type type_required"},
		{step("{filter: {field: a, is: less, value: '1,5', type: decimal}}"), "steps.0.filter.value constant"},
		{step("{changed: {}}"), "steps.0.changed.key changed_key"},
		{step("{changed: {key: a, forget_after: 23h}}"), "steps.0.changed.forget_after changed_retention"},
		{step("{changed: {key: a, forget_after: soon}}"), "steps.0.changed.forget_after changed_retention"},
		{step("{changed: {compare: a}}"), "steps.0.changed.key changed_keyless warning"},
		{step("{changed: {key: a}}, {changed: {key: b}}"), "steps.1.changed duplicate"},
		{step("{changed: {key: 'a[].b'}}"), "steps.0.changed.key.0 field_repeated"},
		{step("{name: at, compute: $meta.time}, {changed: {key: a}}"), "steps.1.changed.compare changed_always warning"},
		{step("{name: at, compute: $meta.time}, {changed: {key: a, compare: b}}"), ""},
		{step("{name: a, compute: $b}, {name: b, compute: c}"), "steps.0.compute field_unavailable"},
		{step("{name: meta, compute: a}"), "steps.0.name duplicate"},
		{step("{name: a, compute: $meta.file}"), "steps.0.compute field_unavailable"},
		{step("{name: a, compute: {op: round, args: a}}"), "steps.0.compute.args arguments"},
		{step("{name: a, compute: {op: sum, args: a}}"), "steps.0.compute.args.0 list_required"},
		{step("{name: a, compute: {from: b, default: 1.125}}, {name: c, compute: {op: abs, args: $a}}"), "steps.1.compute.args.0 notation_mixed"},
		{step("{name: a, compute: {op: abs, args: b}}, {name: c, compute: {template: '{d}{$a}'}}, {name: e, compute: {from: $c, read: comma}}"), "steps.2.compute notation_mixed"},
		{step("{group: {by: a}}, {group: {by: b}}"), "steps.1.group duplicate; targets.0.unchanged group_unchanged"},
		{field("{to: sku, value: a}"), "targets.0.fields.0.to request_field"},
		{field("{to: json.a, value: 'b[].c'}"), "targets.0.fields.0.value field_repeated"},
		{field("{to: json.a, value: a}, {to: json.a.b, value: b}"), "targets.0.fields.1.to field_conflict"},
		{field("{to: json.a, value: a}, {to: json.b, needed: true}"), "targets.0.fields.1.value field_unmapped"},
		{field("{to: json.a, value: {template: '{a'}}"), "targets.0.fields.0.value.template template"},
		{field("{to: headers.Authorization, value: {constant: Bearer x}}"), "targets.0.fields.0.value secret"},
		{to("file: {name: '{a}.csv', format: csv, for: program}, unchanged: true"), "targets.0.file.name field_per_run"},
		{to("file: {name: a, format: bytes}"), "targets.0.file.format bytes"},
		{table("mode: upsert, key: b, on_empty: erase", "{to: a, value: a}"), "targets.0.sql.key field_unmapped"},
		{table("mode: update, key: a, on_empty: retain", "[{to: a, value: a}, {to: b, value: b}, {to: c, needed: true}]"), ""},
		{source + "targets: [{name: h, connection: c, sql: {driver: postgres, table: h, mode: upsert, key: a}, fields: {to: a, value: a}}, " +
			"{name: l, connection: c, each: 'l[]', sql: {driver: postgres, table: l, mode: insert}, fields: {to: a, value: a}}]", "targets.1.sql.mode insert_of_lines warning"},
		{table("mode: upsert, key: a", "{to: a, value: a, declared: tsvector}"), "targets.0.fields.0 column_unknown warning"},
		{table("mode: upsert, key: a", "{to: a, value: a, type: text, declared: integer}"), "targets.0.fields.0 column_type_differs warning"},
	} {
		got := mapped(Validate(mustParse(t, "name: a\n"+c[0])), func(p model.Problem) string {
			if p.Message == "" {
				t.Errorf("%s has no message", p.Code)
			}
			return p.At + " " + p.Code + map[bool]string{true: " warning"}[p.Warning]
		})
		if strings.Join(got, "; ") != c[1] {
			t.Errorf("%s\ngot %q, want %q", c[0], got, c[1])
		}
	}
}

func TestStages(t *testing.T) {
	stages := Stages(mustParse(t, `
source: {channel: {transport: mqtt}, fields: ["a[].b"]}
steps: [{name: n, each: a, compute: {op: length, args: "a[].b"}}, {group: {totals: {name: all, op: count}}}]`))
	const meta = "$meta.time $meta.run $meta.line $meta.topic"
	want := []string{
		"[a[].b " + meta + "] [a[]]",
		"[a[].b a[].$n " + meta + "] [a[]]",
		"[a[].b a[].$n $rows[].a[].b $rows[].a[].$n $all " + meta + "] [$rows[] a[] $rows[].a[]]",
	}
	got := mapped(stages, func(s model.Stage) string {
		return fmt.Sprint(mapped(s.Fields, func(f model.SourceField) string { return f.Path }), s.Lists)
	})
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestEdited(t *testing.T) {
	files := Generate(mustParse(t, cases(t)["names"][model.File])).Files
	files[model.File] += "# comment\n"
	files[integrationFile] = "\uFEFF" + strings.ReplaceAll(files[integrationFile], "\n", "\r\n")
	files[mainFile] += "// comment\n"
	delete(files, testFile)
	if got := Edited(files); !slices.Equal(got, []string{mainFile}) {
		t.Errorf("edited: %v", got)
	}
}

// TestReference checks that each page of the manual starts with a valid example, and that they name every key and function.
func TestReference(t *testing.T) {
	const folder = "../../../../docs/reference/"
	paths, _ := filepath.Glob(folder + "builder/*.md")
	var page []byte
	for _, path := range append(paths, folder+"integration.md") {
		part, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		page = append(page, part...)
		if filepath.Base(path) == "functions.md" { // package function runs its examples
			continue
		}
		start, _, _ := strings.Cut(string(part), "\n## ")
		_, example, _ := strings.Cut(start, "```yaml")
		example, _, _ = strings.Cut(example, "```")
		t.Run(filepath.Base(path), func(t *testing.T) {
			if problems := Validate(mustParse(t, example)); len(problems) > 0 {
				t.Errorf("the first example has problems: %v", problems)
			}
		})
	}
	names := mapped(Ops(), func(op model.Op) string { return op.Name })
	seen := map[reflect.Type]bool{}
	var collect func(reflect.Type)
	collect = func(typ reflect.Type) {
		if kind := typ.Kind(); kind == reflect.Pointer || kind == reflect.Slice {
			collect(typ.Elem())
		} else if kind == reflect.Struct && !seen[typ] {
			seen[typ], names = true, append(names, keysOf(typ)...)
			for f := range typ.Fields() {
				collect(f.Type)
			}
		}
	}
	collect(reflect.TypeFor[model.Model]())
	for _, name := range names {
		if !strings.Contains(string(page), "`"+name+"`") && !strings.Contains(string(page), "`"+name+":") {
			t.Errorf("the reference lacks %s", name)
		}
	}
}
