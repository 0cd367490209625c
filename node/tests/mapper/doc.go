// Package mapper tests the routes behind the console's mapper, and runs the code that it generates
// against real databases. The frontend's generate.test.ts derives that code from testdata/*/columns.json.
package mapper
