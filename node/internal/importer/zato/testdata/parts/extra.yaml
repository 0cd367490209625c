channel_rest:
  - {name: shop.ping, service: orders.ping, url_path: /shop/ping}
pubsub_topic:
  - name: /shop/news
