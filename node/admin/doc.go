// Package admin serves the admin API on a node's control port, for the command line, the desktop
// app and scripts.
//
// [API] routes the operations that features declare in node/wire, and describes them in an OpenAPI
// document. For every route, it authenticates the caller, checks the role, applies the limits,
// writes the audit entry and maps errors to responses. The handlers belong to the features.
package admin
