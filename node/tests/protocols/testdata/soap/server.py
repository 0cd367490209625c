"""Serves Upload with MTOM and a digest token. zeep resolves the attachments and parses the body."""

import base64
import hashlib
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

import zeep
from lxml import etree
from requests_toolbelt.multipart.decoder import MultipartDecoder
from zeep.wsdl.attachments import MessagePack
from zeep.wsdl.messages.xop import process_xop

client = zeep.Client(sys.argv[1])
RESPONSE = (
    b'--b\r\nContent-ID: <a/1@x>\r\nContent-Type: image/png\r\n\r\n%s\r\n--b\r\nContent-ID: <root>\r\n'
    b'Content-Type: application/xop+xml; type="text/xml"\r\n\r\n'
    b'<e:Envelope xmlns:e="http://schemas.xmlsoap.org/soap/envelope/"><e:Body><UploadResponse xmlns="urn:orders"><name>f</name><content>'
    b'<Include xmlns="http://www.w3.org/2004/08/xop/include" href="cid:a%%2F1@x"/></content></UploadResponse></e:Body></e:Envelope>\r\n--b--'
)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        assert "SOAPAction" in self.headers.keys() and self.headers["SOAPAction"] == '"urn:upload"'
        parts = MultipartDecoder(self.rfile.read(int(self.headers["Content-Length"])), self.headers["Content-Type"]).parts
        envelope = etree.fromstring(parts[0].content)
        assert process_xop(envelope, MessagePack(parts[1:]))
        file = client.get_element("{urn:orders}Upload").parse(envelope[1][0], client.wsdl.types)

        token = envelope.find(".//{*}UsernameToken")
        digest = hashlib.sha1(base64.b64decode(token.findtext("{*}Nonce")) + (token.findtext("{*}Created") + 'p<&>"ß').encode())
        assert token.findtext("{*}Password") == base64.b64encode(digest.digest()).decode()

        body = RESPONSE % file.content[::-1]
        self.send_response(200)
        self.send_header("Content-Type", 'multipart/related; boundary=b; start="<root>"; type="application/xop+xml"')
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


HTTPServer(("127.0.0.1", int(sys.argv[2])), Handler).serve_forever()
