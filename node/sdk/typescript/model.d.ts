/** A package's integration.yaml, as the node compiles it. The generated src/integration.ts declares its queues. */
declare module "*./integration.yaml" {
  export const integration: import("@signalbox/sdk/integration").Integration;
  const text: string;
  export default text;
}
