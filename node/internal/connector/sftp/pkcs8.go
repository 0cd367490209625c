package sftp

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/des" //nolint:gosec // older tools encrypt keys with it
	"crypto/pbkdf2"
	"crypto/sha1" //nolint:gosec // the default of PBKDF2
	"crypto/sha256"
	"crypto/sha512"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"hash"

	"golang.org/x/crypto/ssh"
)

const (
	oidPBES2  = "1.2.840.113549.1.5.13"
	oidPBKDF2 = "1.2.840.113549.1.5.12"

	maxIterations = 2_000_000
)

var errKeyEncryption = errors.New("sftp.private_key is damaged or uses an unsupported encryption; convert it with openssl pkcs8 -topk8 -v2 aes-256-cbc -in KEY -out NEW")

// decryptPKCS8 reads an EncryptedPrivateKeyInfo that uses PBES2 with PBKDF2 and a CBC cipher
// (RFC 8018), as ssh-keygen and openssl write it. A wrong passphrase is [x509.IncorrectPasswordError].
func decryptPKCS8(der []byte, passphrase string) (ssh.Signer, error) {
	var info struct {
		Algorithm pkix.AlgorithmIdentifier
		Data      []byte
	}
	var scheme struct{ Derivation, Encryption pkix.AlgorithmIdentifier }
	var derivation struct {
		Salt       []byte
		Iterations int
		KeyLength  int                      `asn1:"optional"`
		Function   pkix.AlgorithmIdentifier `asn1:"optional"`
	}
	var iv []byte
	parse := func(der []byte, into any) bool { _, err := asn1.Unmarshal(der, into); return err == nil }
	valid := parse(der, &info) && info.Algorithm.Algorithm.String() == oidPBES2 &&
		parse(info.Algorithm.Parameters.FullBytes, &scheme) && scheme.Derivation.Algorithm.String() == oidPBKDF2 &&
		parse(scheme.Derivation.Parameters.FullBytes, &derivation) && parse(scheme.Encryption.Parameters.FullBytes, &iv)
	digest := map[string]func() hash.Hash{
		"": sha1.New, "1.2.840.113549.2.7": sha1.New, "1.2.840.113549.2.9": sha256.New, "1.2.840.113549.2.10": sha512.New384, "1.2.840.113549.2.11": sha512.New,
	}[derivation.Function.Algorithm.String()]
	encryption, known := map[string]struct {
		keySize   int
		newCipher func([]byte) (cipher.Block, error)
	}{
		"2.16.840.1.101.3.4.1.2": {16, aes.NewCipher}, "2.16.840.1.101.3.4.1.22": {24, aes.NewCipher},
		"2.16.840.1.101.3.4.1.42": {32, aes.NewCipher}, "1.2.840.113549.3.7": {24, des.NewTripleDESCipher},
	}[scheme.Encryption.Algorithm.String()]
	supported := known && digest != nil && derivation.Iterations >= 1 && derivation.Iterations <= maxIterations
	if !valid || !supported {
		return nil, errKeyEncryption
	}
	secret, err := pbkdf2.Key(digest, passphrase, derivation.Salt, derivation.Iterations, encryption.keySize)
	if err != nil {
		return nil, errKeyEncryption
	}
	block, err := encryption.newCipher(secret)
	if err != nil || len(iv) != block.BlockSize() || len(info.Data)%len(iv) != 0 {
		return nil, errKeyEncryption
	}
	plain := make([]byte, len(info.Data))
	cipher.NewCBCDecrypter(block, iv).CryptBlocks(plain, info.Data)
	var content struct { // the padding follows it
		Version   int
		Algorithm pkix.AlgorithmIdentifier
		Key       []byte
	}
	padding, err := asn1.Unmarshal(plain, &content)
	if err != nil {
		return nil, x509.IncorrectPasswordError
	}
	key, err := x509.ParsePKCS8PrivateKey(plain[:len(plain)-len(padding)])
	if err != nil {
		return nil, err
	}
	return ssh.NewSignerFromKey(key)
}
