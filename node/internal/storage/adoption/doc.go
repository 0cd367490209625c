// Package adoption brings definitions that an earlier release stored under the current defaults. It
// pins the former behavior where a change could lock out a partner or corrupt data, and has the
// rules that only new and changed definitions must follow. DESIGN.md has the reasons.
package adoption
