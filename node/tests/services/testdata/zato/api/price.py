from zato.server.service import RESTAdapter


class Price(RESTAdapter):
    name = "api.price"
    conn_name = "JSON price"
