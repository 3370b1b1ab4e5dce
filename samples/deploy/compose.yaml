# Three nodes on one machine, to try the Dockerfile's image. They differ only in host name, port and volume.
x-node: &node
  image: orders:1
  restart: unless-stopped
  stop_grace_period: 40s
  environment:
    Raft__ClusterId: orders
    Raft__Members: '["orders-0=orders-0:4051", "orders-1=orders-1:4051", "orders-2=orders-2:4051"]'

services:
  orders-0:
    <<: *node
    hostname: orders-0
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["data-0:/var/lib/orders", "backups:/var/backups/orders"]
  orders-1:
    <<: *node
    hostname: orders-1
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["data-1:/var/lib/orders", "backups:/var/backups/orders"]
  orders-2:
    <<: *node
    hostname: orders-2
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["data-2:/var/lib/orders", "backups:/var/backups/orders"]

volumes:
  data-0:
  data-1:
  data-2:
  backups:
