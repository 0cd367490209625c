// A remote upgrade from the page: rejected files, then a signed binary.
import { createHash, generateKeyPairSync, randomBytes, sign } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'

/** Returns a new minisign public key, and a function that signs with its secret key. */
export function signer() {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519')
  const id = randomBytes(8)
  const encode = (algorithm, bytes) => Buffer.concat([Buffer.from(algorithm), id, bytes]).toString('base64')
  return {
    key: encode('Ed', Buffer.from(publicKey.export({ format: 'jwk' }).x, 'base64url')),
    sign(content) {
      const signature = sign(null, createHash('blake2b512').update(content).digest(), privateKey)
      const comment = sign(null, Buffer.concat([signature, Buffer.from('test')]), privateKey)
      return `untrusted comment: test\n${encode('ED', signature)}\ntrusted comment: test\n${comment.toString('base64')}\n`
    },
  }
}

export default async function upgrade(kit) {
  const { page, step, look, at, button } = kit
  const trusted = signer()
  const signature = join(kit.rig.dir, basename(kit.node) + '.minisig')
  const choose = async (...files) => {
    const chooser = page.waitForEvent('filechooser')
    await button('Choose binaries…').click()
    await (await chooser).setFiles(files)
  }

  await step('without a trusted key, the screen says why no upgrade is possible', async () => {
    await at('/upgrade')
    await page.getByText('No trusted signing key').waitFor()
  })

  await step('a cluster whose release is too old has one notice, which leads to the upgrade', async () => {
    const unsupported = { version: '0.8.0', next: '0.9.0', remote_upgrade: true }
    await page.route('**/api/clusters', async (route) => {
      const { items } = await (await route.fetch()).json()
      await route.fulfill({ json: { items: items.map((one) => ({ ...one, unsupported })) } })
    })
    await at('/messages')
    await page.reload()
    await page.getByText('runs release 0.8.0').waitFor()
    await look('upgrade-unsupported')
    await page.getByRole('link', { name: 'Upgrade from the app…' }).click()
    await page.getByText('Choose release 0.9.0').waitFor()
    await page.unrouteAll({ behavior: 'ignoreErrors' })
    await page.reload()
  })

  const cluster = await kit.cluster({ demo: false, env: { SIGNALBOX_UPGRADE_KEYS: trusted.key } })
  const id = await kit.add(cluster, 'Signed')
  await kit.on(id, async () => {
    await step('unsigned and altered binaries are rejected', async () => {
      await at('/upgrade')
      await kit.row(/Possible/).waitFor()
      const altered = join(kit.rig.dir, 'altered')
      writeFileSync(altered, 'altered')
      writeFileSync(altered + '.minisig', trusted.sign('original'))
      await choose(altered)
      await page.getByText('altered.minisig was not selected').waitFor()
      await choose(altered, altered + '.minisig')
      await page.getByText('does not match its signature').waitFor()
    })
    await step('a signed binary is uploaded and the node switches to it', async () => {
      writeFileSync(signature, trusted.sign(readFileSync(kit.node)))
      await choose(kit.node, signature)
      await page.getByText('signature verified').waitFor()
      await look('upgrade-release')
      await button('Upgrade 1 node').click()
      await page.getByRole('dialog').getByRole('button', { name: 'Upgrade 1 node' }).click()
      await page.locator('[data-upgrade]').waitFor()
      await look('upgrade-progress')
      await page.locator('[data-upgrade=done]').waitFor()
    })
  })
  await kit.home()
  await kit.app(`clusters/${id}`, { method: 'DELETE' })
  await cluster.stop()
}
