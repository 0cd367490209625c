// Writes lib.d.ts: what the engine has of JavaScript, made of the declarations that come
// with TypeScript. The engine has no ECMA-402, so Intl and every argument that names a
// locale are left out: the type check refuses them instead of the first call. web.d.ts is
// appended.
//
//   node lib.mjs FOLDER    where the compiler keeps lib.es2023.d.ts
import { readFileSync, writeFileSync } from "node:fs";

const folder = process.argv[2];
const seen = new Set();
const parts = [];

function take(name) {
  if (seen.has(name) || name.endsWith(".intl")) return;
  seen.add(name);
  const text = readFileSync(`${folder}/lib.${name}.d.ts`, "utf8").replaceAll("\r\n", "\n");
  for (const [, other] of text.matchAll(/^\/\/\/ <reference lib="(.+)" \/>$/gm)) take(other);
  const body = text.replace(/^\/\*![\s\S]*?\*\/\n/, "").replace(/^\/\/\/.*\n/gm, "");
  parts.push(withoutLocales(body).trim());
}

/** Leaves out the namespace Intl, members that use it, and arguments for locales. */
function withoutLocales(text) {
  const comment = String.raw`(?:[ \t]*\/\*\*(?:(?!\*\/)[\s\S])*\*\/\n)?`;
  return text
    .replace(new RegExp(comment + String.raw`declare namespace Intl \{\n[\s\S]*?\n\}\n`, "g"), "")
    .replace(new RegExp(comment + String.raw`interface BigIntToLocaleStringOptions \{\n[\s\S]*?\n\}\n`, "g"), "")
    .replace(new RegExp(comment + String.raw`[ \t]+[^\n]*\bIntl\.[^\n]*;\n`, "g"), "")
    .replace(/(toLocale\w+)\(locales\?: string \| string\[\]\)/g, "$1()")
    .replace(/^interface \w+(<[^\n]*>)? \{\s*\}\n/gm, (all) => (/toLocale/.test(all) ? "" : all))
    .replace(/^[ \t]*\* @(param|returns?) [^\n]*\n/gm, "")
    .replace(/\n{3,}/g, "\n\n");
}

take("es2023");
parts.push(readFileSync(new URL("web.d.ts", import.meta.url), "utf8").trim());
writeFileSync(new URL("lib.d.ts", import.meta.url), `/*! *****************************************************************************
Copyright (c) Microsoft Corporation. All rights reserved.
Licensed under the Apache License, Version 2.0 (the "License"); you may not use
this file except in compliance with the License. You may obtain a copy of the
License at http://www.apache.org/licenses/LICENSE-2.0
***************************************************************************** */

// What the engine of Signalbox has of JavaScript: ES2023 without Intl and locales.
// Changed from the declarations of TypeScript by lib.mjs; numbers for people are written
// by decimal.format of @signalbox/sdk, dates by date.format.

${parts.filter((p) => p !== "").join("\n\n")}
`);
