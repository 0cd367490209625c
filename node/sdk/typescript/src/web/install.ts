/** Installs the web APIs as globals. The engine runs this only for packages that mention one of them. */
import { structuredClone } from "./clone";
import { URLSearchParams } from "./params";
import { atob, btoa, TextDecoder, TextEncoder } from "./text";
import { URL } from "./url";

for (const [name, value] of Object.entries({ URL, URLSearchParams, TextEncoder, TextDecoder, atob, btoa, structuredClone })) {
  Object.defineProperty(value, "name", { value: name }); // minification renames it
  if (/^[A-Z]/.test(name)) Object.defineProperty(value.prototype, Symbol.toStringTag, { value: name, configurable: true });
  Object.defineProperty(globalThis, name, { value, writable: true, configurable: true });
}
