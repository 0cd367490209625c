package openapi

import (
	"fmt"
	"slices"
	"strings"
)

const exampleService = `import { service, t } from "@signalbox/sdk";
import * as api from %s;

// An example: replace it with your own services.
export const example = service({
  name: %s,
  doc: %s,
  input: %s,
  handle(ctx, %s) {
    const response = api.%s(%s);
    return { status: response.status, body: response.body%s };
  },
});
`

const exampleTest = `import { call, expect, fakeCtx, test } from "@signalbox/sdk/test";
import { example } from "./example";

// The fake API does not check the arguments, so only those of the path are given.
const input: any = %s;

test("calls the API", () => {
  const requests: string[] = [];
  const ctx = fakeCtx({
    conn: {
      http: {
        [%s]: ({ method, path }) => {
          requests.push(method + " " + path);
          return { status: 503 };
        },
      },
    },
  });
  expect(() => call(example, input, ctx)).toThrow("returned 503");
  expect(requests).toEqual([%s]);
});
`

// example returns a service and its test, because a package needs a service. It prefers an
// operation that only reads and needs no arguments.
func example(name, module string, operations []*operation) map[string]string {
	cost := func(op *operation) int {
		switch {
		case op.method != "GET":
			return 2
		case anyRequired(op.args):
			return 1
		}
		return 0
	}
	op := slices.MinFunc(operations, func(a, b *operation) int { return cost(a) - cost(b) })
	schema, param, args, member := "t.object({})", "_input", "ctx", ""
	if len(op.args) > 0 {
		schema, param, args = fmt.Sprintf(`t.schema<Parameters<typeof api.%s>[1]>({ type: "object" })`, op.function), "input", "ctx, input"
	}
	if op.response == "blob" {
		member = ".size"
	}
	input := "{}"
	if len(op.pathParams) > 0 {
		var values []string
		for _, p := range op.pathParams {
			values = append(values, "["+literal(p)+`]: "1"`)
		}
		input = "{ path: { " + strings.Join(values, ", ") + " } }"
	}
	request := op.method + " " + op.path
	return map[string]string{
		"src/example.ts":      fmt.Sprintf(exampleService, literal("./"+module+"-client"), literal(module+".example"), literal("Calls "+plain(request)+"."), schema, param, op.function, args, member),
		"src/example.test.ts": fmt.Sprintf(exampleTest, input, literal(name), literal(request)),
	}
}
