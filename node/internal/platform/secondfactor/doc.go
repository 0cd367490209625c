// Package secondfactor implements the second factor of local accounts: time-based one-time passwords
// (TOTP, RFC 6238) and recovery codes.
//
// An account's [State] is stored in its password column, in front of the password hash. It is therefore
// replicated, cached and backed up with the account and needs no schema migration. A release without this
// package cannot parse the column and rejects every password for the account.
//
// The ODB cannot compare and swap an account, so every read-modify-write of one must use [Manager.Update].
package secondfactor
