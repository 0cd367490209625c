import { service } from "@signalbox/sdk";

export const clone = service({ name: "clone", handle: (_ctx, input) => structuredClone(input) });
