package bench

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/ops/demo"
)

// pythonConvert is the demo's service rates.convert for gunicorn: the same two
// queries on the same file and the same exact calculation, in a bare WSGI
// function with a connection a worker that stays open. sqlite3 keeps its
// prepared statements by itself.
const pythonConvert = `import json, os, re, sqlite3
from decimal import Decimal, ROUND_HALF_EVEN, getcontext
from urllib.parse import parse_qs

getcontext().prec = 60
CURRENCY = re.compile(r"[A-Z]{3}")
AMOUNT = re.compile(r"-?(0|[1-9][0-9]{0,23})(\.[0-9]{1,6})?")
db = None

def convert(source, target, amount):
    global db
    if db is None:
        db = sqlite3.connect(os.environ["CONVERT_FILE"])
    day = db.execute("SELECT max(day) AS day FROM rate").fetchone()[0]
    rates = dict(db.execute("SELECT currency, rate FROM rate WHERE day = ? AND currency IN (?, ?)", (day, source, target)).fetchall())
    rates["EUR"] = "1"
    a, b = Decimal(rates[source]), Decimal(rates[target])
    return {
        "from": source, "to": target, "amount": amount, "date": day,
        "rate": str((b / a).quantize(Decimal("0.000001"), ROUND_HALF_EVEN)),
        "result": str((Decimal(amount) * b / a).quantize(Decimal("0.01"), ROUND_HALF_EVEN)),
    }

def app(environ, start_response):
    q = parse_qs(environ["QUERY_STRING"])
    source, target, amount = q["from"][0], q["to"][0], q["amount"][0]
    if not (CURRENCY.fullmatch(source) and CURRENCY.fullmatch(target) and AMOUNT.fullmatch(amount)):
        start_response("400 Bad Request", [("Content-Length", "0")])
        return [b""]
    body = json.dumps(convert(source, target, amount)).encode()
    start_response("200 OK", [("Content-Type", "application/json"), ("Content-Length", str(len(body)))])
    return [body]
`

// convert measures a service that lives from its database: the demo's conversion
// of currencies, against gunicorn with gevent on the same SQLite file.
func (b *bench) convert(ctx context.Context) error {
	dir := filepath.Join(b.dir, "convert")
	node, ready, err := startNode(ctx, b.binary, "up", "--demo", "--dir", dir, "--traffic", "127.0.0.1:0", "--control", "127.0.0.1:0", "-o", "json")
	if err != nil {
		return err
	}
	defer node.stop()
	if err := sendRates(ctx, ready.Traffic+"/demo/rates"); err != nil {
		return err
	}
	port, err := b.reservePort(ctx)
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(b.dir, "convert.py"), []byte(pythonConvert), 0o600); err != nil {
		return err
	}
	const question = "/demo/convert?from=USD&to=PLN&amount=12.50"
	theirs := "http://127.0.0.1:" + port + question
	python, err := startPeer(ctx, theirs, "gunicorn", "-k", "gevent", "-w", "2", "--log-level", "error", "--chdir", b.dir,
		"--env", "CONVERT_FILE="+filepath.Join(dir, "data", "demo.sqlite"), "-b", "127.0.0.1:"+port, "convert:app")
	if err != nil {
		return err
	}
	defer python.stop()
	if err := sameAnswers(ctx, http.MethodGet, ready.Traffic+question, theirs); err != nil {
		return err
	}
	ratio, we, they, err := b.compare(ctx, ready.Traffic+question, theirs, "")
	if err != nil {
		return err
	}
	b.report(testkit.Measured("two SQLite queries and exact decimals", we, "/s").Against("gunicorn", they).Ratio(ratio).AtLeast(0.75).Target(1.1))
	return nil
}

// sendRates stores the demo's sample of the central bank's rates.
func sendRates(ctx context.Context, url string) error {
	samples, err := demo.Samples()
	if err != nil {
		return err
	}
	var text bytes.Buffer
	f, err := samples.Open("ecb-rates.xml")
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	if _, err := text.ReadFrom(f); err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, &text)
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/xml")
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer func() { _ = res.Body.Close() }()
	if res.StatusCode >= 300 {
		return fmt.Errorf("the rates were answered %s", res.Status)
	}
	return nil
}
