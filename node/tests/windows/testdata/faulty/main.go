// Command faulty is a release that passes the checks of an upgrade and then fails to start. It hangs
// if the data directory contains a file named hang.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"
)

func main() {
	_, err := os.Stat(filepath.Join(os.Args[0], "../../../hang"))
	switch {
	case os.Args[1] == "version":
		fmt.Println(`{"version":"99.0.0","platform":"windows/amd64","odb_schema":9999}`)
	case slices.Contains(os.Args, "--try"):
		fmt.Println(`{}`)
	case err == nil:
		time.Sleep(time.Hour)
	default:
		panic("this release is faulty")
	}
}
