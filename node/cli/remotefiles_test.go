package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"signalbox.internal/build/testservers"
)

func TestRemoteFilesGuide(t *testing.T) {
	t.Parallel()
	sftp, ftp, s3 := testservers.OpenSSH(t), testservers.VSFTPD(t, testservers.ExplicitTLS), testservers.MinIO(t)
	smb, bank := testservers.Samba(t), testservers.OpenSSH(t, "ForceCommand internal-sftp -p open,write,close")
	client, err := minio.New(s3.Address(), &minio.Options{Creds: credentials.NewStaticV4(s3.User, s3.Password, ""), Region: "us-east-1"})
	if err == nil {
		err = client.MakeBucket(t.Context(), "orders", minio.MakeBucketOptions{})
	}
	if err != nil {
		t.Fatal(err)
	}
	followConnectionGuide(t, "../reference/connections/file-servers.md", "10.0.0.0/8", "127.0.0.0/8",
		"sftp.example.com port=22 username=orders", fmt.Sprintf("%s port=%d username=%s", sftp.Host, sftp.Port, sftp.User),
		"partner.key", sftp.KeyFile, "=/out", "="+sftp.Root, "SHA256:FINGERPRINT", sftp.Fingerprints["ed25519"],
		"ftp.example.com, port: 21, username: orders", fmt.Sprintf("%s, port: %d, username: %s", ftp.Host, ftp.Port, ftp.User),
		"mode: starttls", fmt.Sprintf("mode: starttls, ca: %q", ftp.CA), ": /out", ": "+ftp.Root,
		"files.example.com, port: 445", fmt.Sprintf("%s, port: %d", smb.Host, smb.Port), `ACME\orders`, `ACME\`+smb.User, "SMB-PASSWORD", smb.Password,
		"share: archive", "share: "+testservers.EncryptedShare,
		"bank.example.com port=22 username=acme", fmt.Sprintf("%s port=%d username=%s", bank.Host, bank.Port, bank.User),
		"bank.key", bank.KeyFile, "SHA256:BANK", bank.Fingerprints["ed25519"], "=/in ", "="+bank.Root+" ",
		"s3.example.com, port: 443", fmt.Sprintf("%s, port: %d, tls: {mode: none}", s3.Host, s3.Port), "ACCESS-KEY", s3.User, "SECRET-KEY", s3.Password)
	for root, name := range map[string]string{
		sftp.Root: "receipts/monday.csv.json", ftp.Root: "receipts/tuesday.csv.json", smb.Root: "receipts/thursday.csv.json", bank.Root: "payments-0001.csv",
	} {
		if _, err := os.Stat(filepath.Join(root, name)); err != nil {
			t.Error(err)
		}
	}
}
