package opcua

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/gopcua/opcua/uapolicy"
)

// largeKey is the size in bytes above which an RSA key needs a second byte for the padding's size.
const largeKey = 256

var errUnverified = errors.New("a response failed the security checks")

// protection signs and encrypts chunks as OPC 10000-6, section 6.7.2, specifies.
type protection struct {
	*uapolicy.EncryptionAlgorithm
	sign, encrypt bool
}

// seal returns the chunk with a header and a payload, and sets the size in its header.
func (p protection) seal(header, payload []byte) ([]byte, error) {
	chunk := slices.Concat(header, payload)
	size := len(payload)
	if p.encrypt {
		sizeBytes := 1
		if p.RemoteSignatureLength() > largeKey {
			sizeBytes = 2
		}
		block := p.PlaintextBlockSize()
		padding := (block - (size+sizeBytes+p.SignatureLength())%block) % block
		chunk = append(chunk, bytes.Repeat([]byte{byte(padding)}, padding+1)...)
		if sizeBytes == 2 {
			chunk = append(chunk, byte(padding>>8))
		}
		size = (len(chunk) - len(header) + p.SignatureLength()) / block * p.BlockSize()
	} else if p.sign {
		size += p.SignatureLength()
	}
	binary.LittleEndian.PutUint32(chunk[4:], uint32(len(header)+size))
	if !p.sign {
		return chunk, nil
	}
	signature, err := p.Signature(chunk)
	chunk = append(chunk, signature...)
	if err != nil || !p.encrypt {
		return chunk, err
	}
	encrypted, err := p.Encrypt(chunk[len(header):])
	return append(chunk[:len(header)], encrypted...), err
}

// open verifies a chunk whose header has the given size, and returns its payload.
func (p protection) open(chunk []byte, header int) ([]byte, error) {
	if !p.sign {
		return chunk[header:], nil
	}
	if p.encrypt {
		plain, err := p.Decrypt(chunk[header:])
		if err != nil {
			return nil, errUnverified
		}
		chunk = append(chunk[:header], plain...)
	}
	end := len(chunk) - p.RemoteSignatureLength()
	if end < header+2 || p.VerifySignature(chunk[:end], chunk[end:]) != nil {
		return nil, errUnverified
	}
	if p.encrypt && p.SignatureLength() > largeKey {
		end -= int(binary.LittleEndian.Uint16(chunk[end-2:])) + 2
	} else if p.encrypt {
		end -= int(chunk[end-1]) + 1
	}
	if end < header {
		return nil, errUnverified
	}
	return chunk[header:end], nil
}
