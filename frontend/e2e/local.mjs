// The app starts the demo on this computer, stops it and resets it.
export default async function local({ page, step, look, button, heading, home, within }) {
  await step('one button starts the demo, signs in and opens it', async () => {
    await button('Start the demo').waitFor()
    await look('local-new')
    const began = performance.now()
    await button('Start the demo').click()
    await heading('local')
    await page.getByText('All definitions are active').waitFor()
    within("from the click to the demo's overview", performance.now() - began, 5000)
    await look('local-overview')
  })
  await step('it is stopped and reset', async () => {
    await home()
    await button('This computer').waitFor()
    await look('local-running')
    const choose = (name) => page.getByRole('menuitem', { name, exact: true }).click()
    await button('This computer').click()
    await page.getByText('Running. Channels are served at').waitFor()
    await choose('Stop')
    await page.locator('.status-badge[data-state="stopped"]').waitFor()
    await look('local-stopped')
    await button('This computer').click()
    await page.getByText('Stopped. Its data is retained.').waitFor()
    await choose('Reset…')
    await button('Delete all data').click()
    await button('Start an empty cluster').waitFor()
  })
}
