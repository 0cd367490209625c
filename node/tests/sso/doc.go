// Package sso tests single sign-on on complete nodes, against npm's oidc-provider and OpenLDAP.
package sso
