// From an empty list to a cluster that was claimed; the screens on the way are looked at once.
import assert from 'node:assert/strict'
import { password } from './kit.mjs'

export default async function start(kit, looked) {
  const { page, up, desktop, step, button, heading } = kit
  const look = looked ? kit.look : async () => undefined
  await step('an empty list says what to do', async () => {
    await page.goto(desktop.link)
    await page.getByText('No clusters yet').waitFor()
    await look('home-empty')
  })
  await step('a cluster is added by its link and claimed', async () => {
    await page.getByRole('link', { name: 'Add a cluster' }).click()
    await page.getByLabel('Connection link').fill(up.link)
    await button('Check connection').click()
    await page.getByText('its fingerprint matches the link').waitFor()
    await look('add')
    await page.getByRole('textbox', { name: 'Name' }).fill('Test bench')
    await button('Add cluster').click()
    await heading('Sign in to Test bench')
    await look('sign-in')
    for (const i of [0, 1]) await page.locator('input[type=password]').nth(i).fill(password)
    await button('Create administrator').click()
    await heading('Test bench')
    kit.id = (await page.evaluate(() => location.hash)).split('/')[2]
    await page.getByText('All definitions are active').waitFor().catch(async (error) => {
      assert.fail(`${error.message}\nproblems: ${JSON.stringify((await kit.api('problems')).body)}`)
    })
    await look('overview')
  })
  await step('home shows the health of the cluster', async () => {
    await kit.home()
    await page.getByRole('row', { name: /Test bench.*(Healthy|Warning)/ }).waitFor()
    assert.deepEqual(await kit.cut(), [], 'no head is cut')
    await look('home')
  })
}
