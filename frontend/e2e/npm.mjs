// A package with npm dependencies is edited and redeployed without node_modules.
import assert from 'node:assert/strict'

const code = (imports, result) => `import { service } from "@signalbox/sdk";
${imports}
export const s = service({ name: "e2e.npm", handle: () => ${result} });
`
const dependencies = JSON.stringify({
  format: 1,
  packages: [{ name: 'rates', version: '1.2.3', license: 'MIT' }],
  imports: { rates: 'rates@1.2.3/index.js' },
  files: { 'rates@1.2.3/index.js': { text: 'export const low = 7, high = 19;' } },
})

export default async function npm({ page, step, look, at, api, button, submit, heading }) {
  const file = (path) => page.getByRole('navigation', { name: 'Package files' }).getByRole('button', { name: path })
  const write = async (text) => {
    await page.getByRole('textbox', { name: 'Source of main.ts' }).click()
    await page.keyboard.press('Control+a')
    await page.keyboard.insertText(text)
  }
  await step('dependencies are listed instead of their code', async () => {
    const files = { 'main.ts': { text: code('import { low } from "rates";', 'low') }, 'signalbox.npm.json': { text: dependencies } }
    await api('deploy', { method: 'POST', body: JSON.stringify({ packages: [{ name: 'e2e-npm', files }] }) })
    await at('/package/e2e-npm')
    await heading('e2e-npm')
    await file('signalbox.npm.json').click()
    await page.getByRole('region', { name: 'npm dependencies' }).getByRole('row', { name: 'rates 1.2.3 MIT' }).waitFor()
    assert.equal(await button('Rename').count(), 0)
    await look('package-dependencies')
  })
  await step('a bundled dependency can be imported, and another one says how to add it', async () => {
    await file('main.ts').click()
    await write(code('import { z } from "zod";', 'z'))
    await page.getByText('run "npm install zod"').first().waitFor()
    await write(code('import { high } from "rates";', 'high'))
    await page.getByText('The package compiles and loads on the cluster').waitFor()
    await button('Deploy…').click()
    await submit('Deploy')
    await page.getByRole('dialog').getByText(/is running on all 3 nodes/).waitFor()
    await page.keyboard.press('Escape')
  })
}
