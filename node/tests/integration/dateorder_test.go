package integration_test

import "testing"

// The node maps a whole batch, unless a field uses $meta.
func TestDayBeforeMonth(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	db := s.useDatabase("sqlite")
	for name, note := range map[string]string{"batch": "sku", "script": "$meta.file"} {
		s.sub(name, func(s *site) {
			s.exec(db, "DROP TABLE IF EXISTS mirrored", "CREATE TABLE mirrored (sku integer UNIQUE, due text, note text)")
			s.deploy("mirror", "name: mirror", "name: "+name, "format: csv", "format: csv\n  date_format: yyyy-dd-MM", "mode: mirror", "mode: upsert",
				"{to: qty, value: qty, type: integer}", "{to: due, value: due, type: date}\n      - {to: note, value: "+note+"}")
			s.drop("1.csv", "sku,qty,due\n1,1,2027-31-03\n2,1,2027-03-31\n"+numbered(40, "10%d,1,2027-04-03", "\n")+"\n")
			s.done(41, 0, 1)
			s.rejected(3, "has the day before the month")
			s.hasRows(db, "SELECT due, count(*) FROM mirrored GROUP BY due ORDER BY due", "2027-03-04,40", "2027-03-31,1")
		})
	}
}
