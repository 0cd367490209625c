// Command typegen generates what the user interface needs to know about the Go side:
//
//   - the TypeScript types of the JSON of the admin API and of the app
//   - a TypeScript function for each operation in node/wire
//   - the effects of those operations, for the desktop app's guard
//
// It parses Go source, so there is no list of types or operations to maintain.
// Run it in the repository's top folder: go run ./app/typegen. A test fails if a file is outdated.
package main

import (
	"fmt"
	"os"
)

// The generated files.
const (
	typesFile      = "frontend/src/api/types.ts"
	operationsFile = "frontend/src/api/operations.ts"
	rulesFile      = "app/rules.go"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "typegen:", err)
		os.Exit(1)
	}
}

func run() error {
	files, err := generate(".")
	if err != nil {
		return err
	}
	for path, text := range files {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			return err
		}
	}
	return nil
}
