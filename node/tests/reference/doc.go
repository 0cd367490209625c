// Package reference generates the pages in docs/reference that describe the code: commands,
// definition kinds, node.toml, error codes, causes, metrics and the admin API. Its tests fail when a
// page is out of date; "make docs" rewrites the pages.
//
// The text directory holds what the code cannot provide: the introduction of each page and the
// descriptions of the error codes. The package exports nothing and is not part of any binary.
package reference
