# The daemon inside the cluster. Change the two lines that say so.
# A StatefulSet starts a new pod only when the old one has ended, so two daemons never share the volume.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: hansad
spec:
  replicas: 1
  serviceName: hansad
  selector:
    matchLabels: {app.kubernetes.io/name: hansad}
  template:
    metadata:
      labels: {app.kubernetes.io/name: hansad}
    spec:
      serviceAccountName: hansad
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch  # else each start opens the keys to the group, and the daemon refuses them
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: hansad
          image: hub.example/hansa/hansad:0.6.0  # change: where you pushed the image
          # The options of `hansa init`. They count only while the volume is empty.
          args: [--site, taihu, --advertise, "tcp://taihu.example:7700"]  # change
          ports:
            - {name: messages, containerPort: 7700}
            - {name: files, containerPort: 7701}
            - {name: enrolment, containerPort: 7702}
          readinessProbe:
            exec: {command: [sh, -c, "! grep -s . /tmp/problem && hansa version"]}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 512Mi, ephemeral-storage: 256Mi}
            limits: {cpu: "2", memory: 2Gi}  # a quota of limits refuses a pod without them
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: site, mountPath: /var/lib/hansa}
            - {name: settings, mountPath: /etc/hansa}
            - {name: tmp, mountPath: /tmp}
            - {name: tmp, mountPath: /var/tmp}
      volumes:
        - {name: settings, configMap: {name: hansad, optional: true}}  # hansad.toml, policy.toml, pod templates
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: site
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 200Gi}
---
# For the other sites. The pods of jobs don't use it.
apiVersion: v1
kind: Service
metadata:
  name: hansad
spec:
  type: LoadBalancer
  selector: {app.kubernetes.io/name: hansad}
  ports:
    - {name: messages, port: 7700}
    - {name: files, port: 7701}
    - {name: enrolment, port: 7702}
