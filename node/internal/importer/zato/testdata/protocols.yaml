security:
  - {name: erp.wss, type: wss, username: erp, password: planted-wss, use_digest: true}
  - {name: storage, type: aws, username: AKIAEXAMPLE, password: planted-aws}
def_amqp:
  - {name: broker, host: 10.0.0.5, port: 5672, vhost: /shop, username: shop, password: planted-amqp, heartbeat: 30}
outconn_amqp:
  - {name: orders, def_name: broker, delivery_mode: 1, priority: 5, content_type: application/json}
  - {name: orphan, def_name: missing}
outgoing_amqp:
  - {name: secure, address: "amqps://mq.example:5671/prod", username: app, password: planted-2}
  - {name: leaky, address: "amqp://app:planted-3@mq.example"}
channel_amqp:
  - {name: orders, def_name: broker, queue: orders, service: orders.create, pool_size: 4, prefetch_count: 2, ack_mode: reject, data_format: json}
channel_kafka:
  - {name: events, address: "localhost:9092,k2.example:9092", topic: events, group_id: shop, service: orders.create}
outgoing_kafka:
  - {name: audit, address: "k1.example:9093", topic: audit, ssl: true, ssl_ca_file: /etc/ca.pem}
pubsub_topic:
  - {name: orders.placed}
  - {name: orders.unused}
pubsub_subscription:
  - {security: app, delivery_type: push, push_service: orders.create, topic_list: [orders.placed, orders.paid]}
  - {security: app, delivery_type: pull, topic_list: [orders.unused]}
email_smtp:
  - {name: mailer, host: smtp.example, port: 587, mode: starttls, username: shop, password: planted-smtp}
email_imap:
  - {name: inbox, host: imap.example, port: 993, mode: ssl, username: shop, password: planted-imap, get_criteria: UNSEEN, scheduler_service: orders.create, scheduler_run_every: 5}
  - {name: office, type: microsoft_365, tenant_id: t, client_id: c, username: shop}
outconn_ftp:
  - {name: legacy, host: ftp.example, port: 21, user: shop, password: planted-ftp, timeout: 20}
sftp:
  - {name: bank, address: "sftp.example:2222", username: shop, private_key: /keys/bank}
cloud_aws_s3:
  - {name: archive, address: "https://s3.amazonaws.com/", bucket: archive, sec_def: storage}
outgoing_soap:
  - {name: erp, host: "https://erp.example", url_path: /ws, soap_action: "urn:create", soap_version: "1.2", security: erp.wss}
channel_soap:
  - {name: soap.orders, url_path: /soap/orders, service: orders.create, soap_action: create}
outconn_redis:
  - {name: sessions, host: redis.example, port: 6379, db: 2, password: planted-redis}
zato_generic_connection:
  - {name: directory, type_: outconn-ldap, server_list: "ldaps://dc1.example", username: "cn=shop,dc=example", secret: planted-ldap}
  - {name: feed, type_: outconn-wsx, address: "wss://feed.example/prices"}
web_socket:
  - {name: live, address: "ws://0.0.0.0:48902/live", service: orders.create}
