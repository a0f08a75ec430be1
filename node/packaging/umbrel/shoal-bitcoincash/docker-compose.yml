version: "3.7"

services:
  app_proxy:
    environment:
      APP_HOST: shoal-bitcoincash_node_1
      APP_PORT: 8080
      # Tools for public-pool, such as Home Assistant and BTClock, cannot sign in to Umbrel.
      PROXY_AUTH_WHITELIST: "/api/client/*,/api/pool,/api/network"

  node:
    # Replace it by the published image with its digest: Umbrel does not build images.
    image: shoal:0.10.0
    user: "1000:1000"
    # Creates the account that Umbrel shows for this app, before the first start.
    entrypoint:
      - sh
      - -ec
      - |
        [ -e "$$SHOAL_DATA/accounts.json" ] ||
          echo "$$SHOAL_SETUP_CODE" | shoal account add admin --role admin
        exec shoal node
    restart: on-failure
    stop_grace_period: 1m
    logging: {driver: json-file, options: {max-size: 50m, max-file: "2"}}
    ports:
      - "3360:3360/tcp" # miners
      - "8438:8438/tcp" # other nodes
      - "8438:8438/udp"
    volumes:
      - ${APP_DATA_DIR}/data/node:/var/lib/shoal
    environment:
      # The page of the first start asks for the same password as its code.
      SHOAL_SETUP_CODE: ${APP_PASSWORD}
      SHOAL_DAEMON: http://${APP_BITCOIN_CASH_NODE_NODE_IP}:${APP_BITCOIN_CASH_NODE_RPC_PORT}
      SHOAL_DAEMON_USER: ${APP_BITCOIN_CASH_NODE_RPC_USER}
      SHOAL_DAEMON_PASSWORD: ${APP_BITCOIN_CASH_NODE_RPC_PASS}
      SHOAL_HTTP_LISTEN: 0.0.0.0:8080
      SHOAL_STRATUM_LISTEN: 0.0.0.0:3360
      SHOAL_STRATUM_ADDRESS: ${DEVICE_DOMAIN_NAME}:3360 # miners cannot reach the container's own
      SHOAL_PEER_LISTEN: 0.0.0.0:8438 # the same port outside, since the node tells it to peers
      SHOAL_UPNP: 0 # a container cannot reach the router
