# Runs a node in Kubernetes, beside a full node that the cluster reaches:
#     kubectl create configmap shoal-pool --from-file=pool=mine.pool
#     kubectl create secret generic shoal-config \
#         --from-literal=SHOAL_DAEMON=http://user:password@bitcoind:8332 \
#         --from-literal=SHOAL_SEED=HOST:PORT
#     kubectl apply -f statefulset.yaml
# The Secret can contain every configuration key as an environment variable. The first node of a new
# pool needs SHOAL_FIRST_NODE=1 instead of SHOAL_SEED. The Helm chart in ../helm creates the same.
# For a public pool, set SHOAL_POOL=litecoin instead of SHOAL_SEED, and leave the ConfigMap empty.
# README.md explains the addresses of miners and of the dashboard.
apiVersion: v1
kind: ConfigMap
metadata:
  name: shoal-defaults # the Secret overrides them
  labels: {app.kubernetes.io/name: shoal}
data:
  # Shown to miners. Replace it by the external address of that Service.
  SHOAL_STRATUM_ADDRESS: shoal-miners:3333
  # Only the cluster reaches the dashboard, and its pods may lack private addresses.
  SHOAL_HTTP_PLAIN: "1"
---
apiVersion: v1
kind: Service
metadata:
  name: shoal
  labels: {app.kubernetes.io/name: shoal}
spec:
  publishNotReadyAddresses: true # the dashboard shows why the node is not ready
  selector: # one pod, because each has its own accounts and sessions
    app.kubernetes.io/name: shoal
    statefulset.kubernetes.io/pod-name: shoal-0
  ports:
    - {name: dashboard, port: 8080}
---
apiVersion: v1
kind: Service
metadata:
  name: shoal-peers # a seed for other nodes in the cluster
  labels: {app.kubernetes.io/name: shoal}
spec:
  clusterIP: None # TCP and UDP must reach the same pod
  publishNotReadyAddresses: true # a node may need peers to become ready
  selector: {app.kubernetes.io/name: shoal}
  ports:
    - {name: peers, port: 8400}
    - {name: peers-udp, port: 8400, protocol: UDP}
---
apiVersion: v1
kind: Service
metadata:
  name: shoal-miners
  labels: {app.kubernetes.io/name: shoal}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local # the node sees the addresses of the miners
  selector: {app.kubernetes.io/name: shoal}
  ports:
    - {name: stratum, port: 3333}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shoal
  labels: {app.kubernetes.io/name: shoal}
spec:
  serviceName: shoal
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: shoal}
  template:
    metadata:
      labels: {app.kubernetes.io/name: shoal}
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false # the node would report these variables as unknown keys
      securityContext:
        runAsNonRoot: true
        runAsUser: 100
        runAsGroup: 101
        fsGroup: 101
        fsGroupChangePolicy: OnRootMismatch # else each start gives the group access to the keys
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: node
          image: shoal:0.10.0
          env:
            - {name: SHOAL_SETUP, value: "0"}
            - {name: SHOAL_UPNP, value: "0"}
            - {name: SHOAL_HTTP_LISTEN, value: "0.0.0.0:8080"}
          envFrom:
            - configMapRef: {name: shoal-defaults}
            - secretRef: {name: shoal-config}
          ports:
            - {name: stratum, containerPort: 3333}
            - {name: dashboard, containerPort: 8080}
            - {name: peers, containerPort: 8400}
            - {name: peers-udp, containerPort: 8400, protocol: UDP}
          # The node reads its share-chain before it answers.
          startupProbe:
            httpGet: {path: /livez, port: dashboard}
            periodSeconds: 10
            failureThreshold: 90
          livenessProbe:
            httpGet: {path: /livez, port: dashboard}
            timeoutSeconds: 10
          readinessProbe:
            httpGet: {path: /readyz, port: dashboard}
          resources:
            requests: {cpu: 250m, memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/shoal}
            - {name: pool, mountPath: /etc/shoal, readOnly: true}
      volumes:
        - name: pool
          configMap: {name: shoal-pool}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
