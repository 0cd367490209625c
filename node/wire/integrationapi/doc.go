// Package integrationapi declares the admin operations for integrations, with their types. These follow the
// model, so they are not part of the public Go API.
package integrationapi
