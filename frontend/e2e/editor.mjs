// The package editor's type checks, hover and completion, and running a draft with sample input.
import assert from 'node:assert/strict'
import { password, watch } from './kit.mjs'

const code = (body) => `import { service, t } from "@signalbox/sdk";

export const greet = service({
  name: "draft.greet",
  input: t.object({ buyer: t.object({ name: t.string() }) }),
  handle(ctx, input) {
    ${body}
  },
});
export const count = service({
  name: "draft.count",
  handle: (ctx) => ({ runs: ctx.kv.increment("draft:runs") }),
});
// The demo's channel and test need this service.
export const create = service({ name: "demo.returns.create", input: t.any(), handle: (): any => null });
`
const mistakes = code('const n: number = "x";\n    ctx.conn.sql("demo.db").qurey("SELECT 1");\n    return { n, name: input.buyer.nmae };')
const errors = [/Type 'string' is not assignable to type 'number'/, /Property 'qurey' does not exist/, /Property 'nmae' does not exist/]
const worker = /\/assets\/worker-[^/]*\.js$/

async function write(page, label, text) {
  await page.getByRole('textbox', { name: label }).click()
  await page.keyboard.press('Control+a')
  await page.keyboard.insertText(text)
  await page.keyboard.press('Escape')
}

export default async function editor(kit) {
  await types(kit)
  await run(kit)
  await kit.step('the web console checks types under its content security policy', async () => {
    const context = await kit.browser.newContext({ ignoreHTTPSErrors: true, locale: 'en-US', ...kit.media })
    const page = await context.newPage()
    page.setDefaultTimeout(60_000)
    watch(page, kit.broken)
    const origin = new URL(kit.up.browser).origin
    await page.goto(origin)
    await page.getByRole('textbox', { name: 'Account' }).fill('admin')
    await page.locator('input[type=password]').fill(password)
    await page.keyboard.press('Enter')
    await page.waitForURL(/#\/c\//)
    await page.getByText('Cluster details').waitFor()
    await page.evaluate(() => { location.hash = `#/c/${location.hash.split('/')[2]}/package/demo-returns` })
    await write(page, 'Source of returns.ts', mistakes)
    for (const error of errors) await page.getByText(error).waitFor()
    await context.close()
  })
}

async function types({ page, step, look, at, button, until }) {
  const source = page.getByRole('textbox', { name: 'Source of returns.ts' })
  await step('a type checker that cannot be loaded is reported, and a retry finds no errors in the demo', async () => {
    await until(() => page.workers().length === 0, 'no worker runs outside the editor')
    await page.route(worker, (route) => route.abort())
    await at('/package/demo-returns')
    await page.getByText('the type checker could not be loaded').waitFor()
    await page.unroute(worker)
    await button('Check again').click()
    await page.getByText('No type errors.').waitFor()
  })
  await step('type errors are listed, marked and shown before a deployment', async () => {
    await write(page, 'Source of returns.ts', mistakes)
    for (const error of errors) await page.getByText(error).waitFor()
    for (const word of ['qurey', 'nmae']) await source.locator('.cm-lintRange-warning', { hasText: word }).waitFor()
    await page.getByText('draft.count has no input schema').waitFor()
    await look('editor-types')
    await button('Deploy…').click()
    await page.getByRole('dialog').getByText(errors[2]).waitFor()
    await look('editor-deploy')
    await button('Cancel').click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
  })
  await step('completion corrects a field, and hover shows its type', async () => {
    await write(page, 'Source of returns.ts', code('return input.buyer.nmae'))
    await page.getByText(errors[0]).waitFor({ state: 'detached' })
    await page.getByRole('button', { name: 'returns.ts:7:24' }).click()
    await page.keyboard.press('Shift+End')
    await page.keyboard.type('na')
    await page.locator('.cm-completionInfo', { hasText: '(property) name: string' }).waitFor()
    await page.getByRole('option', { name: 'name', exact: true }).click()
    await page.getByText('No type errors.').waitFor()
    await source.getByText('increment', { exact: true }).hover()
    await page.locator('.cm-hover', { hasText: /increment\(key: string/ }).waitFor()
  })
}

async function run({ page, step, look, at, api, button, until }) {
  const result = page.getByRole('region', { name: 'Result' })
  await step('a draft runs with sample input, and errors lead to their line', async () => {
    await write(page, 'Source of returns.ts', code('if (!input.buyer.name) throw new Error("no name");\n    return "Hello, " + input.buyer.name;'))
    await page.getByRole('tab', { name: 'Run' }).click()
    await page.getByLabel('Service to run').selectOption('draft.greet')
    await result.getByText('are blocked unless you allow them').waitFor()
    await look('editor-run')
    await button('Run').click()
    await result.getByText('"Hello, text"').waitFor()
    await write(page, 'Sample input', '{"buyer":')
    await page.getByRole('alert').getByText(/JSON/).waitFor()
    assert.ok(await button('Run').isDisabled())
    await write(page, 'Sample input', '{"buyer":{"name":1}}')
    await button('Run').click()
    await result.getByText(/buyer.name/).waitFor()
    await write(page, 'Sample input', '{"buyer":{"name":""}}')
    await page.keyboard.press('Control+Enter')
    await result.getByRole('button', { name: 'returns.ts:7' }).click()
    await page.locator('.cm-focused .cm-activeLine', { hasText: 'no name' }).waitFor()
  })
  await step('shared state changes only when real connections are allowed', async () => {
    await page.getByLabel('Service to run').selectOption('draft.count')
    await button('Run').click()
    await result.getByText('Blocked at kv.increment').waitFor()
    await look('editor-blocked')
    await button('Run with real connections').click()
    await result.getByText('{"runs":1}').waitFor()
    await result.getByText('Its changes are permanent').waitFor()
    await look('editor-live')
    assert.equal((await api('services/draft.count')).status, 404, 'the draft is not deployed')
  })
  await step('leaving the editor stops the type checker', async () => {
    await button('Discard changes').click()
    await at('/services')
    await until(() => page.workers().length === 0, 'the worker has stopped')
  })
}
