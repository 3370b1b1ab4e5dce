# Three nodes on one machine, to try the Dockerfile's image. They differ only in host name, port and data volume.
x-node: &node
  image: orders:1
  restart: unless-stopped
  stop_grace_period: 40s
  depends_on:
    secret: { condition: service_completed_successfully }
  environment:
    Raft__ClusterId: orders
    Raft__Members: '["orders-0=orders-0:4051", "orders-1=orders-1:4051", "orders-2=orders-2:4051"]'
    Raft__Backup__Archive: "true"
    Raft__Secret: /etc/orders/secret/raft.secret

services:
  # Creates the cluster's secret at the first start. It is in a volume, and not among Compose's own secrets, because
  # those keep the owner that their file has on the host, and do not follow a file that is replaced.
  secret:
    image: orders:1
    volumes: ["secret:/etc/orders/secret"]
    entrypoint: [sh, -ec]
    command:
      - |
        umask 077
        test -s /etc/orders/secret/raft.secret || akkaraft secret new > /etc/orders/secret/raft.secret
  orders-0:
    <<: *node
    hostname: orders-0
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["data-0:/var/lib/orders", "backups:/var/backups/orders", "secret:/etc/orders/secret:ro"]
  orders-1:
    <<: *node
    hostname: orders-1
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["data-1:/var/lib/orders", "backups:/var/backups/orders", "secret:/etc/orders/secret:ro"]
  orders-2:
    <<: *node
    hostname: orders-2
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["data-2:/var/lib/orders", "backups:/var/backups/orders", "secret:/etc/orders/secret:ro"]

volumes:
  data-0:
  data-1:
  data-2:
  backups:
  secret:
