import { ServiceError } from "@signalbox/sdk";
import type { Ctx } from "@signalbox/sdk";

declare const connection: string;
type FaultDetail = unknown;
export { send }; // called by the generated operations

// The generator writes the declarations above, and copies the rest of this file.
type SoapConnection = ReturnType<Ctx["conn"]["soap"]>;
type SoapCall = NonNullable<Parameters<SoapConnection["call"]>[0]>;
type SoapResponse = ReturnType<SoapConnection["call"]>;

/** Options of one call. `connection` selects another connection to the same service. */
export type SoapOptions<Headers = { [key: string]: unknown }> = Pick<SoapCall, "httpHeaders" | "idempotent" | "timeoutMs"> & { connection?: string; headers?: Headers };

/** A response. It is not validated, so a server that violates its WSDL can return other values. */
export type SoapResult<Body, Headers = { [key: string]: unknown }> = Pick<SoapResponse, "status" | "httpHeaders" | "warnings" | "attachments"> & { readonly body: Body; readonly headers: Headers };

export interface SoapFault {
  /** Without a prefix, such as Client or Sender. */
  readonly code: string;
  readonly subcodes?: readonly string[];
  readonly message: string;
  readonly actor?: string;
  readonly detail?: FaultDetail;
}

/** Returns the fault in an error of a call, or undefined if the call failed for another reason. */
export function faultOf(error: unknown): SoapFault | undefined {
  return ServiceError.is(error) ? (error.details as { fault?: SoapFault } | undefined)?.fault : undefined;
}

function send(ctx: Ctx, operation: string, body: unknown, options: SoapOptions<unknown> = {}): SoapResult<any, any> {
  const { connection: name = connection, ...rest } = options;
  return ctx.conn.soap(name).call({ ...rest, operation, body });
}
