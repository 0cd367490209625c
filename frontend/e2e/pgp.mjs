// Generates the OpenPGP key that forms accept.
import { createHash, generateKeyPairSync, sign } from 'node:crypto'

const join = (...parts) => Buffer.concat(parts.map((part) => Buffer.from(part)))
const short = (n) => [(n >> 8) & 255, n & 255]
const packet = (tag, body) => join([0xc0 | tag, body.length], body)

function integer(bytes) {
  const digits = bytes.subarray(bytes.findIndex((byte) => byte !== 0))
  return join(short(digits.length * 8 + 24 - Math.clz32(digits[0])), digits)
}

/** An armored, self-signed Ed25519 private key of version 4, without a passphrase. */
export function pgpKey() {
  const { privateKey } = generateKeyPairSync('ed25519')
  const { x, d } = privateKey.export({ format: 'jwk' })
  const created = [0x60, 0, 0, 0]
  const publicKey = join([4], created, [22], Buffer.from('092b06010401da470f01', 'hex'), integer(join([0x40], Buffer.from(x, 'base64url'))))
  const secret = integer(Buffer.from(d, 'base64url'))
  const framed = join([0x99], short(publicKey.length), publicKey)
  const user = Buffer.from('sample')
  const hashed = join([4, 0x13, 22, 8, 0, 16, 5, 2], created, [9, 16], createHash('sha1').update(framed).digest().subarray(12))
  const digest = createHash('sha256').update(join(framed, [0xb4, 0, 0, 0, user.length], user, hashed, [4, 255, 0, 0, 0, hashed.length])).digest()
  const signature = sign(null, digest, privateKey)
  const packets = join(
    packet(5, join(publicKey, [0], secret, short(secret.reduce((sum, byte) => sum + byte, 0)))),
    packet(13, user),
    packet(2, join(hashed, [0, 0], digest.subarray(0, 2), integer(signature.subarray(0, 32)), integer(signature.subarray(32)))),
  )
  return `-----BEGIN PGP PRIVATE KEY BLOCK-----\n\n${packets.toString('base64').replace(/.{1,64}/g, '$&\n')}-----END PGP PRIVATE KEY BLOCK-----\n`
}
