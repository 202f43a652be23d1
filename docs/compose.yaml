# A cluster for the tests of an application: three nodes, each in a container of its own. docs/start/containers.md explains it.
#   docker compose up --wait     returns when clients can write
#   docker compose down -v       removes the containers and their data
name: mysqlha

x-node: &node
  image: mysqlha
  command: node
  restart: unless-stopped
  environment:
    MYSQLHA_PEERS: node1,node2,node3
    # The first node makes the key, because the nodes share the volume. Use a secret for data that matters.
    MYSQLHA_RING_KEY_FILE: /run/mysqlha/ring.key
    # Three nodes share this machine. Without it each node takes the memory of the whole machine, or of its container's limit.
    MYSQLHA_MEMORY: small
    MYSQL_DATABASE: shop
    MYSQL_USER: shop
    MYSQL_PASSWORD: only-for-tests

services:
  node1:
    <<: *node
    hostname: node1
    volumes: [ "ring:/run/mysqlha", "node1:/var/lib/mysqlha" ]
    ports: [ "127.0.0.1:6446:6446", "127.0.0.1:6447:6447", "127.0.0.1:6450:6450", "127.0.0.1:9631:9631" ]
  node2:
    <<: *node
    hostname: node2
    volumes: [ "ring:/run/mysqlha", "node2:/var/lib/mysqlha" ]
    ports: [ "127.0.0.1:16446:6446", "127.0.0.1:16447:6447", "127.0.0.1:16450:6450", "127.0.0.1:19631:9631" ]
  node3:
    <<: *node
    hostname: node3
    volumes: [ "ring:/run/mysqlha", "node3:/var/lib/mysqlha" ]
    ports: [ "127.0.0.1:26446:6446", "127.0.0.1:26447:6447", "127.0.0.1:26450:6450", "127.0.0.1:29631:9631" ]

  # In place of your application: writes a row each second. It is started by: docker compose --profile example up
  application:
    image: mysqlha
    profiles: [ example ]
    depends_on:
      node1: { condition: service_healthy }
    environment:
      # For MySqlConnector (C#); docs/applications/clients.md has other drivers.
      CONNECTION_STRING: >-
        Server=node1,node2,node3;Port=6450;Load Balance=FailOver;User ID=shop;Password=only-for-tests;Database=shop;SSL Mode=Required
      MYSQL_PWD: only-for-tests
    entrypoint: [ sh, -c ]
    command:
      - |
        while sleep 1; do
          for node in node1 node2 node3; do
            mysql -h $$node -P 6450 -u shop shop \
              -e 'CREATE TABLE IF NOT EXISTS visits (at TIMESTAMP(3) PRIMARY KEY); INSERT INTO visits VALUES (NOW(3))' && break
          done
        done
    healthcheck: { disable: true }

volumes:
  ring:
  node1:
  node2:
  node3:
