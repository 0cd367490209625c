package nodeadmin

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/keypair"
	"signalbox.internal/odb/textlimit"
)

const (
	maxFiles = 20
	// maxCertificates bounds the pairwise comparisons within one text or upload.
	maxCertificates = 200
)

// Sealer encrypts the plaintext secrets of a spec. current is the stored spec, or nil.
type Sealer interface {
	Seal(kind, name string, spec, current odb.Spec) error
}

func describeCertificates(_ *endpoint.Call, in wire.Body[nodeapi.CertificateTexts]) (api.List[nodeapi.CertificateDescription], error) {
	items := make([]nodeapi.CertificateDescription, len(in.Body.Texts))
	for i, text := range in.Body.Texts {
		public, _ := keypair.Split(text)
		if !keypair.HasCertificate(public) {
			continue
		}
		found, err := keypair.Read([]byte(public))
		if err != nil || len(found.Certificates) == 0 || len(found.Certificates) > maxCertificates {
			continue
		}
		leaf := leafOf(found.Certificates)
		items[i].Summary = &nodeapi.CertificateSummary{
			Hosts:  append([]string{}, keypair.Names(leaf)...),
			Issuer: cmp.Or(leaf.Issuer.CommonName, leaf.Issuer.String()),
			Serial: leaf.SerialNumber.Text(16),
			From:   leaf.NotBefore.UTC(),
			Until:  leaf.NotAfter.UTC(),

			Subject: cmp.Or(leaf.Subject.CommonName, leaf.Subject.String()),
		}
	}
	return api.List[nodeapi.CertificateDescription]{Items: items}, nil
}

// leafOf returns the newest certificate that has issued none of the others. all must not be empty.
func leafOf(all []*x509.Certificate) *x509.Certificate {
	leaves := slices.DeleteFunc(slices.Clone(all), func(issuer *x509.Certificate) bool {
		return slices.ContainsFunc(all, func(c *x509.Certificate) bool {
			return bytes.Equal(c.RawIssuer, issuer.RawSubject) && !bytes.Equal(c.RawSubject, issuer.RawSubject)
		})
	})
	if len(leaves) == 0 {
		return all[0]
	}
	return slices.MaxFunc(leaves, func(a, b *x509.Certificate) int { return a.NotBefore.Compare(b.NotBefore) })
}

func (h Handlers) readCertificateFiles(c *endpoint.Call, in wire.Body[nodeapi.CertificateUpload]) (nodeapi.UploadedCertificate, error) {
	if len(in.Body.Files) > maxFiles {
		return nodeapi.UploadedCertificate{}, odb.Faults{{Pointer: "/files", Message: fmt.Sprintf("must have at most %d files", maxFiles)}}.Err("read", "certificate")
	}
	found, problem := readFiles(in.Body)
	if problem != nil {
		return nodeapi.UploadedCertificate{Problem: problem}, nil
	}
	name := cmp.Or(odb.CleanName(in.Body.Name), renewedBy(c.Env.Running(), leafOf(found.Certificates)))
	if len(found.Keys) == 0 {
		out := nodeapi.UploadedCertificate{Name: nameFor(name, leafOf(found.Certificates))}
		for _, c := range found.Certificates {
			out.Certificate += toPEM("CERTIFICATE", c.Raw)
		}
		return out, nil
	}
	pair, err := found.Pair()
	if err != nil {
		return nodeapi.UploadedCertificate{Problem: uploadProblem("certificate_key_mismatch", "", err.Error())}, nil //nolint:nilerr // unusable files are a result
	}
	out := nodeapi.UploadedCertificate{Name: nameFor(name, pair.Leaf)}
	for _, der := range pair.Certificate {
		out.Certificate += toPEM("CERTIFICATE", der)
	}
	out.Key, err = h.sealKey(out.Name, pair.PrivateKey)
	return out, err
}

func (h Handlers) sealKey(name string, key any) (json.RawMessage, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, fmt.Errorf("encode the private key: %w", err)
	}
	spec := &odb.CertificateSpec{Key: odb.ClearSecret(toPEM("PRIVATE KEY", der))}
	if err := h.Sealer.Seal("certificate", name, spec, nil); err != nil {
		return nil, err
	}
	return json.Marshal(spec.Key)
}

// readFiles returns at least one certificate, or a problem.
func readFiles(upload nodeapi.CertificateUpload) (keypair.Found, *base.Notice) {
	var all keypair.Found
	for _, file := range upload.Files {
		found, problem := readFile(file, upload.Password)
		if problem != nil {
			return all, problem
		}
		all = all.And(found)
		if len(all.Certificates)+len(all.Keys) > maxCertificates {
			return all, uploadProblem("certificate_too_many", "", fmt.Sprintf("the files have more than %d certificates and keys", maxCertificates))
		}
	}
	if len(all.Certificates) == 0 {
		return all, uploadProblem("certificate_missing", "", "the files have no certificate")
	}
	return all, nil
}

func readFile(file nodeapi.CertificateFile, password string) (keypair.Found, *base.Notice) {
	protected := false
	text, err := keypair.ToPEM(file.Content, func() (string, error) {
		protected = true
		return password, nil
	})
	var found keypair.Found
	if err == nil {
		found, err = keypair.Read([]byte(text))
	}
	if err == nil {
		return found, nil
	}
	code := "certificate_file_unreadable"
	switch {
	case protected && password == "":
		code = "certificate_password_needed"
	case protected:
		code = "certificate_password_wrong"
	case strings.Contains(text, "ENCRYPTED PRIVATE KEY") || strings.Contains(text, "4,ENCRYPTED"):
		code = "certificate_key_encrypted"
	}
	name := textlimit.Runes(file.Name, 200)
	return found, uploadProblem(code, name, name+": "+err.Error())
}

func uploadProblem(code, file, text string) *base.Notice {
	cause := &base.Cause{Code: code}
	if file != "" {
		cause.Params = map[string]string{"file": file}
	}
	return &base.Notice{Text: text, Cause: cause}
}

// renewedBy returns the name of the uploaded certificate whose hosts a new one covers, with the same type of key.
// It is empty if there is none. snap can be nil.
func renewedBy(snap *odb.Snapshot, leaf *x509.Certificate) string {
	if snap == nil {
		return ""
	}
	isLost := func(host string) bool { return !slices.Contains(keypair.Names(leaf), host) }
	for _, d := range odb.Each[*odb.CertificateSpec](snap) {
		found, err := keypair.Read([]byte(d.S.Certificate))
		if err != nil || len(found.Certificates) == 0 || !d.S.Enabled || d.S.ACME.Active() {
			continue
		}
		former := leafOf(found.Certificates)
		hosts := keypair.Names(former)
		if len(hosts) > 0 && !slices.ContainsFunc(hosts, isLost) && former.PublicKeyAlgorithm == leaf.PublicKeyAlgorithm {
			return d.Name
		}
	}
	return ""
}

// nameFor returns the requested name, or else one that is derived from the certificate's first host.
func nameFor(requested string, leaf *x509.Certificate) string {
	if name := odb.CleanName(requested); name != "" {
		return name
	}
	hosts := keypair.Names(leaf)
	if len(hosts) > 0 {
		name := strings.Replace(hosts[0], "*", "wildcard", 1)
		if odb.CheckName(name) == nil {
			return name
		}
	}
	return "certificate"
}

func toPEM(kind string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}
