// Package columns knows what the column types of PostgreSQL, MySQL, MariaDB and SQLite can store. It selects the
// converter and its options for a target's field, so that a value is stored unchanged or its record is rejected.
package columns
