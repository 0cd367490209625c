package testservers

import (
	"bytes"
	"os/exec"
	"testing"
)

// MCPClient runs the client of the official MCP SDK for TypeScript.
type MCPClient struct{ node, script string }

// MCP installs the SDK from npm, which can take minutes.
func MCP(t testing.TB) MCPClient {
	t.Helper()
	return MCPClient{Program(t, "node", "nodejs"), npmScript(t, "mcp", "client.mjs")}
}

// Call signs in with OAuth client credentials as the server at url directs, and calls a tool. mode is legacy for a
// version with initialize, or auto for the latest. The result is JSON with the members version, tools and result.
func (c MCPClient) Call(t testing.TB, url, mode, tool, arguments string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), c.node, c.script, url, mode, tool, arguments)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("call %s with the MCP SDK: %v\n%s", tool, err, &stderr)
	}
	return string(out)
}
