import urllib
import urllib2
from urlparse import urlparse

from helper import counter
from zato.server.service import Service


class GetHTTPStatus(Service):
    def handle(self):
        url = "http://x/?" + urllib.urlencode({"a": unicode(1)})
        self.response.payload = [urlparse(url).query, urllib2.HTTPError.__name__, id(counter)]


class Echo(Service):
    name = "echo"

    class SimpleIO:
        input_required = ("id",)
        output_required = ("id",)

    def handle(self):
        self.response.payload.id = self.request.input.id


class Identity(Service):
    name = "ignored"

    @staticmethod
    def get_name():
        return "identity"

    def handle(self):
        if isinstance(self.request.payload, Exception):
            raise self.request.payload
        self.response.payload = self.request.payload
