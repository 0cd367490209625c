// Package integrationapi declares the admin operations for integrations, with their types. These follow the
// model.
package integrationapi
