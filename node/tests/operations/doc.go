// Package operations tests what operators use on complete nodes: the health model, promotion, single
// sign-on (against npm's oidc-provider, OpenLDAP and Samba) and relay tunnels (against OpenSSH).
package operations
