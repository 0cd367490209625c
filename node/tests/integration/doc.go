// Package integration tests generated integrations on complete nodes, by what their targets receive. The mapper
// files test the routes of the integration editor, and that databases store the values that a preview shows.
// They also run the package in testdata/mapper, which the mapper of an earlier release generated.
package integration
