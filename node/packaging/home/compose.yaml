# Runs a node on a home server, without any configuration:
#     docker compose up -d
# Then open http://SERVER:8080/. The page asks for a code, which is in the log of the container.
#
# If the full node runs in another container, publish its RPC port on 127.0.0.1, and enter that
# on the page. The dashboard cannot change keys that are set under "environment".
# Before you set another pool there, remove the saved seed with the command in ../compose.yaml.
services:
  node:
    build:
      context: ../../..
      dockerfile: node/packaging/Dockerfile
    image: shoal
    # Miners and peers reach the node at the addresses of this machine. The node reaches a full
    # node on this machine at 127.0.0.1.
    network_mode: host
    restart: always
    stop_grace_period: 1m
    # Rotates the log. podman refuses the driver "local".
    logging: {driver: json-file, options: {max-size: 50m, max-file: "2"}}
    read_only: true
    tmpfs: /tmp
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    environment:
      # The address that is shown to miners, if not this machine's: HOST:PORT in the file .env.
      SHOAL_STRATUM_ADDRESS:
    volumes:
      - data:/var/lib/shoal
volumes:
  data:
