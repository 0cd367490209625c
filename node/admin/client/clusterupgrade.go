package client

import (
	"context"
	"encoding/base64"
	"io"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/upgradeapi"
)

// UploadBinary streams a binary to a node, which verifies and stores it. signature is the content
// of its .minisig file. Role admin.
func (c *Client) UploadBinary(ctx context.Context, binary io.Reader, signature []byte) (base.UpgradeBinary, error) {
	return c.Call(ctx, upgradeapi.UploadBinary, upgradeapi.UploadBinaryInput{Signature: base64.StdEncoding.EncodeToString(signature), Body: binary})
}
