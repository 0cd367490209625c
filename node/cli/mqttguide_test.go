package cli_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/nodetest"
)

func TestMQTTGuide(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	needPrograms(t, "bash", "mosquitto_pub", "mosquitto_sub")
	binary, err := exec.LookPath("signalbox") // provided by testscript
	if err != nil {
		t.Fatal(err)
	}
	const example, forwarding = "../reference/connections/mqtt.md", "mqtt-forwarding.md"
	broker := testservers.Mosquitto(t, nil, guideBlocks(t, forwarding, "ini"))
	var received testkit.Buffer
	api := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(&received, r.Body) }))
	t.Cleanup(api.Close)
	dir := t.TempDir()
	nodetest.Up(t, binary, filepath.Join(dir, "signalbox-data"))

	here := strings.NewReplacer("1883", strconv.Itoa(broker.Port), "http://127.0.0.1:8080", api.URL)
	commands := guideBlocks(t, example, "sh") + guideBlocks(t, forwarding, "sh")
	if out, want := typed(t, dir, here.Replace(commands)), guideBlocks(t, example, ""); !strings.Contains(out, want) {
		t.Errorf("the output lacks %s:\n%s", want, out)
	}
	testkit.Eventually(t, "the API receives the reading", func() bool {
		return strings.Contains(received.String(), `"sensor":"field/pump"`) && strings.Contains(received.String(), `"value":3.2`)
	})
}
