package todoapi

// CodeRestored is the error code of a file whose progress a restore has lost.
const CodeRestored = "restored"
