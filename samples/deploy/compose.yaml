# Three nodes on one machine, to try the Dockerfile's image. They differ only in host name, port and data volume.
x-node: &node
  image: orders:1
  restart: unless-stopped
  stop_grace_period: 40s
  depends_on:
    certs: { condition: service_completed_successfully }
  environment:
    Raft__ClusterId: orders
    Raft__Members: '["orders-0=orders-0:4051", "orders-1=orders-1:4051", "orders-2=orders-2:4051"]'
    Raft__Backup__Archive: "true"
    Raft__Tls__Certificate: /etc/orders/tls/node.crt
    Raft__Tls__PrivateKey: /etc/orders/tls/node.key
    Raft__Tls__Authority: /etc/orders/tls/ca.crt
    Raft__Tls__DenyList: /etc/orders/tls/denied.txt
    Raft__Tls__Roles: Enforce

services:
  # Creates the CA once, in a volume that no node has, and renews the nodes' certificate at each start.
  certs:
    image: orders:1
    volumes: ["ca:/var/lib/orders", "tls:/etc/orders/tls"]
    entrypoint: [sh, -ec]
    command:
      - |
        test -f /var/lib/orders/ca.key || akkaraft certs ca --dir /var/lib/orders
        akkaraft certs issue node --role node --host orders-0 --host orders-1 --host orders-2 \
          --ca /var/lib/orders --dir /etc/orders/tls --force
        touch /etc/orders/tls/denied.txt
  orders-0:
    <<: *node
    hostname: orders-0
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["data-0:/var/lib/orders", "backups:/var/backups/orders", "tls:/etc/orders/tls:ro"]
  orders-1:
    <<: *node
    hostname: orders-1
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["data-1:/var/lib/orders", "backups:/var/backups/orders", "tls:/etc/orders/tls:ro"]
  orders-2:
    <<: *node
    hostname: orders-2
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["data-2:/var/lib/orders", "backups:/var/backups/orders", "tls:/etc/orders/tls:ro"]

volumes:
  data-0:
  data-1:
  data-2:
  backups:
  ca:
  tls:
