// Generated from integration.yaml. Checksum: bd6d298658f8fbd7
import { service } from "@signalbox/sdk";
import { run } from "@signalbox/sdk/integration";
import { integration } from "./integration";

export const main = service({
  name: "notices.run",
  doc: "Runs the integration notices.",
  timeout: "24h",
  handle: (ctx, input) => run(ctx, input, integration),
});
