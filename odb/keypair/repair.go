package keypair

import (
	"bytes"
	"encoding/pem"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/odb/textfile"
)

var boundary = regexp.MustCompile(`-----(BEGIN|END) [A-Z0-9 #]+-----`)

// Repair returns a text as standard PEM. It removes indentation and byte order marks,
// separates blocks that were joined on one line, and extracts the certificates of a PKCS#7
// bundle. Standard PEM, and text that cannot be repaired, is returned unchanged.
func Repair(text string) string {
	blocks, complete := decodeAll(textfile.PEM([]byte(text)))
	if !complete {
		var b strings.Builder
		for line := range strings.Lines(boundary.ReplaceAllString(textfile.Lines(text), "\n$0\n")) {
			if line = strings.Trim(line, " \t\n\u00a0\ufeff"); line != "" {
				b.WriteString(line + "\n")
			}
		}
		var repaired bool
		if blocks, repaired = decodeAll([]byte(b.String())); !repaired {
			return text
		}
	}
	if !slices.ContainsFunc(blocks, isCertificate) {
		for _, block := range blocks {
			for _, cert := range pkcs7Certificates(block.Bytes) {
				blocks, complete = append(blocks, &pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw}), false
			}
		}
	}
	if complete {
		return text
	}
	var out strings.Builder
	for _, block := range blocks {
		if pkcs7Certificates(block.Bytes) == nil {
			out.Write(pem.EncodeToMemory(block))
		}
	}
	return out.String()
}

// decodeAll returns the readable blocks of a text, and whether those are all of its blocks.
func decodeAll(text []byte) (blocks []*pem.Block, complete bool) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		blocks = append(blocks, block)
	}
	return blocks, len(blocks) >= bytes.Count(text, []byte(begin))
}

func isCertificate(block *pem.Block) bool {
	return block.Type == "CERTIFICATE" || block.Type == "X509 CERTIFICATE"
}
