package main

import (
	"os/exec"
	"testing"

	"signalbox.internal/build/testkit"
)

const taggedScript = `
import sys
sys.path.insert(0, "../../../sdk/python")
from signalbox.codec import dumps
from signalbox.operations import LdapChange, LdapConnection, RedisConnection

def host(operation, arguments):
    print(dumps(arguments).decode())
    entry = {"dn": "x", "attributes": {}, "binary": {"photo": ["/w=="]}}
    return {"redis.pipeline": [["a", {"base64": "/w=="}], None], "ldap.modify": {"dn": "x"}, "ldap.search": {"entries": [entry], "referrals": []}}[operation]

print(RedisConnection(host, "r").pipeline([("SET", b"\xff", 1)]))
LdapConnection(host, "d").modify("x", [LdapChange(op="add", attribute="photo", values=[b"\xff"])])
print(LdapConnection(host, "d").search("(id=:id)", params={"id": b"\xff"}).entries[0].binary)
`

// Without a tag, bytes would arrive as their Base64 text.
func TestPythonTagsBinaryValues(t *testing.T) {
	t.Parallel()
	testkit.Uses(t, "../../../sdk/python/signalbox")
	out, err := exec.CommandContext(t.Context(), testkit.Python(t), "-B", "-c", taggedScript).CombinedOutput()
	const want = `{"connection":"r","commands":[["SET",{"base64":"/w=="},1]]}
[['a', b'\xff'], None]
{"connection":"d","dn":"x","changes":[{"op":"add","attribute":"photo","values":[{"base64":"/w=="}]}]}
{"connection":"d","filter":"(id=:id)","params":{"id":{"base64":"/w=="}}}
{'photo': [b'\xff']}
`
	if err != nil || string(out) != want {
		t.Errorf("%v\n%s\nwant:\n%s", err, out, want)
	}
}
