package odb

import "testing"

func TestZatoRoutes(t *testing.T) {
	for routes, valid := range map[string]bool{
		"service=a": true, "service=a&input=text&MSH-9.1=ADT service=b&MSH-3=A+B": true,
		"MSH-3=A": false, "service=a&PID-3=1": false, "service=a&input=item": false, "service=a b": false, "service=%zz": false,
	} {
		for _, body := range []string{"hl7", "text"} {
			var f Faults
			spec := ChannelSpec{Transport: "tcp", Body: body, Zato: map[string]string{"routes": routes}}
			if spec.validateZato(&f); (len(f) == 0) != (valid && body == "hl7") {
				t.Errorf("%s with body=%s: got %v", routes, body, f)
			}
		}
	}
}
