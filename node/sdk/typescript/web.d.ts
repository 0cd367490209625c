// Web APIs that Signalbox provides in addition to ES2023.

/** A parsed URL, as defined by the WHATWG URL Standard. */
interface URL {
    href: string;
    readonly origin: string;
    protocol: string;
    username: string;
    password: string;
    host: string;
    hostname: string;
    port: string;
    pathname: string;
    search: string;
    /** The query. Changes to it update the URL. */
    readonly searchParams: URLSearchParams;
    hash: string;
    toString(): string;
    toJSON(): string;
}

declare var URL: {
    prototype: URL;
    /** Throws a TypeError if the URL is invalid, longer than 1 MiB, or longer than 8 KiB before its query. */
    new (url: string | URL, base?: string | URL): URL;
    canParse(url: string | URL, base?: string | URL): boolean;
    /** Returns null if the URL is invalid. */
    parse(url: string | URL, base?: string | URL): URL | null;
};

/** The name-value pairs of a query string or form. */
interface URLSearchParams {
    readonly size: number;
    append(name: string, value: string): void;
    delete(name: string, value?: string): void;
    get(name: string): string | null;
    getAll(name: string): string[];
    has(name: string, value?: string): boolean;
    set(name: string, value: string): void;
    sort(): void;
    forEach(callback: (value: string, name: string, params: URLSearchParams) => void, thisArg?: any): void;
    entries(): IterableIterator<[string, string]>;
    keys(): IterableIterator<string>;
    values(): IterableIterator<string>;
    [Symbol.iterator](): IterableIterator<[string, string]>;
    toString(): string;
}

declare var URLSearchParams: {
    prototype: URLSearchParams;
    new (init?: string | Record<string, string> | Iterable<readonly string[]>): URLSearchParams;
};

/** Encodes strings as UTF-8. */
interface TextEncoder {
    readonly encoding: string;
    encode(input?: string): Uint8Array<ArrayBuffer>;
    /** Writes as many complete characters as fit into the destination. */
    encodeInto(source: string, destination: Uint8Array): { read: number; written: number };
}

declare var TextEncoder: {
    prototype: TextEncoder;
    new (): TextEncoder;
};

/** Decodes bytes in UTF-8 or another encoding of the WHATWG Encoding Standard. */
interface TextDecoder {
    readonly encoding: string;
    readonly fatal: boolean;
    readonly ignoreBOM: boolean;
    /** With `stream`, an incomplete character at the end is retained for the next call. */
    decode(input?: ArrayBufferLike | ArrayBufferView, options?: { stream?: boolean }): string;
}

declare var TextDecoder: {
    prototype: TextDecoder;
    /** With `fatal`, invalid bytes throw a TypeError instead of becoming U+FFFD. */
    new (label?: string, options?: { fatal?: boolean; ignoreBOM?: boolean }): TextDecoder;
};

/** Decodes base64 to a string with one character per byte. For text, use `base64.decode` from @signalbox/sdk. */
declare function atob(data: string): string;

/** Encodes a string with one character per byte as base64. For text, use `base64.encode` from @signalbox/sdk. */
declare function btoa(data: string): string;

/** Creates a deep copy. Instances of your own classes become plain objects; functions cannot be copied. */
declare function structuredClone<T>(value: T, options?: { transfer?: ArrayBuffer[] }): T;
