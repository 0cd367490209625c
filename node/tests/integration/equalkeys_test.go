package integration_test

import "fmt"

// orderEqualKeys writes texts to an integer column, so 07 and 7 are equal only to the database. The later record wins.
func orderEqualKeys(s *site, db database) {
	const named, table = "table: people", "table: spelled"
	s.exec(db, "CREATE TABLE spelled (id integer PRIMARY KEY, email varchar(20), city varchar(20))")
	s.deploy("retain", "name: retain", "name: spelled", named, table, "postgres", db.driver,
		"{path: id, type: integer}", "{path: id}", "{from: id}, type: integer", "{from: id}")
	others := numbered(200, `{"id":"10%d","email":"other","city":"Ulm"}`, ",")
	s.drop("1.json", `[{"id":"1","email":"a","city":"Ulm"},{"id":"7","email":"first"},`+others+`,{"id":"07","email":"second","city":"Hof"}]`)
	s.done(203, 0, 0)
	s.hasRows(db, "SELECT email FROM spelled WHERE id < 10 ORDER BY id", "a", "second")

	s.deploy("replace", "name: replace", "name: respelled", named, table, "postgres", db.driver,
		"each: emails[]", "each: emails[]\n    allow_empty: true")
	others = numbered(200, `{"id":"10%d","emails":["x","y"]}`, ",")
	for i, c := range []struct{ constraint, records, want string }{
		{"", `{"id":"7","emails":["first"]},{"id":"07","emails":["second"]},` + others, "1,second"},
		{"", `{"id":"7","emails":["first"]},` + others + `,{"id":"07","emails":["second"]}`, "1,second"},
		{"", `{"id":"7","emails":["first"]},{"id":"07","emails":[]},` + others, "0,NULL"},
		{", UNIQUE (id, email)", `{"id":"7","emails":["a","same"]},{"id":"07","emails":["same"]},` + others, "1,same"},
	} {
		s.exec(db, "DROP TABLE spelled", "CREATE TABLE spelled (id integer, email varchar(20)"+c.constraint+")")
		s.drop(fmt.Sprint(i, ".txt"), "["+c.records+"]")
		s.done(202, 0, 0)
		s.hasRows(db, "SELECT count(*), min(email) FROM spelled WHERE id = 7", c.want)
		s.hasRows(db, "SELECT count(*) FROM spelled WHERE id <> 7", "400")
	}

	// Distinct keys are written once, so no generated ID is lost to a rollback.
	if generated := map[string]string{"postgres": "serial", "mysql": "integer AUTO_INCREMENT"}[db.driver]; generated != "" {
		s.exec(db, "DROP TABLE spelled", "CREATE TABLE spelled (n "+generated+" PRIMARY KEY, id integer, email varchar(20))")
		s.drop("distinct.txt", "["+others+`,{"id":"7","emails":[]}]`)
		s.done(201, 0, 0)
		s.hasRows(db, "SELECT count(*), min(n) FROM spelled", "400,1")
	}

	// In PostgreSQL, the prepared query for the keys fails once after their type has changed.
	s.exec(db, "DROP TABLE spelled", "CREATE TABLE spelled (id varchar(9), email varchar(20))")
	s.drop("texts.txt", `[{"id":"7","emails":["first"]},{"id":"07","emails":["second"]},`+others+"]")
	s.done(202, 0, 0)
	s.hasRows(db, "SELECT count(*) FROM spelled", "402")
}
