# A ring of three nodes: docker compose up. More of them: --scale more=2 (docs/getting-started/containers.md).
x-node: &node
  # torc1 builds it for all.
  image: torc
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 1m

services:
  torc1:
    <<: *node
    build: .
    hostname: torc1
    command: [-id, torc1]
    environment: &environment
      TORC_JOIN: torc1:8081,torc2:8081,torc3:8081
      # For applications in this network: docs/using/clients.md.
      TORC_SENTINEL_ADDR: 0.0.0.0:26379
    ports: ["127.0.0.1:8081:8081"]
    volumes: ["torc1:/data"]
  torc2:
    <<: *node
    hostname: torc2
    command: [-id, torc2]
    environment: *environment
    ports: ["127.0.0.1:8082:8081"]
    volumes: ["torc2:/data"]
  torc3:
    <<: *node
    hostname: torc3
    command: [-id, torc3]
    environment: *environment
    ports: ["127.0.0.1:8083:8081"]
    volumes: ["torc3:/data"]
  more:
    <<: *node
    environment: *environment
    volumes: ["more:/data"]
    scale: 0

volumes:
  torc1:
  torc2:
  torc3:
  more:
