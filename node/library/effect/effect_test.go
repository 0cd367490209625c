package effect_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/library/effect"
)

func wantWrites(t *testing.T, want bool, calls string) {
	t.Helper()
	for call := range strings.Lines(strings.TrimSpace(calls)) {
		name, args, _ := strings.Cut(strings.TrimSpace(call), " ")
		if got := effect.Of(name).Writes([]byte(args)); got != want {
			t.Errorf("%s %s: writes=%t, want %t", name, args, got, want)
		}
	}
}

func TestReads(t *testing.T) {
	wantWrites(t, false, `
		kv.get {}
		blob.base64 {}
		ldap.search {}
		http.request {}
		http.request {"method":"HEAD","path":"/a?method=find","headers":{"X-Payment-Method":"card"},"query":{"payment_method":1}}
		http.request {"method":"GET","json":{"query":{"_method":1}}}
		http.request {"method":"GET","text":"a=1","content_type":"application/x-www-form-urlencoded"}
		http.request {"method":"GET","text":"{}","headers":{"content-type":"application/vnd.api+json; charset=UTF-8"}}
		http.request {"secrets":{"/headers/X-Token":{"secret":"a"}}}
		redis.command {"command":"hgetall"}
		redis.pipeline {"commands":[["GET","a"],["TTL","a"]]}
		sql.query {"sql":"select count(*) from t where note = 'update' and name like :a escape '\\';"}
		sql.exec {"sql":"--all\nwith a as (select 1) select lower(b) from a"}
		sql.transaction {"statements":[{"sql":"select 1"},{"sql":"select 2"}]}`)
}

func TestWrites(t *testing.T) {
	wantWrites(t, true, `
		kv.set {}
		kv.addedLater {}
		added.later {}
		http.request []
		http.request {"json":1}
		http.request {"method":"DELETE"}
		http.request {"method":"POST","headers":{"X-HTTP-Method-Override":"GET"}}
		http.request {"headers":{"x-http-method-override":"DELETE"}}
		http.request {"headers":{"X_HTTP_METHOD":"DELETE"}}
		http.request {"Headers":{"X-Method-Override":"DELETE"}}
		http.request {"query":{"_method":"DELETE"}}
		http.request {"query":{"$httpMethod":"DELETE"}}
		http.request {"query":{"_method[]":"DELETE"}}
		http.request {"path":"/a?b=1;%5Fmethod=DELETE"}
		http.request {"method":"GET","text":"a=1&_METHOD=DELETE","content_type":"application/x-www-form-urlencoded"}
		http.request {"method":"GET","text":"{\"_method\":\"DELETE\"}","content_type":"application/json"}
		http.request {"method":"GET","text":"a"}
		http.request {"method":"GET","text":"_method=DELETE","content_type":"application/json"}
		http.request {"method":"GET","text":"--b","content_type":"multipart/form-data; boundary=b"}
		http.request {"method":"GET","json":1,"content_type":"application/json","headers":{"content-type":"multipart/form-data; boundary=b"}}
		http.request {"method":"GET","json":"&_method=DELETE&","content_type":"application/x-www-form-urlencoded"}
		http.request {"method":"GET","json":1,"content_type":"application/json; charset=utf-16"}
		http.request {"method":"GET","json":1,"headers":{"Content-Encoding":"br"}}
		http.request {"method":"GET","json":1,"gzip":true}
		http.request {"headers":{"cookie":"a=1; _method=DELETE"}}
		http.request {"query":{"[_method]":"DELETE"}}
		http.request {"method":"GET","json":{"_method":"DELETE"}}
		http.request {"method":"GET","base64":"X21ldGhvZD1QVVQ="}
		http.request {"secrets":{"/json/token":{"secret":"a"}}}
		http.request {"secrets":{"/query/_method":{"secret":"a"}}}
		redis.command {}
		redis.command {"command":"GETDEL"}
		redis.command {"command":7}
		redis.pipeline {"commands":[["GET","a"],["DEL","a"]]}
		redis.pipeline {"commands":[[]]}
		sql.query []
		sql.query {"sql":"select pay(1)"}
		sql.query {"sql":"select audit.log('a')"}
		sql.query {"sql":"select \"Count\"(1)"}
		sql.query {"sql":"select 1; drop table t"}
		sql.query {"sql":"select 1 commit"}
		sql.query {"sql":"select * from t for update"}
		sql.query {"sql":"select * from t for key share"}
		sql.query {"sql":"select s.nextval from dual"}
		sql.query {"sql":"select 1 /*!, pay(1) */"}
		sql.query {"sql":"select 'a\\'', pay(1), ''"}
		sql.transaction {"statements":[{"sql":"select 1"},{"sql":"delete from t"}]}`)
}

func FuzzWrites(f *testing.F) {
	f.Add(`{"path":"?%5Fmethod","text":"a","secrets":{"/":1},"sql":"select a.b(1);","commands":[[]]}`)
	f.Fuzz(func(_ *testing.T, args string) {
		for _, e := range []effect.Effect{effect.ByRequest, effect.ByStatement, effect.ByCommand} {
			e.Writes([]byte(args))
		}
	})
}
