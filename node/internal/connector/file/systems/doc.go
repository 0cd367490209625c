// Package systems has the tests that local folders, SFTP, FTP, SMB and S3 all pass, against
// real servers. It has no code of its own.
package systems
