# Kubernetes 1.29 or newer: name your image below, then "kubectl apply -f kubernetes.yaml". Each night is an Indexed Job. Pod 0 waits
# for the others, which are the shards, and writes /nights/JOB/index.html. It fails when a shard found something or did not come back.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: ordeal-nights
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: {storage: 20Gi}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: ordeal
spec:
  schedule: 17 1 * * *
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      completionMode: Indexed
      completions: 5                 # SHARDS + 1
      parallelism: 5
      backoffLimitPerIndex: 0        # a red shard is a result: it is not tried again, and the others go on
      activeDeadlineSeconds: 12600   # half an hour more than DEADLINE_SECONDS, for the report
      template:
        spec:
          restartPolicy: Never
          containers:
            - name: ordeal
              image: ordeal-runner   # built from the Dockerfile beside this file
              env:
                - {name: ORDEAL_AUDIT, value: ordeal.yaml --for 2h}
                - {name: SHARDS, value: '4'}
                - {name: DEADLINE_SECONDS, value: '10800'}
                - name: JOB
                  valueFrom:
                    fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/job-name']"}
              command: [bash, -c]
              args:
                - |
                  night=/nights/$JOB shard=$JOB_COMPLETION_INDEX
                  mkdir -p "$night"
                  if [ "$shard" -gt 0 ]; then
                    trap 'touch "$night/ended-$shard"' EXIT
                    ordeal audit --seed "$JOB" --shard "$shard/$SHARDS" --out "$night/shard-$shard" $ORDEAL_AUDIT
                    exit
                  fi
                  for shard in $(seq "$SHARDS"); do
                    until [ -e "$night/ended-$shard" ] || [ "$SECONDS" -ge "$DEADLINE_SECONDS" ]; do sleep 5; done
                  done
                  ordeal report "$night" --exit-code
              resources:
                requests: {cpu: '2', memory: 2Gi}
              volumeMounts:
                - {name: nights, mountPath: /nights}
          volumes:
            - name: nights
              persistentVolumeClaim: {claimName: ordeal-nights}
