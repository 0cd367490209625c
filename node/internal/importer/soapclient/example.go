package soapclient

import (
	"fmt"

	"signalbox.internal/node/internal/importer/openapi"
)

const exampleService = `import { service, ServiceError, t } from "@signalbox/sdk";
import * as api from %[1]s;

// An example: replace it with your own services.
export const example = service({
  name: %[2]s,
  doc: %[3]s,
  input: t.schema<{ body: Parameters<typeof api.%[4]s>[1] }>({ type: "object" }),
  handle(ctx, { body }) {
    try {
      return { body: api.%[4]s(ctx, body).body };
    } catch (error) {
      const fault = api.faultOf(error);
      throw fault ? new ServiceError("soap_fault", fault.message, 502) : error;
    }
  },
});
`

const exampleTest = `import { call, expect, fakeCtx, test } from "@signalbox/sdk/test";
import { example } from "./example";

// The fake service does not check the request.
const input: any = { body: {} };

test("calls the operation", () => {
  const ctx = fakeCtx({
    conn: { soap: { [%s]: { call: (request) => ({ status: 200, body: request?.operation, headers: {} }) } } },
  });
  expect(call(example, input, ctx)).toEqual({ body: %s } as any);
});
`

// example returns a service and its test, because a package needs a service.
func example(connection, module, operation, function string) map[string]string {
	literal := openapi.Literal
	return map[string]string{
		"src/example.ts":      fmt.Sprintf(exampleService, literal("./"+module+"-client"), literal(module+".example"), literal("Calls "+openapi.Plain(operation)+"."), function),
		"src/example.test.ts": fmt.Sprintf(exampleTest, literal(connection), literal(operation)),
	}
}
