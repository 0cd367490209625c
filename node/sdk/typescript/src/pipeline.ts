/** What the module for integrations needs of the engine. That module is bundled into packages, so it cannot import this. */
import { CallContext } from "./call";
import type { Ctx } from "./context";
import { evaluate, exchange, type Host, host, nodeHost, open } from "./host";
import { executorOf } from "./sql";

/** Returns the host of a context. Code can wrap the context of its call. */
const hostOf = (ctx: Ctx | undefined): Host => (ctx instanceof CallContext ? CallContext.hostOf(ctx) : nodeHost);

export const pipeline = Object.freeze({ evaluate, exchange, executorOf, host, hostOf, open });
