// A cluster that goes away.
import assert from 'node:assert/strict'

export default async function away(kit) {
  const { page, up, desktop, step, look, at } = kit
  await step('a cluster that went away is shown with its age, and nothing is in the way', async () => {
    await up.stop()
    await kit.home()
    await page.getByRole('row', { name: /Test bench.*Unreachable/ }).waitFor()
    await at('')
    for (const part of ['.bar', '.strip']) await page.locator(part).getByText('Unreachable', { exact: true }).waitFor()
    await page.locator('.strip').getByText(/Retrying in \d+ s|Retrying…/).waitFor()
    await page.locator('.strip').getByRole('button', { name: 'Retry now' }).click()
    await page.locator('.strip').getByText(/Retrying in \d+ s/).waitFor()
    assert.equal(await page.getByRole('dialog').count(), 0, 'nothing modal')
    await look('down')
  })
  await step('the program behind the page goes away: it says so and counts', async () => {
    await desktop.stop()
    await page.locator('.strip').getByText('The server for this page is not responding').waitFor()
    await page.locator('.strip').getByText(/Retrying in \d+ s|Retrying…/).first().waitFor()
    assert.equal(await page.getByRole('dialog').count(), 0, 'nothing modal')
  })
}
