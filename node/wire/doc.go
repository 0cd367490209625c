// Package wire describes the operations of the admin API. Its subpackages declare them, one per
// feature, with that feature's types. The router, the parsing of requests, the OpenAPI document, the
// Go client and the pages' TypeScript functions all derive from these declarations.
package wire
