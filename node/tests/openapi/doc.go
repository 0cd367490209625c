// Package openapi checks the OpenAPI document of a complete node, and that node's requests and
// responses, with the independent validator kin-openapi.
package openapi
