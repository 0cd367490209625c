package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire/projectapi"
)

// PlannedPackage is an alias for [api.PlannedPackage].
type PlannedPackage = api.PlannedPackage

// FileChange is an alias for [api.FileChange].
type FileChange = api.FileChange

// Project is an alias for [api.Project].
type Project = api.Project

// ProjectDefinition is an alias for [api.ProjectDefinition].
type ProjectDefinition = api.ProjectDefinition

// ProjectPackage is an alias for [api.ProjectPackage].
type ProjectPackage = api.ProjectPackage

// Project returns the definitions and package versions that can be applied to other clusters.
// [Client.Source] returns the files of a package.
func (c *Client) Project(ctx context.Context) (Project, error) {
	return Call(ctx, c, projectapi.ExportProject, projectapi.ExportProjectInput{})
}
