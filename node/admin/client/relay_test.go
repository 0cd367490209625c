package client_test

import (
	"testing"

	"signalbox.internal/node/admin/client"
)

func TestParseRelay(t *testing.T) {
	for address, valid := range map[string]bool{
		"ssh://relay/18183": true, "ssh://ada@relay.example:2222/18183/": true, "ssh://[2001:db8::1]/1": true, "ssh://ada%40corp@relay/1": true,
		"ssh://relay": false, "ssh://relay/0": false, "ssh://relay/65536": false, "ssh://relay:0/1": false, "ssh://relay/1/2": false,
		"ssh://relay/1?x": false, "ssh:///1": false, "https://relay/1": false, "ssh://ada:secret@relay/1": false,
		"ssh://-v/1": false, "ssh://-v@relay/1": false, "ssh://a$b/1": false, "ssh://a%20b@relay/1": false,
	} {
		if _, err := client.ParseRelay(address); (err == nil) != valid {
			t.Errorf("%s: got %v, want valid=%v", address, err, valid)
		}
	}
}
