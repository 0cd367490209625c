// Generates the keys and certificates that forms accept.
import { generateKeyPairSync, sign } from 'node:crypto'

function der(tag, ...parts) {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)))
  const size = body.length
  return Buffer.concat([Buffer.from(size < 128 ? [tag, size] : size < 256 ? [tag, 0x81, size] : [tag, 0x82, size >> 8, size & 255]), body])
}

const sequence = (...parts) => der(0x30, ...parts)
const oid = (hex) => der(6, Buffer.from(hex, 'hex'))

/** A self-signed certificate for a host and its key, in plain text and encrypted with a passphrase. */
export function keyPair(passphrase, host = 'localhost') {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const ecdsaWithSHA256 = sequence(oid('2a8648ce3d040302'))
  const name = sequence(der(0x31, sequence(oid('550403'), der(0x0c, host))))
  const validity = sequence(der(0x17, '200101000000Z'), der(0x18, '20991231000000Z'))
  const altName = der(0xa3, sequence(sequence(oid('551d11'), der(4, sequence(der(0x82, host))))))
  const body = sequence(der(0xa0, der(2, [2])), der(2, [1]), ecdsaWithSHA256, name, validity, name, publicKey.export({ type: 'spki', format: 'der' }), altName)
  const signed = sequence(body, ecdsaWithSHA256, der(3, [0], sign('sha256', body, privateKey)))
  return {
    certificate: `-----BEGIN CERTIFICATE-----\n${signed.toString('base64').replace(/.{1,64}/g, '$&\n')}-----END CERTIFICATE-----\n`,
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }),
    encryptedKey: privateKey.export({ type: 'sec1', format: 'pem', cipher: 'aes-128-cbc', passphrase }),
  }
}
