package nodeapi

import (
	"encoding/json"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// CertificateSummary describes the server certificate of a chain.
type CertificateSummary struct {
	Hosts  []string  `json:"hosts" jsonschema:"host names and addresses for which it is valid"`
	Issuer string    `json:"issuer"`
	Serial string    `json:"serial" jsonschema:"in hexadecimal"`
	From   time.Time `json:"from"`
	Until  time.Time `json:"until"`

	Subject string `json:"subject,omitempty"`
}

// CertificateTexts is the body of [DescribeCertificates].
type CertificateTexts struct {
	Texts []string `json:"texts" jsonschema:"each is a certificate in PEM, optionally with its chain"`
}

// CertificateDescription is the result for one text.
type CertificateDescription struct {
	Summary *CertificateSummary `json:"summary,omitempty" jsonschema:"absent if the text has no readable certificate"`
}

// DescribeCertificates is POST /certificates/describe.
var DescribeCertificates = wire.Op[wire.Body[CertificateTexts], api.List[CertificateDescription]]{
	ID:      "describeCertificates",
	Method:  http.MethodPost,
	Path:    "/certificates/describe",
	Role:    odb.Viewer,
	Effect:  wire.ReadOnly,
	Audit:   wire.AuditDenied,
	MaxBody: wire.InputBody,
	Summary: "Get the hosts and expiry of certificates in PEM, in the order of the request. Changes nothing.",
}

// CertificateFile is an uploaded file.
type CertificateFile struct {
	Name    string `json:"name" jsonschema:"used in error messages"`
	Content []byte `json:"content" jsonschema:"PEM, DER, PKCS#7 or PKCS#12"`
}

// CertificateUpload is the body of [ReadCertificateFiles].
type CertificateUpload struct {
	Name     string            `json:"name,omitempty" jsonschema:"name of the definition, which need not exist yet; default: the certificate that it renews, or else derived from the first host"`
	Files    []CertificateFile `json:"files" jsonschema:"at most 20, in any order"`
	Password string            `json:"password,omitempty" jsonschema:"of a PKCS#12 file"`
}

// UploadedCertificate has the fields of a certificate definition, or the reason why the files are unusable.
type UploadedCertificate struct {
	Name        string          `json:"name,omitempty" jsonschema:"the only definition in which key is valid"`
	Certificate string          `json:"certificate,omitempty" jsonschema:"the certificate and its chain, in PEM"`
	Key         json.RawMessage `json:"key,omitempty" jsonschema:"reference to the encrypted key; absent if the files have none"`
	Problem     *base.Notice    `json:"problem,omitempty"`
}

// ReadCertificateFiles is POST /certificates/read.
var ReadCertificateFiles = wire.Op[wire.Body[CertificateUpload], UploadedCertificate]{
	ID:      "readCertificateFiles",
	Method:  http.MethodPost,
	Path:    "/certificates/read",
	Role:    odb.Developer,
	Effect:  wire.ReadOnly,
	Summary: "Convert certificate and key files to the fields of a certificate definition. The key is returned encrypted. Nothing is saved.",
}
