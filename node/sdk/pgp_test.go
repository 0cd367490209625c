package sdk_test

import (
	"testing"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
	"signalbox.internal/node/service"
)

func TestPGPWorksWithoutKeysInTests(t *testing.T) {
	type request struct {
		Blob   sdk.Blob `json:"blob"`
		Verify []string `json:"verify,omitempty"`
	}
	relay, err := sdk.Func("relay", func(c *sdk.Ctx, in *request) (*sdk.PGPContent, error) {
		message, err := c.PGPEncrypt(in.Blob, sdk.PGPEncryptOptions{To: []string{"us"}, Sign: c.PGP().Signer.Key})
		if err != nil {
			return nil, err
		}
		content, err := c.PGPDecrypt(message, sdk.PGPDecryptOptions{Keys: []string{"us"}, Verify: in.Verify})
		if err != nil {
			return nil, err
		}
		signature, err := c.PGPSign(content.Blob, sdk.PGPSignOptions{Key: "us"})
		if err == nil {
			content, err = c.PGPVerify(content.Blob, sdk.PGPVerifyOptions{Keys: []string{"us"}, Signature: &signature})
		}
		return &content, err
	})
	if err != nil {
		t.Fatal(err)
	}
	kit := sdktest.New(t, nil, relay).ByMessage(service.Message{Meta: map[string]any{"pgp": sdk.PGPInfo{Signer: &sdk.PGPSigner{Key: "bank"}}}})
	blob := kit.Blob([]byte("a;b"), "", "a.csv")
	var got sdk.PGPContent
	if err := kit.Invoke("relay", request{blob, []string{"bank"}}, &got); err != nil || string(kit.Bytes(got.Blob)) != "a;b" || got.Blob.Name != "a.csv" || got.Signer.Key != "us" {
		t.Errorf("got %+v, %v", got, err)
	}
	if err := service.AsError(kit.Invoke("relay", request{blob, []string{"other"}}, nil)); err == nil || err.Code != "pgp_signature" {
		t.Errorf("another signer: got %v", err)
	}
}
