import type { Blob } from "../blob";
import { ServiceError } from "../error";
import { host } from "../host";

/** The names of one or more security definitions of type pgp. */
export type PgpKeys = string | readonly string[];

/** A verified signature. */
export interface PgpSigner {
  /** The name of the security definition. */
  readonly key: string;
  /** The fingerprint of the primary key, in uppercase hexadecimal. */
  readonly fingerprint: string;
  /** When it was signed, by the signer's clock, in RFC 3339 form. */
  readonly time: string;
}

/** What a file channel has checked. */
export interface PgpInfo {
  /** The file name without .pgp, .gpg or .asc. */
  readonly name: string;
  /** Null unless the channel has `pgp.verify`. */
  readonly signer: PgpSigner | null;
}

const list = (keys: PgpKeys | undefined): readonly string[] => (typeof keys === "string" ? [keys] : keys ?? []);

/** Rejects a misspelled option, which could otherwise disable a check. */
function noOthers(others: object): void {
  const [name] = Object.keys(others);
  if (name !== undefined) throw new ServiceError("invalid_arguments", `pgp has no option ${name}`, 500);
}

/** OpenPGP for blobs. In tests, it works without keys: any name is one, and nothing is encrypted. */
export const pgp = {
  /** Encrypts for all valid keys of `to`. `sign` also signs the content, and `armor` selects text output. */
  encrypt(blob: Blob, options: { to: PgpKeys; sign?: string; armor?: boolean; compress?: boolean }): Blob {
    return host<Blob>("pgp.encrypt", { ...options, blob, to: list(options.to), ...("sign" in options && { sign: options.sign ?? "" }) });
  },

  /**
   * Decrypts with one of `keys`. With `verify`, the message must have a valid signature by one of those keys.
   * `maxSize` limits the content, to 1 GiB by default.
   */
  decrypt(blob: Blob, options: { keys: PgpKeys; verify?: PgpKeys; maxSize?: number }): { blob: Blob; signer: PgpSigner | null } {
    const { keys, verify, maxSize, ...others } = options;
    noOthers(others);
    return host("pgp.decrypt", { blob, keys: list(keys), max_size: maxSize, ...("verify" in options && { verify: list(verify) }) });
  },

  /** Returns only the signature (detached, the default), a message with the content (inline), or signed text (clear). */
  sign(blob: Blob, options: { key: string; mode?: "detached" | "inline" | "clear"; armor?: boolean }): Blob {
    return host<Blob>("pgp.sign", { ...options, blob });
  },

  /** Returns the content of a signed message, or `blob` itself with a detached `signature`. Throws unless one of `keys` signed it. */
  verify(blob: Blob, options: { keys: PgpKeys; signature?: Blob; maxSize?: number }): { blob: Blob; signer: PgpSigner } {
    const { keys, signature, maxSize, ...others } = options;
    noOthers(others);
    return host("pgp.verify", { blob, keys: list(keys), signature, max_size: maxSize });
  },
};
