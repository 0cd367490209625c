// The builder selects from a list, and derives a pattern from a marked example.
import assert from 'node:assert/strict'
import { builderDriver } from './builderdriver.mjs'

const orders = [
  { id: 1, attributes: [{ name: 'gift', value: 'yes' }, { name: 'shop', value: 'north' }] },
  { id: 2, attributes: [{ name: 'shop', value: 'south' }] },
]

export default async function lists(kit) {
  const up = await kit.cluster({ demo: false })
  const id = await kit.add(up, 'Lists')
  const env = { ...kit, ...builderDriver(kit) }
  try {
    await kit.on(id, async () => {
      for (const scenario of [pick, extract]) await scenario(env)
    })
  } finally {
    await kit.home()
    await kit.app(`clusters/${id}`, { method: 'DELETE' })
    await up.stop()
  }
}

async function pick({ page, step, look, start, upload, part, select, fill, button, create }) {
  await step('a step picks one element of a list, and the preview names the record without one', async () => {
    await start('Pick one entry of a list', 'gifts')
    await upload('orders.json', JSON.stringify(orders))
    await part('Select from a list')
    await select('List', 'attributes[]')
    await select('Field', 'attributes[].name')
    await fill('Value', 'gift')
    await page.getByText('attributes[] has no matching element').waitFor()
    await select('Result', 'The first one')
    await button('Sort by a field').click()
    await select('Sort by', 'attributes[]: Position')
    await select('If nothing matches', 'Continue without a value')
    await page.getByText('2 read, 2 written, 0 skipped, 0 rejected').waitFor()
    await look('builder-list')
    await create('gifts')
  })
}

async function extract({ page, step, look, start, upload, part, select, group }) {
  await step('a pattern is derived from the part of a sample that the user selects', async () => {
    await start('Find a number in a text', 'payments')
    await upload('payments.csv', 'id;reference\n1;Invoice INV-204 of March\n2;Thanks for INV-17\n')
    await part('Compute')
    await select('Value 1', 'reference')
    const example = page.getByLabel('Example', { exact: true })
    assert.equal(await example.inputValue(), 'Invoice INV-204 of March')
    await example.press('Control+Home')
    for (let i = 0; i < 15; i++) await example.press(i < 8 ? 'ArrowRight' : 'Shift+ArrowRight')
    await group('The same letters, any digits').getByRole('button', { name: 'Use this' }).click()
    await page.getByRole('cell', { name: 'INV-17', exact: true }).waitFor()
    await look('builder-pattern')
  })
}
