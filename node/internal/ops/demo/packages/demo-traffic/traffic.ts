import { service, ServiceError, t } from "@signalbox/sdk";

/** The console reads the remaining time from the output of the job's last successful run. */
export const traffic = service({
  name: "demo.traffic",
  doc: "Starts or stops the demo's traffic generator. Called by the job demo.traffic.",
  input: t.object({
    seconds: t.default(t.int({ minimum: 0, maximum: 3600, doc: "How long to send requests; 0 stops the generator" }), 300),
    outage: t.default(t.boolean({ doc: "Take the partner down for one minute" }), true),
  }),
  output: t.object({ until: t.string() }),

  handle(ctx, input) {
    if (!ctx.job) throw new ServiceError("demo.job_required", "run the job instead: signalbox job run demo.traffic", 409);
    const response = ctx.conn.http("demo.generator").post("/v1/traffic", { json: input });
    if (!response.ok) throw new ServiceError("demo.generator_failed", `the traffic generator did not start: ${response.text}`, 502);
    return response.json as { until: string };
  },
});
