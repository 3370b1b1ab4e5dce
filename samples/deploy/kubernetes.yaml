# kubectl apply -f kubernetes.yaml. docs/deployment.md explains it.
apiVersion: v1
kind: Namespace
metadata:
  name: orders
---
# Gives each pod its name, orders-0.nodes.orders.svc. A pod is ready only when it is a member, so the name must
# resolve before that.
apiVersion: v1
kind: Service
metadata:
  name: nodes
  namespace: orders
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: orders }
  ports:
    - { name: raft, port: 4051 }
---
# For callers: ready pods only.
apiVersion: v1
kind: Service
metadata:
  name: orders
  namespace: orders
spec:
  selector: { app: orders }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: orders
  namespace: orders
spec:
  serviceName: nodes
  replicas: 3
  # The first start needs all three initial members at once.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: orders }
  template:
    metadata:
      labels: { app: orders }
    spec:
      # More than the host's ShutdownTimeout of 30 s.
      terminationGracePeriodSeconds: 40
      securityContext: { runAsNonRoot: true, fsGroup: 1654, fsGroupChangePolicy: OnRootMismatch }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: orders }
      containers:
        - name: orders
          image: orders:1
          ports:
            - { name: http, containerPort: 8080 }
            - { name: raft, containerPort: 4051 }
          env:
            - name: Raft__ClusterId
              value: orders
            # The initial members. Do not change the list when scaling.
            - name: Raft__Members
              value: >-
                ["orders-0=orders-0.nodes.orders.svc:4051",
                "orders-1=orders-1.nodes.orders.svc:4051",
                "orders-2=orders-2.nodes.orders.svc:4051"]
            - name: Raft__BindHost
              valueFrom:
                fieldRef: { fieldPath: status.podIP }
            - name: Raft__Backup__Schedule
              value: "@hourly"
            - name: Raft__Backup__Keep
              value: "48"
            - name: DrainTime
              value: "00:00:05"
          startupProbe:
            httpGet: { path: /live, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: { path: /live, port: http }
            periodSeconds: 15
            timeoutSeconds: 12
          readinessProbe:
            httpGet: { path: /ready, port: http }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # No CPU limit: a throttled leader misses its heartbeats.
          resources:
            requests: { cpu: "1", memory: 1Gi }
            limits: { memory: 1Gi }
          volumeMounts:
            - { name: data, mountPath: /var/lib/orders }
            - { name: backups, mountPath: /var/backups/orders }
      volumes:
        - name: backups
          persistentVolumeClaim: { claimName: backups }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
# Shared by all pods. Use a storage class that fails independently of their data volumes.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: backups
  namespace: orders
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: { storage: 50Gi }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orders
  namespace: orders
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: orders }
