# Three members on one machine, with the embedded DCS, for trials and development. See docs/container.md.
# First put a different password into each file in secrets/: roles get them at bootstrap. Then, after ./package, in this directory:
#   docker compose up --build --detach          or      podman-compose up --build --detach
#   docker compose exec node-1 regentctl list
#   psql "host=127.0.0.1,127.0.0.1,127.0.0.1 port=5441,5442,5443 user=postgres target_session_attrs=read-write"

name: demo

x-member: &member
  image: regent
  build: {context: ../.., dockerfile: Containerfile}
  restart: unless-stopped
  stop_grace_period: 2m               # time for a primary's shutdown checkpoint and switchover
  shm_size: 256mb                     # the default of 64mb is too small for parallel queries
  secrets: [superuser, replication, restapi, store]
  security_opt: [label=disable]       # SELinux would deny access to the files in this directory
  healthcheck:
    test: pg_isready --quiet --host=127.0.0.1
    interval: 10s
    start_period: 5m                  # a new member is cloned first

x-variables: &variables
  PATRONI_SUPERUSER_PASSWORD_FILE: /run/secrets/superuser
  PATRONI_REPLICATION_PASSWORD_FILE: /run/secrets/replication
  PATRONI_RESTAPI_USERNAME: regent
  PATRONI_RESTAPI_PASSWORD_FILE: /run/secrets/restapi
  PATRONI_RAFT_PASSWORD_FILE: /run/secrets/store

services:
  node-1:
    <<: *member
    hostname: node-1
    environment:
      <<: *variables
      PATRONI_NAME: node-1
      PATRONI_RAFT_SELF_ADDR: node-1:2222
      PATRONI_RESTAPI_CONNECT_ADDRESS: node-1:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: node-1:5432
    ports: ["127.0.0.1:5441:5432"]
    volumes: ["./regent.yml:/etc/regent/regent.yml:ro", "node-1:/var/lib/postgresql"]
  node-2:
    <<: *member
    hostname: node-2
    environment:
      <<: *variables
      PATRONI_NAME: node-2
      PATRONI_RAFT_SELF_ADDR: node-2:2222
      PATRONI_RESTAPI_CONNECT_ADDRESS: node-2:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: node-2:5432
    ports: ["127.0.0.1:5442:5432"]
    volumes: ["./regent.yml:/etc/regent/regent.yml:ro", "node-2:/var/lib/postgresql"]
  node-3:
    <<: *member
    hostname: node-3
    environment:
      <<: *variables
      PATRONI_NAME: node-3
      PATRONI_RAFT_SELF_ADDR: node-3:2222
      PATRONI_RESTAPI_CONNECT_ADDRESS: node-3:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: node-3:5432
    ports: ["127.0.0.1:5443:5432"]
    volumes: ["./regent.yml:/etc/regent/regent.yml:ro", "node-3:/var/lib/postgresql"]

volumes:
  node-1:
  node-2:
  node-3:

secrets:
  superuser: {file: ./secrets/superuser}
  replication: {file: ./secrets/replication}
  restapi: {file: ./secrets/restapi}
  store: {file: ./secrets/store}
