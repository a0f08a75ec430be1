# Pool file, the same on all nodes of the pool: --set-file pool=mine.pool
# For a public pool or an invitation, set SHOAL_POOL below instead.
pool: ""

# Configuration keys as environment variables. They are stored in a Secret. A change restarts the
# pods, one by one. The value null removes a key, except with --reuse-values.
config: {}
  # SHOAL_POOL: bitcoin # or bitcoincash, litecoin
  # SHOAL_DAEMON: http://user:password@bitcoind:8332
  # SHOAL_SEED: HOST:PORT
  # SHOAL_FIRST_NODE: 1 # only with one replica
  # SHOAL_STRATUM_ADDRESS: 192.168.1.240:3333 # external address of the Service NAME-miners
  # SHOAL_HTTP_HOST: pool.example.org # host of an ingress

# Image built from node/packaging/Dockerfile.
image: shoal:0.10.0
# Each pod is a node of its own, with its own identity and copy of the share-chain. More than one
# needs authorityKey or certificate. The pods are seeds for each other.
replicas: 1
# Secret key for Stratum V2, the same on all pods: the content of the file authority.key in the data
# directory of a node. Empty: the node keeps the keys on its volume, or creates one.
authorityKey: ""
# Instead, with an offline authority key: the content of the files miners-v2.key and miners-v2.cert
# (docs/farms/authority-key.md). The pods then delete authority.key from their volumes.
serverKey: ""
certificate: ""
# Certificate and key for miners that use TLS, the same on all pods: the content of the file
# miners-tls.pem of a node. Empty: each node keeps the file on its volume, or creates one.
minersTls: ""
# Service for miners: LoadBalancer or NodePort.
minersServiceType: LoadBalancer
# For a pool with the default parameters. One of version 1 or 2 needs up to 20Gi and 4Gi.
storage: 10Gi
# Enough for the largest templates of Bitcoin Cash, or for 1,000 logins at fall-back pools.
memory: 512Mi
cpu: 250m
