// Package integrations declares the requests and responses of the admin API's routes for integrations. They follow the
// model, so they are not part of the public Go API.
package integrations
