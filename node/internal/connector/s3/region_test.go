package s3

import (
	"testing"

	"signalbox.internal/odb"
)

func TestRegion(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ host, set, want string }{
		"in the host":    {"s3.eu-central-1.amazonaws.com", "us-east-1", "eu-central-1"},
		"dual stack":     {"s3.dualstack.eu-west-1.amazonaws.com", "us-east-1", "eu-west-1"},
		"global":         {"s3.amazonaws.com", "us-east-1", "us-east-1"},
		"set explicitly": {"s3.eu-central-1.amazonaws.com", "eu-north-1", "eu-north-1"},
		"another vendor": {"s3.eu-central-1.example.com", "us-east-1", "us-east-1"},
	} {
		if got := region(&odb.OutgoingSpec{Host: c.host, S3: odb.S3Connection{Region: c.set}}); got != c.want {
			t.Errorf("%s: the region is %s, want %s", name, got, c.want)
		}
	}
}
