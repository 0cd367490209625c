package base

// MaxBinary is the size limit of an uploaded binary, in bytes.
const MaxBinary = 512 << 20

// UpgradeBinary is an uploaded binary whose signature is valid.
type UpgradeBinary struct {
	SHA256    string `json:"sha256"`
	Platform  string `json:"platform" jsonschema:"such as linux/amd64"`
	Size      int64  `json:"size" jsonschema:"in bytes"`
	Signature string `json:"signature" jsonschema:"content of its .minisig file"`
	Version   string `json:"version,omitempty" jsonschema:"absent if the responding node has another platform"`
}
