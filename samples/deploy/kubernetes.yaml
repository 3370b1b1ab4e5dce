# kubectl apply -f kubernetes.yaml. docs/deployment.md explains it, and docs/backups.md the secret for backups.
apiVersion: v1
kind: Namespace
metadata:
  name: orders
  labels: { pod-security.kubernetes.io/enforce: restricted }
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
# Only the nodes, and pods of this namespace with the label orders-client, reach the Raft port. Only the namespace
# monitoring reaches the metrics. This needs a network plug-in that enforces policies.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orders
  namespace: orders
spec:
  podSelector:
    matchLabels: { app: orders }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 8080 }]
    - ports: [{ port: 4051 }]
      from:
        - podSelector:
            matchLabels: { app: orders }
        - podSelector:
            matchLabels: { orders-client: "true" }
    - ports: [{ port: 9090 }]
      from:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: monitoring }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: orders
  namespace: orders
spec:
  serviceName: nodes
  replicas: 3
  # The first start needs all three initial members at once. With this policy a rolling update begins even while a pod
  # is down, which costs the majority. So apply a change only when "kubectl rollout status" reports all pods as ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: orders }
  template:
    metadata:
      labels: { app: orders }
    spec:
      # More than the host's ShutdownTimeout of 30 s.
      terminationGracePeriodSeconds: 40
      # The service does not call the Kubernetes API.
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
      # Only preferred, so that the pods also start on one machine. In production, make it required: a machine with two
      # of three pods is a single point of failure.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: orders }
      # One pod per zone. In production, write DoNotSchedule and add minDomains: 3 (docs/zones.md).
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: orders }
      containers:
        - name: orders
          image: orders:1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          ports:
            - { name: http, containerPort: 8080 }
            - { name: raft, containerPort: 4051 }
            - { name: metrics, containerPort: 9090 }
          # The location and the credentials of S3 storage for backups, and the log archive.
          envFrom:
            - secretRef: { name: orders-backups, optional: true }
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
            # A file, because a variable could not change while the pod runs.
            - name: Raft__Secret
              value: /etc/orders/secret/raft.secret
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
            # A restarted pod has a new address, and DNS caches keep the old one for up to 30 s. Until then a peer that
            # loses its connection to the pod cannot open another, so a rolling update must not stop the next pod yet.
            # Kubernetes 1.33 would ignore minReadySeconds, because of the policy Parallel.
            initialDelaySeconds: 30
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # In production, request a core and the whole memory limit.
          # No CPU limit: a throttled leader misses its heartbeats.
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            limits: { memory: 1Gi }
          volumeMounts:
            - { name: data, mountPath: /var/lib/orders }
            - { name: backups, mountPath: /var/backups/orders }
            # The whole folder: with a subPath, a rotated secret would not arrive until the pod restarts.
            - { name: secret, mountPath: /etc/orders/secret, readOnly: true }
      volumes:
        # 288 is 0440: only root and the fsGroup can read the file.
        - name: secret
          secret: { secretName: orders-raft, defaultMode: 288 }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
    # Without the secret orders-backups, each pod keeps here the backups that it took as leader, and there is no log
    # archive. With it, this is room for the files of a restore.
    - metadata:
        name: backups
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
---
# Limits evictions, as by kubectl drain. It does not apply to rolling updates.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orders
  namespace: orders
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: orders }
