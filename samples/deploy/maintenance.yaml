# A patch for the StatefulSet, for `akkaraft restore` and the other commands that need a stopped node. The pods keep
# their volumes and settings, but run no service, and no probe restarts them. maintenance.sh applies and removes it.
spec:
  template:
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: orders
          command: [sleep, infinity]
          startupProbe: null
          livenessProbe: null
          readinessProbe: null
