/** Checks the command behind the open dialog's CLI button, and hides it again. */
export async function expectCommand(page, text) {
  const toggle = page.getByRole('dialog').getByRole('button', { name: 'Show CLI command' })
  await toggle.click()
  await page.getByText(text).waitFor()
  await toggle.click()
  await page.getByText(text).waitFor({ state: 'hidden' })
}
