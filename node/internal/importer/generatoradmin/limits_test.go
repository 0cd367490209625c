package generatoradmin_test

import (
	"testing"

	"signalbox.internal/node/internal/importer/openapi"
	"signalbox.internal/node/internal/importer/soapclient"
	"signalbox.internal/node/wire/generatorapi"
)

// The operations cannot import the importers' limits, so they repeat them.
func TestBodyLimitsFollowTheImporters(t *testing.T) {
	t.Parallel()
	if got, want := generatorapi.GenerateClient.MaxBody, int64(2*openapi.MaxSize); got != want {
		t.Errorf("generateClient accepts %d bytes, want %d", got, want)
	}
	if got, want := generatorapi.DescribeWSDL.MaxBody, int64(2*soapclient.MaxUpload); got != want {
		t.Errorf("describeWSDL accepts %d bytes, want %d", got, want)
	}
}
