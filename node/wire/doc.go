// Package wire describes the operations of the admin API. Its subpackages declare them, one per
// feature, with the types that are new to them. The router, the parsing of requests, the OpenAPI
// document, the Go client and the pages' TypeScript functions all derive from these declarations.
//
// This package and its subpackages are not part of the public Go API, and can change in any
// release. Programs use the methods of node/admin/client.
package wire
