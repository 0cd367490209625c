package demo

import (
	"path/filepath"
	"runtime"

	"signalbox.internal/odb/shellword"
)

// Tour returns the commands that show the demo, in the order to try them.
// traffic is the node's traffic address, such as http://127.0.0.1:11223, and
// samples is the folder with the input files.
func Tour(traffic, samples string) []string {
	curl := curlCommand()
	address := func(path string) string { return shellword.Quote(traffic + "/demo/" + path) }
	body := func(format, name string) string {
		return "-H " + shellword.Quote("Content-Type: application/"+format) + " --data-binary " + shellword.Quote("@"+filepath.Join(samples, name)) + " "
	}
	return []string{
		curl + body("xml", "ecb-rates.xml") + address("rates"),
		curl + address("convert?from=USD&to=PLN&amount=10"),
		curl + "-i " + body("xml", "order.xml") + address("orders"),
		curl + body("json", "order-bad.json") + address("orders"),
		curl + address("orders/PO-1001"),
		curl + "-u demo:demo-password-1 " + address("secure/whoami"),
	}
}

// FailTwice returns the command that makes the next two calls of the mock partner fail.
func FailTwice(partner string) string {
	return curlCommand() + "-d " + shellword.Quote(`{"fail":2}`) + " " + partner + "/v1/simulate"
}

func curlCommand() string {
	if runtime.GOOS == "windows" {
		return "curl.exe -s " // in Windows PowerShell, curl is an alias of Invoke-WebRequest
	}
	return "curl -s "
}
