channel_rest: [{name: compare, url_path: /compare, service: compare}]
