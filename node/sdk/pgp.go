package sdk

import "time"

// PGPSigner describes a verified signature.
type PGPSigner struct {
	Key         string    `json:"key"`         // name of the security definition
	Fingerprint string    `json:"fingerprint"` // of the primary key, in uppercase hexadecimal
	Time        time.Time `json:"time"`        // by the signer's clock
}

// PGPContent is the content of a message that has passed all checks.
type PGPContent struct {
	Blob   Blob       `json:"blob"`
	Signer *PGPSigner `json:"signer"` // nil if no signature was required
}

// PGPInfo describes what a file channel has checked.
type PGPInfo struct {
	Name   string     `json:"name"`   // of the file, without .pgp, .gpg or .asc
	Signer *PGPSigner `json:"signer"` // nil unless the channel has pgp.verify
}

// PGP returns nil unless a file channel with pgp.decrypt or pgp.verify made the call.
func (c *Ctx) PGP() *PGPInfo { return brokerInfo[PGPInfo](c, "pgp") }

// PGPEncryptOptions are the options of [Ctx.PGPEncrypt]. Here and in the other options, a key is
// the name of a security definition of type pgp.
type PGPEncryptOptions struct {
	To       []string `json:"to"`
	Sign     string   `json:"sign,omitempty"` // also signs with this key
	Armor    bool     `json:"armor"`          // text instead of binary output
	Compress bool     `json:"compress"`
}

// PGPEncrypt encrypts content for all valid keys of the recipients.
func (c *Ctx) PGPEncrypt(content Blob, o PGPEncryptOptions) (message Blob, err error) {
	err = c.Host("pgp.encrypt", struct {
		Blob Blob `json:"blob"`
		PGPEncryptOptions
	}{content, o}, &message)
	return message, err
}

// PGPDecryptOptions are the options of [Ctx.PGPDecrypt].
type PGPDecryptOptions struct {
	Keys    []string `json:"keys"`
	Verify  []string `json:"verify"`   // unless it is nil, one of these keys must have signed the message
	MaxSize int64    `json:"max_size"` // of the content in bytes; 0 means 1 GiB
}

// PGPDecrypt decrypts a message and checks its integrity.
func (c *Ctx) PGPDecrypt(message Blob, o PGPDecryptOptions) (content PGPContent, err error) {
	err = c.Host("pgp.decrypt", struct {
		Blob Blob `json:"blob"`
		PGPDecryptOptions
	}{message, o}, &content)
	return content, err
}

// PGPSignOptions are the options of [Ctx.PGPSign].
type PGPSignOptions struct {
	Key   string `json:"key"`
	Mode  string `json:"mode"` // detached (the default), inline or clear
	Armor bool   `json:"armor"`
}

// PGPSign returns a signature, or a message that contains the content and its signature.
func (c *Ctx) PGPSign(content Blob, o PGPSignOptions) (signed Blob, err error) {
	err = c.Host("pgp.sign", struct {
		Blob Blob `json:"blob"`
		PGPSignOptions
	}{content, o}, &signed)
	return signed, err
}

// PGPVerifyOptions are the options of [Ctx.PGPVerify].
type PGPVerifyOptions struct {
	Keys      []string `json:"keys"`
	Signature *Blob    `json:"signature"` // a detached signature; nil if the message contains it
	MaxSize   int64    `json:"max_size"`  // of the content of a message in bytes; 0 means 1 GiB
}

// PGPVerify returns the signed content. It fails unless one of the keys has signed it.
func (c *Ctx) PGPVerify(signed Blob, o PGPVerifyOptions) (content PGPContent, err error) {
	err = c.Host("pgp.verify", struct {
		Blob Blob `json:"blob"`
		PGPVerifyOptions
	}{signed, o}, &content)
	return content, err
}
