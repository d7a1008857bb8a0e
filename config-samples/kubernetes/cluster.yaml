# Three members in Kubernetes, with the image that Containerfile makes: docs/container.md. Set the image name below, and a different password in place
# of every change-me. Then:
#   kubectl create configmap demo-file --from-file=regent.yml
#   kubectl apply -f cluster.yaml

apiVersion: v1
kind: ServiceAccount
metadata: {name: regent}
---
# The minimal permissions of an agent.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: regent}
rules:
  - apiGroups: [""]
    resources: [endpoints]            # configmaps, without use_endpoints
    verbs: [create, delete, get, list, patch, watch] # delete is for regentctl remove
  - apiGroups: [""]
    resources: [endpoints/restricted] # required on OpenShift
    verbs: [create, patch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, patch, watch]
  - apiGroups: [""]
    resources: [services]             # a headless Service keeps the config Endpoints from being deleted
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: regent}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: regent}
subjects: [{kind: ServiceAccount, name: regent}]
---
apiVersion: v1
kind: Secret
metadata: {name: demo}
stringData: {superuser: change-me, replication: change-me, restapi: change-me}
---
# The read-write Service. It has no selector: the leader puts its own address into the Endpoints of this name.
apiVersion: v1
kind: Service
metadata: {name: demo, labels: {application: regent, cluster-name: demo}}
spec:
  ports: [{name: postgresql, port: 5432}]
---
# The read-only Service.
apiVersion: v1
kind: Service
metadata: {name: demo-replica}
spec:
  selector: {application: regent, cluster-name: demo, role: replica}
  ports: [{name: postgresql, port: 5432}]
---
apiVersion: v1
kind: Service
metadata: {name: demo-pods}
spec:
  clusterIP: None
  selector: {application: regent, cluster-name: demo}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: demo}
spec:
  replicas: 3
  serviceName: demo-pods
  podManagementPolicy: Parallel
  selector:
    matchLabels: {application: regent, cluster-name: demo}
  template:
    metadata:
      labels: {application: regent, cluster-name: demo}
    spec:
      serviceAccountName: regent
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 999                  # postgres in the official images; leave user and groups out on OpenShift, which has its own
        runAsGroup: 999
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch # otherwise data_dir becomes group-writable, and PostgreSQL does not start
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {application: regent, cluster-name: demo}
      containers:
        - name: postgresql
          image: registry.example.com/regent:18
          ports:
            - {name: postgresql, containerPort: 5432}
            - {name: restapi, containerPort: 8008}
          env:
            - name: PATRONI_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: PATRONI_KUBERNETES_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: PATRONI_KUBERNETES_POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: PATRONI_RESTAPI_CONNECT_ADDRESS
              value: $(PATRONI_KUBERNETES_POD_IP):8008
            - name: PATRONI_POSTGRESQL_CONNECT_ADDRESS
              value: $(PATRONI_KUBERNETES_POD_IP):5432
            # Read again when the Secret changes. A new password: add it to the Secret as superuser-next, run in a pod
            #   regentctl rotate-password superuser
            # and then rename superuser-next to superuser.
            - {name: PATRONI_SUPERUSER_PASSWORD_FILE, value: /run/secrets/regent/superuser}
            - {name: PATRONI_SUPERUSER_NEXT_PASSWORD_FILE, value: /run/secrets/regent/superuser-next}
            - {name: PATRONI_REPLICATION_PASSWORD_FILE, value: /run/secrets/regent/replication}
            - {name: PATRONI_REPLICATION_NEXT_PASSWORD_FILE, value: /run/secrets/regent/replication-next}
            - {name: PATRONI_RESTAPI_PASSWORD_FILE, value: /run/secrets/regent/restapi}
          livenessProbe:
            httpGet: {path: /liveness, port: restapi}
            periodSeconds: 10
            failureThreshold: 3
          readinessProbe:
            httpGet: {path: /readiness, port: restapi}
            periodSeconds: 10
          volumeMounts:
            - {name: data, mountPath: /var/lib/postgresql}
            - {name: file, mountPath: /etc/regent}
            - {name: secrets, mountPath: /run/secrets/regent, readOnly: true}
      volumes:
        - name: file
          configMap: {name: demo-file}
        - name: secrets
          secret: {secretName: demo, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 10Gi}}
