// Generated from integration.yaml. Checksum: 6c4558c8aca14a99
import { service } from "@signalbox/sdk";
import { run } from "@signalbox/sdk/integration";
import { integration } from "./integration";

export const main = service({
  name: "reminders.run",
  doc: "Runs the integration reminders.",
  timeout: "24h",
  handle: (ctx, input) => run(ctx, input, integration),
});
