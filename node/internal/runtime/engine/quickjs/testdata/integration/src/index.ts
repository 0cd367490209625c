import { service } from "@signalbox/sdk";
import { fn, type Integration, message, run, toHttp } from "@signalbox/sdk/integration";

export const path = `/${fn.lower("ITEMS")!}`;

export const integration: Integration = {
  name: "items",
  source: message({ format: "csv", expect: ["k"] }),
  targets: [{ name: "api", map: (record) => [{ json: record }], writer: toHttp({ connection: "api", method: "POST", path }) }],
};

export const main = service({ name: "items", handle: (ctx, input) => run(ctx, input, integration) });
