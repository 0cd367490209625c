// Runs one DBOS workflow per POST, and responds with its result. Arguments: database URL, port.
import http from "node:http";
import consumers from "node:stream/consumers";
import { DBOS } from "@dbos-inc/dbos-sdk";

async function count(steps) {
  let n = 0;
  for (let i = 0; i < steps; i++) n = await DBOS.runStep(async () => n + 1, { name: `step${i}` });
  return n;
}
const workflow = DBOS.registerWorkflow(count);

async function respond(request) {
  const { id, steps } = await consumers.json(request);
  return String(await DBOS.withNextWorkflowID(id, () => workflow(steps)));
}

DBOS.setConfig({ name: "bench", systemDatabaseUrl: process.argv[2], logLevel: "error", runAdminServer: false });
await DBOS.launch();
http.createServer((request, response) => {
  respond(request).then((result) => response.end(result), (error) => response.writeHead(500).end(String(error)));
}).listen(Number(process.argv[3]), "127.0.0.1");
